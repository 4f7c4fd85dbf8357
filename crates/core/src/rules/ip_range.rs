//! Rules about IP ranges.

use std::net::IpAddr;

use crate::diagnostic::{Code, Diagnostic, Report};
use crate::settings::Cidr;

struct IpRange {
    is_v4: bool,
    /// The address, from the highest bit. An IPv4 address uses the first 32 bits.
    bits: u128,
    prefix_length: u32,
}

impl IpRange {
    fn parse(range: &Cidr) -> Option<Self> {
        let (address, prefix_length) = range.as_str().split_once('/')?;
        let (is_v4, bits) = match address.parse().ok()? {
            IpAddr::V4(address) => (true, u128::from(address.to_bits()) << 96),
            IpAddr::V6(address) => (false, address.to_bits()),
        };
        Some(Self { is_v4, bits, prefix_length: prefix_length.parse().ok()? })
    }

    /// Returns the first `length` bits of the address; the others are 0.
    fn prefix(&self, length: u32) -> u128 {
        self.bits & u128::MAX.checked_shl(128 - length).unwrap_or(0)
    }

    fn first_address(&self) -> IpAddr {
        let bits = self.prefix(self.prefix_length);
        match u32::try_from(bits >> 96) {
            Ok(bits) if self.is_v4 => IpAddr::V4(bits.into()),
            _ => IpAddr::V6(bits.into()),
        }
    }
}

/// Whether a range is inside another one, and smaller.
pub(super) fn is_inside(inner: &Cidr, outer: &Cidr) -> bool {
    IpRange::parse(inner).zip(IpRange::parse(outer)).is_some_and(|(inner, outer)| {
        let length = outer.prefix_length;
        inner.is_v4 == outer.is_v4 && inner.prefix_length > length && inner.prefix(length) == outer.prefix(length)
    })
}

/// Warns if a range isn't written with its first address. API servers reject this from Kubernetes 1.36 on.
pub(super) fn first_address(range: &Cidr, path: String, findings: &mut Vec<Diagnostic>) {
    let Some(parsed) = IpRange::parse(range) else { return };
    if parsed.prefix(parsed.prefix_length) != parsed.bits {
        let message = format!("{range} doesn't begin with the first address of the range");
        let hint = format!("use {}/{}", parsed.first_address(), parsed.prefix_length);
        findings.warning(Code::InvalidValue, path, message).hint(hint);
    }
}
