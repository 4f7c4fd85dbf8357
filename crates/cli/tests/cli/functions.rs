//! Commands that other tools run: `fn`, `post-render` and `argocd`.

use insta::assert_snapshot;

use crate::workdir::Workdir;

const CLUSTER: &str = "apiVersion: rqchart.github.io/v1
kind: RqliteCluster
metadata: { name: rqdb, namespace: db }
spec: { replicas: 5 }
";

fn workdir() -> Workdir {
    let workdir = Workdir::new();
    workdir.write("rqdb.yaml", CLUSTER);
    workdir.write("wrong.yaml", CLUSTER.replace('5', "0"));
    workdir
}

#[test]
fn every_command_prints_the_bytes_of_template() {
    let workdir = workdir();
    let template = workdir.run("rqchart template rqdb -n db --set replicas=5");
    for command in ["rqchart post-render <rqdb.yaml", "rqchart fn <rqdb.yaml", "rm wrong.yaml; rqchart argocd generate"]
    {
        assert_eq!(workdir.run(command).success(), template.success(), "{command}");
    }
}

#[test]
fn mistakes_stop_the_tool() {
    assert_snapshot!(workdir().session(&[
        "rqchart post-render <wrong.yaml",
        "rqchart post-render -n other <rqdb.yaml",
        "rqchart post-render --kube-version latest <rqdb.yaml",
        "sed 's/5/4/' rqdb.yaml | rqchart post-render --strict",
        "echo '{kind: ResourceList, items: [], functionConfig: {kind: Other}}' | rqchart fn",
    ]), @r#"
    $ rqchart post-render <wrong.yaml
    ! <stdin>:4:19: error[out-of-range]: spec.replicas: 0 is out of range
    !  4 |       { replicas: 0 }
    !    |                   ^
    !   hint: write a number from 1 to 999
    exit 1
    $ rqchart post-render -n other <rqdb.yaml
    ! <stdin>:3:36: error[contradiction]: metadata.namespace: the cluster is in the namespace "db", but the release is in "other"
    !  3 | metadata: { name: rqdb, namespace: db }
    !    |                                    ^^
    !   hint: write other, or remove the namespace
    exit 1
    $ rqchart post-render --kube-version latest <rqdb.yaml
    ! error: "latest" is not a version of Kubernetes; write one such as 1.34
    exit 2
    $ sed 's/5/4/' rqdb.yaml | rqchart post-render --strict
    ! <stdin>:4:19: warning[even-voters]: spec.replicas: 4 voters survive the loss of 1, the same as 3
    !  4 |       { replicas: 4 }
    !    |                   ^
    !   hint: use 3 or 5
    exit 1
    $ echo '{kind: ResourceList, items: [], functionConfig: {kind: Other}}' | rqchart fn
    {
      "kind": "ResourceList",
      "items": [],
      "functionConfig": {
        "kind": "Other"
      },
      "results": [
        {
          "message": "the function has no settings of this kind (write the object as RqliteCluster of rqchart.github.io/v1)",
          "severity": "error",
          "resourceRef": {
            "kind": "Other"
          },
          "tags": {
            "code": "invalid-value"
          },
          "field": {
            "path": "kind"
          }
        }
      ]
    }
    ! error[invalid-value]: kind: the function has no settings of this kind
    !   hint: write the object as RqliteCluster of rqchart.github.io/v1
    exit 1
    "#);
}

#[test]
fn argocd_reads_its_environment_and_folder() {
    let workdir = workdir();
    workdir.write("app/map.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: map }");
    workdir.write("app/rqlite.yaml", "apiVersion: rqchart.github.io/v1\nkind: RqliteCluster\n");
    workdir.write("app/below/broken.yaml", "a: [");
    let environment = "cd app; export ARGOCD_APP_NAME=rqdb ARGOCD_APP_NAMESPACE=db KUBE_VERSION=1.36 \
        KUBE_API_VERSIONS=apps/v1,apps/v1/StatefulSet,odd/v1/x ARGOCD_ENV_STORAGE_SIZE=20Gi \
        ARGOCD_APP_PARAMETERS='[{\"name\":\"replicas\",\"string\":\"5\"}]'";
    let template = "rqchart template rqdb -n db --kube-version 1.36 --set replicas=5,storage.size=20Gi";
    let expected = format!("---\n{}\n{}", workdir.read("app/map.yaml"), workdir.run(template).success());
    assert_eq!(workdir.run(&format!("{environment}; rqchart argocd generate")).success(), expected);
    let announced = workdir.run("cd app; rqchart argocd parameters");
    assert!(announced.success().contains("\"name\": \"replicas\""), "{announced}");
}

#[test]
fn argocd_refuses_folders_that_it_cannot_render() {
    let workdir = workdir();
    workdir.write("plain/map.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: map }\n");
    workdir.write("values/values.yaml", "replicas: 3\n");
    workdir.write("link/a.yaml", CLUSTER);
    workdir.write("secret/auth.yaml", "kind: Secret\n");
    assert_snapshot!(workdir.session(&[
        "cd plain && rqchart argocd generate",
        "cd values && rqchart argocd generate",
        "cd link && ln -s ../secret/auth.yaml b.yaml && rqchart argocd generate",
        "cp rqdb.yaml same.yaml && rm wrong.yaml && rqchart argocd generate",
        "rm same.yaml; ARGOCD_APP_PARAMETERS='{' rqchart argocd generate",
        "ARGOCD_ENV_REPLICA=5 rqchart argocd generate >manifests",
        "cat manifests | grep -c ^kind:",
    ]), @r#"
    $ cd plain && rqchart argocd generate
    ! error: no file of this folder has an object of kind RqliteCluster
    exit 2
    $ cd values && rqchart argocd generate
    ! error: values.yaml has no manifests; move it into another folder
    exit 2
    $ cd link && ln -s ../secret/auth.yaml b.yaml && rqchart argocd generate
    ! error: b.yaml is a link that leads out of the Application's folder
    exit 2
    $ cp rqdb.yaml same.yaml && rm wrong.yaml && rqchart argocd generate
    ! error: the cluster rqdb is in rqdb.yaml and again in same.yaml; rename one of them
    exit 2
    $ rm same.yaml; ARGOCD_APP_PARAMETERS='{' rqchart argocd generate
    ! error: ARGOCD_APP_PARAMETERS isn't a list of parameters: invalid type: map, expected a sequence at line 1 column 0
    exit 2
    $ ARGOCD_ENV_REPLICA=5 rqchart argocd generate >manifests
    ! warning[unused-value]: the variable "REPLICA" of the Application names no setting
    !   hint: for storage.size, write STORAGE_SIZE
    $ cat manifests | grep -c ^kind:
    7
    "#);
}

#[test]
fn lint_checks_the_settings_of_an_object() {
    let workdir = workdir();
    assert_eq!(workdir.run("rqchart lint rqdb.yaml").success(), "");
    assert_eq!(workdir.run("sed 's/, namespace: db//' rqdb.yaml | rqchart lint -").success(), "");
    for command in ["rqchart lint wrong.yaml", "rqchart plan rqdb.yaml wrong.yaml"] {
        let run = workdir.run(command);
        assert!(run.failure(1).starts_with("wrong.yaml:4:19: error[out-of-range]: spec.replicas"), "{run}");
    }
}

#[test]
fn plan_compares_the_clusters_that_objects_stand_for() {
    let workdir = workdir();
    workdir.write("one.yaml", CLUSTER.replace('5', "1"));
    workdir.write("values.yaml", "replicas: 5");
    workdir.run("rqchart post-render <rqdb.yaml >rendered.yaml").success();
    let run = workdir.run("rqchart plan rendered.yaml one.yaml,rendered.yaml");
    assert!(run.failure(2).contains("StatefulSet/rqdb is there twice"), "{run}");
    for old in ["rqdb.yaml", "values.yaml", "rendered.yaml"] {
        let run = workdir.run(&format!("rqchart plan {old} one.yaml; echo $?"));
        assert!(run.stdout().contains("[scale-in-loses-quorum]") && run.stdout().ends_with("\n4\n"), "{run}");
        assert!(!run.stdout().contains("one.yaml"), "{run}");
        let run = workdir.run(&format!("rqchart plan {old} rqdb.yaml -o json"));
        assert!(run.success().contains("\"objects\": []"), "{run}");
    }
}

#[test]
fn an_object_is_found_however_its_group_is_spelled() {
    let workdir = workdir();
    let rest = r#""kind": "RqliteCluster", "metadata": {"name": "rqdb", "namespace": "db"}, "spec": {"replicas": 5}"#;
    for (version, code) in [
        (r#""rqchart.github.io\/v1""#, 4),
        (r#""\u0072qchart.github.io/v1""#, 4),
        ("\"rqchart.\\\n  github.io/v1\"", 4),
        ("!!binary cnFjaGFydC5naXRodWIuaW8vdjE=", 1),
    ] {
        let object = format!("{{\"apiVersion\": {version}, {rest}}}");
        workdir.write("five.yaml", &object);
        workdir.write("one.yaml", object.replace(": 5", ": 1"));
        let run = workdir.run("rqchart plan five.yaml one.yaml >plan; echo $?");
        assert_eq!(run.stdout(), format!("{code}\n"), "{version}: {run}");
    }
}
