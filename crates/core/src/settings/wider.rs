//! Reads the fields for which Kubernetes accepts more than their released types do. The types can't change.

use serde::{Deserialize, Deserializer};

use super::forms::{AbsolutePath, DnsName};
pub(super) use super::forms::{ClassName, MountPath, SearchDomain};
use super::text::Text;

pub(super) fn class_name<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<DnsName>, D::Error> {
    Ok(Option::<ClassName>::deserialize(deserializer)?.map(Text::cast))
}

pub(super) fn search_domains<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<DnsName>, D::Error> {
    Ok(Vec::<SearchDomain>::deserialize(deserializer)?.into_iter().map(Text::cast).collect())
}

pub(super) fn mount_path<'de, D: Deserializer<'de>>(deserializer: D) -> Result<AbsolutePath, D::Error> {
    MountPath::deserialize(deserializer).map(Text::cast)
}
