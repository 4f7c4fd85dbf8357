//! rqchart together with real programs: `cargo test --workspace --test tools [FILTER]`.
//!
//! These are the tools that people deploy and check with, and rqlited with its stores and exporters.

mod admission;
mod apply;
mod argocd;
mod backup;
mod connect;
mod documented;
mod gitops;
mod helm;
mod helm_flags;
mod helm_values;
mod krm_function;
mod kubeconfig;
mod kubernetes_fields;
mod kustomize;
mod live;
mod observe;
mod operations;
mod ownership;
mod packages;
mod pipelines;
mod post_renderer;
mod pre_commit;
mod refused_objects;
mod registries;
mod renamed;
mod reports;
mod restore_rows;
mod secured;
mod sql;
