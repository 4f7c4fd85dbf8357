//! Rules about IP ranges.

use ipnet::IpNet;

use crate::diagnostic::{Blocker, Code, Finding, Report};
use crate::settings::Cidr;

/// The pattern of a range accepts the addresses that the standard library reads.
fn parse(range: &Cidr) -> Option<IpNet> {
    let (address, length) = range.as_str().split_once('/')?;
    IpNet::new(address.parse().ok()?, length.parse().ok()?).ok()
}

/// Whether a range is inside another one, and smaller.
pub(super) fn is_inside(inner: &Cidr, outer: &Cidr) -> bool {
    parse(inner).zip(parse(outer)).is_some_and(|(inner, outer)| outer.contains(&inner) && !inner.contains(&outer))
}

/// Warns if a range isn't written with its first address. API servers reject this from Kubernetes 1.36 on.
pub(super) fn first_address(range: &Cidr, path: String, findings: &mut Vec<Finding>) {
    if let Some(parsed) = parse(range).filter(|parsed| *parsed != parsed.trunc()) {
        let message = format!("{range} doesn't begin with the first address of the range");
        findings
            .warning(Code::InvalidValue, path, message)
            .blocks(Blocker::Probable)
            .hint(format!("use {}", parsed.trunc()));
    }
}
