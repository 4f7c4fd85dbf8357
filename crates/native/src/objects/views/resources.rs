//! The requests and limits of a container. Amounts are in thousandths, and `None` if they are invalid.

use serde_json::Value;

use super::{entries, millis};

#[derive(Debug, Clone, Copy)]
pub struct ResourcesView<'a>(pub &'a Value);

impl<'a> ResourcesView<'a> {
    /// A missing limit is `u128::MAX`.
    pub fn limit(self, name: &str) -> Option<u128> {
        self.0["limits"].get(name).map_or(Some(u128::MAX), millis)
    }

    /// A missing request is the limit, or 0.
    pub fn request(self, name: &str) -> Option<u128> {
        self.0["requests"].get(name).or(self.0["limits"].get(name)).map_or(Some(0), millis)
    }

    /// Returns the names of the resources whose request or limit differs, and `claims` if those differ.
    pub fn differences(self, other: Self) -> impl Iterator<Item = &'a str> {
        let names = ["requests", "limits"].into_iter().flat_map(move |part| {
            let (own, other) = (&self.0[part], &other.0[part]);
            entries(own).keys().chain(entries(other).keys()).filter(move |name| own[name] != other[name])
        });
        names.map(String::as_str).chain((self.0["claims"] != other.0["claims"]).then_some("claims"))
    }
}
