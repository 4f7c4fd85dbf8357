//! Gets the two sides of `rqchart plan`: from values, charts and manifests, or from a cluster. The library compares them.

mod folder;
pub(crate) mod kubectl;
pub(crate) mod live;
pub(crate) mod observed;
pub(crate) mod side;
pub(crate) mod text;
