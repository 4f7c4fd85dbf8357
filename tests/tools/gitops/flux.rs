//! Flux: one controller reads the repository, the other one applies it.

use rqchart_tests::programs;
use rqchart_tests::rqlited::reserve_port;
use rqchart_tests::skip::or_skip;

use super::site::{Site, controller};

#[test]
#[ignore = "needs a whole cluster: cargo xtask drills --kubernetes"]
fn flux_deploys_a_release_and_keeps_its_data_and_scripts() {
    let crds = ["gitrepositories.source.toolkit.fluxcd.io", "kustomizations.kustomize.toolkit.fluxcd.io"];
    let Some(source) = or_skip(controller("SOURCE_CONTROLLER", "source-controller", crds[0])) else { return };
    let Some(kustomize) = or_skip(controller("KUSTOMIZE_CONTROLLER", "kustomize-controller", crds[1])) else { return };
    let Some(busybox) = or_skip(programs::busybox()) else { return };
    let site = Site::new(&busybox, &[]);

    let start = |program, name, arguments: &str| {
        let arguments = format!("--metrics-addr={} --health-addr={} {arguments}", reserve_port(), reserve_port());
        site.start(program, name, &arguments, &[("RUNTIME_NAMESPACE", "flux-system")])
    };
    let storage = reserve_port();
    let arguments = format!("--storage-path=. --storage-addr={storage} --storage-adv-addr={storage}");
    let _source = start(&source, "source-controller", &arguments);
    let _kustomize = start(&kustomize, "kustomize-controller", "");

    site.apply_example("flux.yaml");
    // Substitution would destroy the scripts, if their ConfigMap didn't turn it off.
    let substitute = r#"{"spec": {"wait": true, "postBuild": {"substitute": {"ZONE": "a"}}}}"#;
    site.shell(&format!("kubectl -n flux-system patch kustomization rqdb --type merge -p '{substitute}'"));
    site.shell("kubectl -n flux-system wait kustomization/rqdb --timeout=5m --for=condition=Ready");
    site.shell("kubectl -n db rollout status statefulset/rqdb --timeout=5m");
    // Nothing differs but labels that Flux adds.
    site.shell("kubectl diff --server-side --force-conflicts -f git/databases/deploy/rqdb.yaml");

    site.shell("kubectl -n flux-system delete kustomization/rqdb --timeout=5m");
    assert_eq!(site.shell("kubectl -n db get statefulsets -o name"), "");
    assert_eq!(site.shell("kubectl -n db get pvc -o name").lines().count(), 3);
}
