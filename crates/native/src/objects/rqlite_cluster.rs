//! Recognizes `RqliteCluster` objects. [`cluster`](crate::cluster) renders them.

use serde_json::Value;

/// `apiVersion` of the objects.
pub const API_VERSION: &str = "rqchart.github.io/v1";
/// `kind` of the objects.
pub const KIND: &str = "RqliteCluster";
/// The API group of the objects. No other kind belongs to it.
pub(crate) const GROUP: &str = "rqchart.github.io/";

/// Returns whether an object is an `RqliteCluster`, or is meant as one: another kind or version of its API group.
pub fn is_cluster(object: &Value) -> bool {
    object["apiVersion"].as_str().is_some_and(|version| version.starts_with(GROUP))
}
