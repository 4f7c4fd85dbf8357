//! rqchart together with the tools that people deploy and check with. Each module runs the real tool.

mod admission;
mod apply;
mod argocd;
mod connect;
mod documented;
mod gitops;
mod helm;
mod helm_flags;
mod krm_function;
mod kubeconfig;
mod kubernetes_fields;
mod kustomize;
mod live;
mod packages;
mod pipelines;
mod post_renderer;
mod pre_commit;
mod renamed;
mod reports;
