//! `apply` and its relatives, as far as they need only an API server. `tests/live` has what needs pods.

use rqchart::{Target, render};
use rqchart_tests::api_server::ApiServer;
use rqchart_tests::programs::rqchart_folder;
use rqchart_tests::proxy::Fault;
use rqchart_tests::skip::or_skip;

pub fn expect(server: &ApiServer, arguments: &str, code: i32, texts: &[&str]) {
    run(server, arguments, code, texts).unwrap_or_else(|output| panic!("{output}"));
}

pub fn run(server: &ApiServer, arguments: &str, code: i32, texts: &[&str]) -> Result<(), String> {
    let output = server.client(rqchart_folder().join("rqchart")).args(arguments.split(' ')).output().unwrap();
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    let is_expected = output.status.code() == Some(code) && texts.iter().all(|part| text.contains(part));
    if is_expected { Ok(()) } else { Err(format!("{arguments}: {}\n{text}", output.status)) }
}

#[test]
fn all_obstacles_are_reported_at_once_on_an_api_server() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    expect(&server, "apply a -n obstacles --yes", 1, &["[missing-namespace]"]);
    server.kubectl("create namespace obstacles", "").unwrap();
    server.kubectl("create service clusterip a-client --tcp 80 -n obstacles", "").unwrap();
    server.kubectl("create secret generic users -n obstacles --from-literal users.json=[]", "").unwrap();
    let flags = "storage.storageClassName=standrad,nodeSelector.pool=none,auth.existingSecret=users,priorityClassName=none,\
                 services.client.clusterIP=192.0.2.1,gateway.tlsRoute.parentRefs[0].name=a,gateway.tlsRoute.hostnames[0]=a.test,\
                 tls.client.secretName=none";
    let texts = [
        "no StorageClass standrad",
        "[no-node]",
        "lacks these keys: probe-password, member-password",
        "Secret/none doesn't exist",
        "PriorityClass/none doesn't exist",
        "[name-taken]: Service/a-client",
        "[rejected]: Service/a-client",
        "install the Gateway API",
        "Nothing was changed",
    ];
    expect(&server, &format!("apply a -n obstacles --yes --allow rejected --set {flags}"), 1, &texts);
    expect(&server, "apply a -n obstacles --yes --set replica=3", 1, &["unknown-key"]);
    expect(&server, "apply a -n obstacles --allow name-taken", 2, &["data-lost"]);
    assert_eq!(server.kubectl("get statefulsets,leases -n obstacles -o name", "").unwrap(), "");
    server.kubectl("delete namespace obstacles --wait=false", "").unwrap();
}

#[test]
fn a_failed_install_is_a_revision_and_can_be_deleted_on_an_api_server() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    let flags = "-n failed --create-namespace --yes --timeout 1 --allow no-node,no-password --set storage.ephemeral=true,nodeSelector.pool=none";
    expect(&server, &format!("apply a {flags}"), 2, &["Step 3", "it has no earlier state"]);
    expect(&server, "history -n failed -o json", 0, &[r#""status": "failed""#, r#""description": "install""#]);
    expect(&server, "get values -n failed", 0, &["pool: none", "hasn't succeeded"]);
    expect(&server, "rollback -n failed", 2, &["has no earlier revision"]);
    expect(&server, "rollback 7 -n failed", 2, &["a has no revision 7"]);
    expect(&server, "history a,b -n failed", 2, &["can't be the name of a release"]);
    expect(&server, "delete a -n failed", 2, &["StatefulSet/a", "Secret/rqchart.a.v1", "Add --yes"]);
    expect(&server, "delete b -n failed --yes", 2, &["has no release b"]);
    server.kubectl("delete namespace failed --wait=false", "").unwrap();
}

#[test]
fn releases_of_other_tools_get_the_steps_for_those_on_an_api_server() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    server.kubectl("create namespace owned", "").unwrap();
    for (name, mark, expected) in [
        ("helm", "annotate meta.helm.sh/release-name=helm", "helm upgrade helm"),
        (
            "argo",
            "annotate argocd.argoproj.io/tracking-id=shop:apps/StatefulSet:owned/argo",
            "app set shop --sync-policy automated",
        ),
        (
            "flux",
            "label kustomize.toolkit.fluxcd.io/name=apps kustomize.toolkit.fluxcd.io/namespace=b",
            "flux suspend kustomization apps -n b",
        ),
    ] {
        // Without pods, this also works on a real cluster.
        let manifests = render("storage: {ephemeral: true}", &Target::new(name, "owned")).unwrap().to_string();
        server.kubectl("apply -f -", &manifests.replace("\n  replicas: 3\n", "\n  replicas: 0\n")).unwrap();
        server.kubectl(&mark.replacen(' ', &format!(" -n owned statefulset/{name} "), 1), "").unwrap();
        let arguments = format!("apply {name} -n owned --yes --set storage.ephemeral=true,formation=parallel");
        expect(&server, &arguments, 3, &["rqchart changes nothing", expected]);
        expect(&server, &format!("delete {name} -n owned --yes"), 2, &["so delete it there"]);
    }
    assert_eq!(server.kubectl("get statefulsets -n owned -o jsonpath={..generation}", "").unwrap(), "1 1 1");

    // The takeover is done before the command waits for pods, which can't run.
    let flags = "-n owned --allow no-node,no-password --set storage.ephemeral=true";
    for name in ["helm", "argo", "flux"] {
        _ = run(&server, &format!("apply {name} {flags} --yes --timeout 1 --take-over"), 2, &[]);
        expect(&server, &format!("delete {name} -n owned --dry-run"), 0, &[]);
    }
    let manifests = render("storage: {ephemeral: true}", &Target::new("other", "owned")).unwrap().to_string();
    server
        .kubectl(
            "apply --server-side --field-manager Terraform -f -",
            &manifests.replace("\n  replicas: 3\n", "\n  replicas: 0\n"),
        )
        .unwrap();
    expect(
        &server,
        &format!("apply other {flags} --dry-run"),
        0,
        &["warning: StatefulSet/other: it is also managed by Terraform"],
    );
    server.kubectl("delete namespace owned --wait=false", "").unwrap();
}

/// No pod can run, so the install must fail for that reason alone, with all its objects in place.
#[test]
fn each_request_of_an_install_may_fail_once_on_an_api_server() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    let install = |fault: Fault| {
        let namespace = format!("{fault:?}").to_lowercase();
        let proxy = server.proxy(&namespace);
        proxy.fail(fault);
        let values = r#"{"storage":{"ephemeral":true},"nodeSelector":{"pool":"none"}}"#;
        let flags = format!("--set-json {values} --kubeconfig {}", proxy.kubeconfig().display());
        let apply = format!("apply a --create-namespace --yes --timeout 3 --allow no-node,no-password {flags}");
        let texts = ["step 3 failed", "it has no earlier state"];
        run(&server, &apply, 2, &texts).or_else(|_| run(&server, &apply, 2, &texts)).unwrap();
        assert!(proxy.rules().failures > 30, "{:?}", proxy.rules());
        let target = Target { kube_version: Some(server.version().to_string()), ..Target::new("a", &namespace) };
        server.kubectl("diff -f -", &render(values, &target).unwrap().to_string()).unwrap();
        server.kubectl(&format!("delete namespace {namespace} --wait=false"), "").unwrap();
    };
    std::thread::scope(|threads| {
        threads.spawn(|| install(Fault::NoAnswer));
        [Fault::Status500, Fault::ResetBefore, Fault::ResetAfter].into_iter().for_each(install);
    });
}
