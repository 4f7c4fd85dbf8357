//! `rqchart export`.

use insta::assert_snapshot;

use crate::workdir::Workdir;

#[test]
fn a_second_export_replaces_the_chart_and_keeps_other_files() {
    let workdir = Workdir::new();
    workdir.write("deploy/values.yaml", "metrics: {exporter: {enabled: true}, dashboard: {enabled: true}}\n");
    workdir.write("deploy/templates/own.yaml", "# not from rqchart\n");
    workdir.run("rqchart export helm rqdb -f deploy/values.yaml -d deploy").success();
    let with_dashboard = workdir.listing("deploy");
    workdir.run("rqchart export helm rqdb -d deploy").success();
    workdir.run("rqchart export helm rqdb -d new").success();
    let own = ["templates/own.yaml", "values.yaml"];
    let exported: Vec<_> = workdir.files("deploy").into_iter().filter(|(path, _)| !own.contains(&&**path)).collect();
    assert!(with_dashboard.contains("manifests/configmap-dashboard.yaml"), "{with_dashboard}");
    assert_eq!(exported, workdir.files("new").into_iter().collect::<Vec<_>>());
    assert!(own.iter().all(|path| !workdir.read(&format!("deploy/{path}")).is_empty()));
}

#[test]
fn files_that_are_not_the_charts_are_never_replaced() {
    let workdir = Workdir::new();
    workdir.write("helm/Chart.yaml", "apiVersion: v2\nname: other\n");
    workdir.write("notes/templates/NOTES.txt", "mine\n");
    workdir.run("rqchart export helm rqdb -d used").success();
    let before = ["helm", "notes", "used"].map(|dir| workdir.files(dir));
    assert_snapshot!(workdir.session(&[
        "rqchart export helm rqdb -d helm",
        "rqchart export helm rqdb -d notes",
        "rqchart export helm rqdb -d used -n other",
        "rqchart export helm rqdb -d used --set replicas=2 --strict",
        "rqchart export helm rqdb --set a=1 -d used",
    ]), @r#"
    $ rqchart export helm rqdb -d helm
    ! error: helm has a chart that is not from rqchart export helm: use another folder
    exit 2
    $ rqchart export helm rqdb -d notes
    ! error: notes has no exported chart, but already a file templates/NOTES.txt: use another folder
    exit 2
    $ rqchart export helm rqdb -d used -n other
    ! error: used has the chart of the release rqdb in the namespace default: use another folder
    exit 2
    $ rqchart export helm rqdb -d used --set replicas=2 --strict
    ! --set:1:10: warning[even-voters]: replicas: 2 voters survive the loss of 0, the same as 1
    !  1 | replicas=2
    !    |          ^
    !   hint: use 1 or 3
    exit 1
    $ rqchart export helm rqdb --set a=1 -d used
    ! --set:1:1: error[unknown-key]: a: there is no setting "a" here
    !  1 | a=1
    !    | ^
    !   hint: `rqchart show values` lists all settings
    exit 1
    "#);
    assert_eq!(before, ["helm", "notes", "used"].map(|dir| workdir.files(dir)));
}

#[test]
fn a_release_name_that_helm_refuses_is_an_error() {
    let workdir = Workdir::new();
    let export = |length| {
        let name = "a".repeat(length);
        workdir.run(&format!("rqchart export helm {name} -d chart --set fullnameOverride=rqdb"))
    };
    assert_eq!((export(53).code, export(54).code), (0, 1));
    assert!(export(54).to_string().contains("longer than 53 characters"));
}

/// Helm's objects differ from the manifests in a label, which `plan` ignores; see `a_release_of_helm_is_equal_to_its_manifests`.
#[test]
fn a_plan_reads_the_manifests_of_an_exported_chart() {
    let workdir = Workdir::new();
    workdir.run("rqchart export helm rqdb -n db -d old").success();
    workdir.run("rqchart export helm rqdb -n db -d new --set minReadySeconds=5").success();
    assert!(workdir.run("rqchart plan old old").success().contains("Nothing is different"));
    let plan = workdir.run("rqchart plan old new");
    assert!(plan.stdout().contains("spec.minReadySeconds: + 5"), "{plan}");
}

#[test]
fn a_chart_for_helm_is_not_parsed_as_one_for_rqchart() {
    let workdir = Workdir::new();
    workdir.run("rqchart export helm rqdb -d chart").success();
    assert_snapshot!(workdir.session(&["rqchart template rqdb --chart chart"]), @"
    $ rqchart template rqdb --chart chart
    ! error: a template of the chart cannot be rendered
    ! this is a Helm chart, but rqchart only renders charts that extend or copy its own
    ! hint: to keep it, let Helm render it: helm template RELEASE CHART -n NAMESPACE --dry-run=server --take-ownership --skip-tests | rqchart apply DATABASE -n NAMESPACE -f db.yaml -f -
    ! hint: to port it, start with `rqchart create NAME --extend`
    exit 2
    ");
}

#[test]
fn each_failure_of_a_helm_chart_says_how_to_keep_it() {
    for (fields, template) in [
        ("", "a.yaml"),
        ("appVersion: 1.0+build", "a.yaml"),
        ("appVersion: '1'", "a.yaml"),
        ("appVersion: '1'", "web/a.yaml"),
        ("appVersion: '1'\ndependencies: [{ name: redis }]", "_helpers.tpl"),
    ] {
        let workdir = Workdir::new();
        workdir.write("shop/Chart.yaml", format!("apiVersion: v2\nname: shop\nversion: 1.0.0\n{fields}\n"));
        workdir.write(&format!("shop/templates/{template}"), "{{/* a comment */}}");
        let run = workdir.run("rqchart template --chart shop");
        assert!(run.failure(2).contains("--skip-tests | rqchart apply DATABASE"), "{fields}: {run}");
    }
}

#[test]
fn the_version_of_a_chart_stays_until_a_flag_changes_it() {
    let workdir = Workdir::new();
    let version = |flags: &str| {
        workdir
            .run(&format!("rqchart export helm rqdb -d out {flags} && grep ^version out/Chart.yaml"))
            .success()
            .to_owned()
    };
    workdir.run("rqchart create own").success();
    assert_eq!(version(""), "version: \"0.1.0\"\n");
    let manifests = workdir.files("out/manifests");
    assert_eq!([version("--chart-version 1.4.0-rc.1"), version("")], ["version: \"1.4.0-rc.1\"\n"; 2]);
    assert_eq!(workdir.files("out/manifests"), manifests);
    workdir.run("sed -i 's/^version.*/version: 1.10 # by hand/' out/Chart.yaml").success();
    assert_eq!([version(""), version("--chart own")], ["version: \"1.10\"\n", "version: \"0.1.0\"\n"]);
    assert!(
        workdir.run("rqchart export helm rqdb -d out --chart-version main").failure(2).contains("semantic version")
    );
}
