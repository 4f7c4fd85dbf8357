//! Finds the container that runs rqlited, in plain JSON.

use serde_json::Value;

use super::views::{ContainerView, StatefulSetView};

pub(crate) fn rqlite_container(set: &Value) -> &Value {
    StatefulSetView(set).rqlite_container().json()
}

pub(crate) fn runs_start_script(container: &Value) -> bool {
    ContainerView(container).runs_start_script()
}
