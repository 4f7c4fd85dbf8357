//! The main job: `rqchart template`.

use insta::assert_snapshot;
use serde_json::Value;

use crate::workdir::Workdir;

/// Returns the lines that name the template of each document.
fn sources(manifests: &str) -> Vec<&str> {
    manifests.lines().filter_map(|line| line.strip_prefix("# Source: ")).collect()
}

#[test]
fn documents_name_their_template_and_come_in_install_order() {
    let workdir = Workdir::new();
    let run = workdir.run("rqchart template rqdb");
    assert!(run.success().starts_with("---\n# Source: rqlite/templates/"));
    assert_snapshot!(sources(run.success()).join("\n"), @"
    rqlite/templates/networkpolicy.yaml
    rqlite/templates/poddisruptionbudget.yaml
    rqlite/templates/serviceaccount.yaml
    rqlite/templates/configmap-scripts.yaml
    rqlite/templates/service-client.yaml
    rqlite/templates/service-headless.yaml
    rqlite/templates/statefulset.yaml
    ");
}

#[test]
fn the_library_renders_the_same_text() {
    let workdir = Workdir::new();
    let manifests = rqchart::render("replicas: 5", &rqchart::Target::new("rqdb", "db")).unwrap();
    assert_eq!(workdir.run("rqchart template rqdb -n db --set replicas=5").success(), manifests.to_string());
}

#[test]
fn objects_have_the_namespace_and_name_of_the_release() {
    let workdir = Workdir::new();
    let run = workdir.run("rqchart template other -n data -o json");
    let list: Value = serde_json::from_str(run.success()).unwrap();
    for item in list["items"].as_array().unwrap() {
        assert_eq!(item["metadata"]["namespace"], "data");
        assert!(item["metadata"]["name"].as_str().unwrap().starts_with("other"), "{item}");
    }
    assert_eq!(workdir.run("rqchart template").success(), workdir.run("rqchart template rqlite -n default").success());
}

#[test]
fn json_is_one_list_of_the_same_objects() {
    let workdir = Workdir::new();
    let run = workdir.run("rqchart template rqdb -o json");
    let list: Value = serde_json::from_str(run.success()).unwrap();
    assert_eq!((&list["apiVersion"], &list["kind"]), (&Value::from("v1"), &Value::from("List")));
    let kinds: Vec<_> = list["items"].as_array().unwrap().iter().map(|item| item["kind"].as_str().unwrap()).collect();
    let yaml = workdir.run("rqchart template rqdb");
    let in_yaml: Vec<_> = yaml.success().lines().filter_map(|line| line.strip_prefix("kind: ")).collect();
    assert_eq!(kinds, in_yaml);
}

#[test]
fn show_only_accepts_all_names_of_a_template() {
    let workdir = Workdir::new();
    let asked = |names: &str| workdir.run(&format!("rqchart template rqdb {names}")).success().to_owned();
    let expected = asked("-s templates/statefulset.yaml");
    assert_eq!(sources(&expected), ["rqlite/templates/statefulset.yaml"]);
    for same in ["statefulset.yaml", "templates/statefulset.yaml.tera", "rqlite/templates/statefulset.yaml"] {
        assert_eq!(asked(&format!("--show-only {same}")), expected, "{same}");
    }
    let both = asked("-s statefulset.yaml -s serviceaccount.yaml");
    assert_eq!(sources(&both), ["rqlite/templates/serviceaccount.yaml", "rqlite/templates/statefulset.yaml"]);
}

#[test]
fn show_only_of_a_template_without_documents_lists_the_others() {
    let workdir = Workdir::new();
    assert_snapshot!(workdir.session(&[
        "rqchart template rqdb -s nonsense.yaml",
        "rqchart template rqdb -s statefulset.yaml -s deployment-prune.yaml",
    ]), @r#"
    $ rqchart template rqdb -s nonsense.yaml
    ! error: "nonsense.yaml" has rendered nothing; these templates have: templates/networkpolicy.yaml, templates/poddisruptionbudget.yaml, templates/serviceaccount.yaml, templates/configmap-scripts.yaml, templates/service-client.yaml, templates/service-headless.yaml, templates/statefulset.yaml
    exit 2
    $ rqchart template rqdb -s statefulset.yaml -s deployment-prune.yaml
    ! error: "deployment-prune.yaml" has rendered nothing; these templates have: templates/networkpolicy.yaml, templates/poddisruptionbudget.yaml, templates/serviceaccount.yaml, templates/configmap-scripts.yaml, templates/service-client.yaml, templates/service-headless.yaml, templates/statefulset.yaml
    exit 2
    "#);
}

#[test]
fn strict_turns_warnings_into_errors() {
    let workdir = Workdir::with_values("replicas: 2\n");
    assert_snapshot!(workdir.session(&[
        "rqchart template rqdb -f values.yaml | grep -c '^kind:'",
        "rqchart template rqdb -f values.yaml --strict",
        "rqchart template rqdb -f values.yaml --strict -o json",
        "rqchart template rqdb -f values.yaml --strict --output-dir out; ls",
    ]), @"
    $ rqchart template rqdb -f values.yaml | grep -c '^kind:'
    7
    ! values.yaml:1:11: warning[even-voters]: replicas: 2 voters survive the loss of 0, the same as 1
    !  1 | replicas: 2
    !    |           ^
    !   hint: use 1 or 3
    $ rqchart template rqdb -f values.yaml --strict
    ! values.yaml:1:11: warning[even-voters]: replicas: 2 voters survive the loss of 0, the same as 1
    !  1 | replicas: 2
    !    |           ^
    !   hint: use 1 or 3
    exit 1
    $ rqchart template rqdb -f values.yaml --strict -o json
    ! values.yaml:1:11: warning[even-voters]: replicas: 2 voters survive the loss of 0, the same as 1
    !  1 | replicas: 2
    !    |           ^
    !   hint: use 1 or 3
    exit 1
    $ rqchart template rqdb -f values.yaml --strict --output-dir out; ls
    values.yaml
    ! values.yaml:1:11: warning[even-voters]: replicas: 2 voters survive the loss of 0, the same as 1
    !  1 | replicas: 2
    !    |           ^
    !   hint: use 1 or 3
    ");
}

#[test]
fn value_flags_override_each_other_in_helms_order() {
    let workdir = Workdir::with_values("labels: {file: values, text: lost}\n");
    workdir.write("more.yaml", "labels: {file: more}\n");
    workdir.write("text", "from-a-file");
    let flags = "--set-literal labels.literal=1.5 --set-file labels.path=text --set-string labels.text=012 \
                 --set labels.set=x --set-json 'labels.json=\"y\"' -f values.yaml,more.yaml";
    let run = workdir.run(&format!("rqchart template rqdb {flags} -s serviceaccount.yaml"));
    let labels = ["file", "json", "set", "text", "path", "literal"];
    let lines =
        run.success().lines().filter(|line| labels.iter().any(|label| line.trim().starts_with(&format!("{label}:"))));
    assert_snapshot!(lines.collect::<Vec<_>>().join("\n"), @r#"
    file: more
    json: "y"
    literal: "1.5"
    path: from-a-file
    set: x
    text: "012"
    "#);
}

#[test]
fn release_names_and_versions_are_checked() {
    let workdir = Workdir::new();
    let long = "a".repeat(64);
    assert_snapshot!(workdir.session(&[
        "rqchart template 'My App' -n x_y",
        &format!("rqchart template {long}"),
        &format!("rqchart template {}", &long[..53]),
        "rqchart template rqdb --kube-version latest",
        "rqchart template rqdb --kube-version 1.10",
        "rqchart template rqdb --api-versions apps/v1,Gateway",
        "rqchart template rqdb -a apps/v1 --api-versions gateway.networking.k8s.io/v1/TLSRoute \
            --set gateway.httpRoute.parentRefs[0].name=public,auth.openTo=all",
    ]), @r#"
    $ rqchart template 'My App' -n x_y
    ! error[invalid-name]: the release name "My App" is not a DNS label that starts with a letter
    !   hint: use at most 63 lower-case letters, digits and dashes
    ! error[invalid-name]: the namespace "x_y" is not a DNS label
    !   hint: use at most 63 lower-case letters, digits and dashes
    exit 1
    $ rqchart template aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
    ! error[invalid-name]: the release name "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa" is not a DNS label that starts with a letter
    !   hint: use at most 63 lower-case letters, digits and dashes
    exit 1
    $ rqchart template aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
    ! error[name-too-long]: fullnameOverride: the StatefulSet's name "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa" has 53 characters; 52 are allowed
    !   hint: use a shorter release name, or set a shorter name here
    exit 1
    $ rqchart template rqdb --kube-version latest
    ! error: "latest" is not a version of Kubernetes; write one such as 1.34
    exit 2
    $ rqchart template rqdb --kube-version 1.10
    ! error[out-of-range]: Kubernetes 1.10 is too old for the rendered manifests
    !   hint: use 1.27 or newer
    exit 1
    $ rqchart template rqdb --api-versions apps/v1,Gateway
    ! error: "Gateway" is not an API version; write one such as apps/v1
    exit 2
    $ rqchart template rqdb -a apps/v1 --api-versions gateway.networking.k8s.io/v1/TLSRoute --set gateway.httpRoute.parentRefs[0].name=public,auth.openTo=all
    ! --set:1:19: error[api-missing]: gateway.httpRoute.parentRefs: the cluster has no HTTPRoute of gateway.networking.k8s.io/v1, according to --api-versions
    !  1 | gateway.httpRoute.parentRefs[0].name=public,auth.openTo=all
    !    |                   ^^^^^^^^^^
    !   hint: install the Gateway API, or add it to --api-versions
    exit 1
    "#);
}
