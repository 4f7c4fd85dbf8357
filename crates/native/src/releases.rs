//! Recognizes releases and their parts among Kubernetes objects. The checks of manifests, plans and imports share this.

pub(crate) mod cluster_env;
pub(crate) mod database_workloads;
pub(crate) mod members;
pub(crate) mod parts;
pub(crate) mod pruning;
pub(crate) mod rendered_release;
pub(crate) mod roles;
pub(crate) mod running;
pub(crate) mod scope;
