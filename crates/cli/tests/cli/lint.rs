//! `rqchart lint FILE…`: several clusters, finished manifests, `--allow`.

use insta::assert_snapshot;
use serde_json::Value;

use crate::workdir::Workdir;

/// Two clusters with a mistake each, one without, and values that all of them share.
fn clusters() -> Workdir {
    let workdir = Workdir::new();
    workdir.write("clusters/a.yaml", "replicas: 4\n");
    workdir.write("clusters/b.yaml", "storag: { size: 1Gi }\n");
    workdir.write("clusters/c.yaml", "{}\n");
    workdir.write("base.yaml", "antiAffinity: { zone: hard }\n");
    workdir
}

#[test]
fn each_file_is_a_cluster_over_the_shared_values() {
    assert_snapshot!(clusters().session(&["rqchart lint -f base.yaml clusters/*.yaml"]), @r#"
    $ rqchart lint -f base.yaml clusters/*.yaml
    ! clusters/a.yaml:1:11: warning[even-voters]: replicas: 4 voters survive the loss of 1, the same as 3
    !  1 | replicas: 4
    !    |           ^
    !   hint: use 3 or 5
    ! base.yaml:1:23: warning[hard-anti-affinity]: antiAffinity.zone: 4 pods need 4 zones; with fewer, some pods stay Pending
    !  1 | antiAffinity: { zone: hard }
    !    |                       ^^^^
    !   note: found with clusters/a.yaml
    !   hint: use soft to spread pods only where possible
    !   rule: required-anti-affinity
    ! clusters/b.yaml:1:1: error[unknown-key]: storag: there is no setting "storag" here
    !  1 | storag: { size: 1Gi }
    !    | ^^^^^^
    !   hint: did you mean "storage"?
    ! base.yaml:1:23: warning[hard-anti-affinity]: antiAffinity.zone: 3 pods need 3 zones; with fewer, some pods stay Pending
    !  1 | antiAffinity: { zone: hard }
    !    |                       ^^^^
    !   note: found with clusters/b.yaml and 1 more
    !   hint: use soft to spread pods only where possible
    !   rule: required-anti-affinity
    exit 1
    "#);
}

#[test]
fn a_file_wins_over_shared_files_and_set_wins_over_all() {
    let workdir = Workdir::with_values("replicas: 3\n");
    workdir.write("four.yaml", "replicas: 4\n");
    assert_eq!(workdir.run("rqchart lint --strict -f four.yaml values.yaml").success(), "");
    assert!(workdir.run("rqchart lint --strict -f four.yaml - < /dev/null").failure(2).contains("is empty"));
    for line in ["-f values.yaml four.yaml", "--set replicas=4 ./values.yaml", "--set replicas=4 values.yaml"] {
        assert!(workdir.run(&format!("rqchart lint --strict {line}")).failure(1).contains("even-voters"), "{line}");
    }
}

/// Names of files are names of releases where Kubernetes accepts them. A name beside the files is for all.
#[test]
fn the_release_has_the_name_of_its_file() {
    let workdir = Workdir::new();
    let long = "l".repeat(60);
    workdir.write(&format!("{long}.yaml"), "{}\n");
    workdir.write("Not_A_Name.yaml", "{}\n");
    workdir.write(&format!("folder/shop.{long}.yaml"), "{}\n");
    assert!(workdir.run(&format!("rqchart lint {long}.yaml")).failure(1).contains("error[name-too-long]"));
    assert_eq!(workdir.run(&format!("rqchart lint rqdb {long}.yaml Not_A_Name.yaml")).success(), "");
    assert_eq!(workdir.run("rqchart lint folder/*.yaml").success(), "");
    assert!(workdir.run("rqchart lint folder").to_string().contains("folder was taken for the name of a release"));
}

#[test]
fn all_unusable_files_are_reported_together() {
    let workdir = clusters();
    workdir.write("empty.yaml", "\n");
    workdir.write("chart/Chart.yaml", "name: a\n");
    workdir.write("deploy/kustomization.yaml", "resources: [a.yaml]\n");
    workdir.write("objects.yaml", "apiVersion: v1\nkind: Secret\nmetadata: { name: a }\n");
    assert_snapshot!(workdir.session(&[
        "rqchart lint missing.yaml clusters/a.yaml empty.yaml clusters/ ./nothing ./deploy",
        "rqchart lint objects.yaml --set replicas=3",
        "rqchart lint one two",
        "rqchart create own; rqchart lint own/",
    ]), @r#"
    $ rqchart lint missing.yaml clusters/a.yaml empty.yaml clusters/ ./nothing ./deploy
    ! error: cannot read missing.yaml: No such file or directory
    !        empty.yaml is empty; for all defaults write `{}`
    !        clusters/ is a folder with values: name its files, such as clusters/*.yaml
    !        cannot read ./nothing: No such file or directory
    !        ./deploy contains neither a chart nor manifests
    exit 2
    $ rqchart lint objects.yaml --set replicas=3
    ! error: objects.yaml consists of manifests, so value flags can't change it
    exit 2
    $ rqchart lint one two
    ! error: there can be one release name, not both "one" and "two"; files end in .yaml, .yml or .json, or contain a slash
    exit 2
    $ rqchart create own; rqchart lint own/
    Wrote a copy of the built-in chart to own: 70 files. A copy gets no later fixes, but a chart from --extend does.
    To render it: rqchart template rqdb --chart own
    ! error: own/ is a chart: to check values with it, write --chart own/
    exit 2
    "#);
}

#[test]
fn findings_of_files_have_their_file_in_json() {
    let run = clusters().run("rqchart lint clusters/*.yaml -o json");
    let report: Value = serde_json::from_str(run.stdout()).unwrap();
    assert_eq!((&report["errors"], &report["warnings"], &report["files"]), (&1.into(), &1.into(), &3.into()));
    let files = report["diagnostics"].as_array().unwrap().iter().map(|finding| finding["file"].as_str().unwrap());
    assert_eq!(files.collect::<Vec<_>>(), ["clusters/a.yaml", "clusters/b.yaml"]);
}

#[test]
fn allowed_warnings_are_left_out_but_errors_stay() {
    let workdir = clusters();
    assert_snapshot!(workdir.session(&[
        "rqchart lint clusters/a.yaml --strict --allow even-voters",
        "rqchart lint clusters/b.yaml clusters/c.yaml --allow unknown-key,even-voters",
        "rqchart lint clusters/a.yaml --allow even-voter",
        "rqchart template rqdb -f clusters/a.yaml --strict --allow even-voters -s statefulset.yaml | grep -c replicas",
        "rqchart plan clusters/c.yaml clusters/a.yaml --strict --allow even-voters | head -1",
    ]), @r#"
    $ rqchart lint clusters/a.yaml --strict --allow even-voters
    $ rqchart lint clusters/b.yaml clusters/c.yaml --allow unknown-key,even-voters
    ! clusters/b.yaml:1:1: error[unknown-key]: storag: there is no setting "storag" here
    !  1 | storag: { size: 1Gi }
    !    | ^^^^^^
    !   hint: did you mean "storage"?
    ! note: --allow unknown-key: errors can't be allowed, because manifests with them can't be rendered or don't work
    ! note: --allow even-voters: there is no such finding, so the flag isn't needed
    exit 1
    $ rqchart lint clusters/a.yaml --allow even-voter
    ! error: invalid value 'even-voter' for '--allow <ID>': there is no such finding; similar ones are even-voters, single-voter
    ! 
    ! For more information, try '--help'.
    exit 2
    $ rqchart template rqdb -f clusters/a.yaml --strict --allow even-voters -s statefulset.yaml | grep -c replicas
    1
    $ rqchart plan clusters/c.yaml clusters/a.yaml --strict --allow even-voters | head -1
    Verdict: safe
    "#);
}

#[test]
fn a_rule_hides_less_than_its_code() {
    let workdir = Workdir::new();
    let values = "{membership: {recovery: {survivor: 0, attempt: a}}, rqlite: {foreignKeys: true}}";
    workdir.write("a.yaml", values);
    let object = "apiVersion: rqchart.github.io/v1\nkind: RqliteCluster\nmetadata: {name: a}\nspec:";
    workdir.write("object.yaml", format!("{object} {values}\n"));
    for file in ["a.yaml", "object.yaml"] {
        let rules = |flags: &str| {
            let report: Value =
                serde_json::from_str(workdir.run(&format!("rqchart lint {file} -o json {flags}")).stdout()).unwrap();
            let findings = report["diagnostics"].as_array().unwrap().iter();
            findings
                .map(|finding| format!("{} {}", finding["code"], finding["rule"]).replace('"', ""))
                .collect::<Vec<_>>()
        };
        assert_eq!(rules("").len(), 2, "{file}");
        assert_eq!(rules("--allow recovery-request"), ["recovery-asked recovery-foreign-keys"], "{file}");
        assert_eq!(rules("--allow recovery-asked"), [""; 0], "{file}");
    }
    assert_snapshot!(workdir.session(&["rqchart lint a.yaml 2>&1 | grep rule:", "rqchart explain recovery-foreign-keys"]), @r"
    $ rqchart lint a.yaml 2>&1 | grep rule:
      rule: recovery-request
      rule: recovery-foreign-keys
    $ rqchart explain recovery-foreign-keys
    recovery-foreign-keys

    This version of rqlite recovers without foreign keys, so deletes don't cascade.

    Reported as recovery-asked.
    ");
}

#[test]
fn a_newer_rqlite_fails_strict_only_with_another_major_version() {
    let run = |tag: &str| Workdir::new().run(&format!("rqchart lint --strict --set-string image.tag={tag}"));
    let newer = run("10.99.0");
    assert!(newer.code == 0 && newer.to_string().contains("rqchart test --set-string image.tag=10.99.0"), "{newer}");
    assert_eq!(run("11.0.0").code, 1);
}

#[test]
fn finished_manifests_are_checked_without_their_values() {
    let workdir = Workdir::new();
    let render = "rqchart template rqdb -n db --set auth.existingSecret=users,membership.prune=true";
    workdir.run(&format!("{render} > rqdb.yaml; {render} --output-dir deploy"));
    workdir.run("sed 's/^  replicas: 3/  replicas: 5/' rqdb.yaml > scaled.yaml");
    workdir.write("deploy/kustomization.yaml", "resources: [rqlite/templates]\n");
    workdir.write("broken.yaml", "apiVersion: v1\nkind: Service\n---\napiVersion: v1\nkind: Service\nmetadata: [\n");
    workdir.write(
        "other.yaml",
        "apiVersion: v1\nkind: Service\nmetadata: { name: web }\nspec: { selector: { app: web } }\n",
    );
    // The StatefulSet begins one line above its kind. The number changes with the length of the scripts.
    let line = workdir.read("scaled.yaml").lines().position(|line| line == "kind: StatefulSet").unwrap().to_string();
    assert_snapshot!(workdir.session(&[
        "rqchart lint rqdb.yaml deploy/ --strict",
        "rqchart lint scaled.yaml 2>&1 | head -4",
        "rqchart lint broken.yaml",
        "rqchart lint other.yaml",
    ]).replace(&line, "NNNN"), @"
    $ rqchart lint rqdb.yaml deploy/ --strict
    ! note: only the objects were checked in rqdb.yaml and 1 more, not the settings behind them, such as the number of voters: for that, check the values
    ! note: deploy/ was checked without its kustomization.yaml; to check the result, use kubectl kustomize deploy/ | rqchart lint -
    ! note: these objects must be in the cluster already: Secret/users
    $ rqchart lint scaled.yaml 2>&1 | head -4
    scaled.yaml:NNNN:1: error[patch-identity]: StatefulSet rqdb: has 5 replicas, but the scripts of its pods were rendered for 3
     NNNN | apiVersion: apps/v1
          | ^^^^^^^^^^^^^^^^^^^
      hint: set replicas in the values and render again
    $ rqchart lint broken.yaml
    ! broken.yaml:1:1: error[invalid-manifest]: metadata.name is missing
    !  1 | apiVersion: v1
    !    | ^^^^^^^^^^^^^^
    ! broken.yaml:7:1: error[yaml-syntax]: a value is missing here
    !  7 |
    !    | ^
    !   hint: close each bracket, and put text with brackets in quotes
    exit 1
    $ rqchart lint other.yaml
    ! other.yaml:1:1: warning[selector-mismatch]: Service web: its selector matches no pods
    !  1 | apiVersion: v1
    !    | ^^^^^^^^^^^^^^
    !   hint: if another file has what is missing here, check the folder that contains both
    ! other.yaml:1:1: warning[kubernetes-field]: Service web: spec: Kubernetes needs ports here
    !  1 | apiVersion: v1
    !    | ^^^^^^^^^^^^^^
    ! note: only the objects were checked in other.yaml, not the settings behind them, such as the number of voters: for that, check the values
    ! note: other.yaml has no scripts of an rqlite release, so names inside of texts weren't compared with those of the objects
    ");
}

#[test]
fn an_image_that_cannot_be_parsed_fails_only_lint() {
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: 'shop:'}]}}";
    let workdir = Workdir::with_values(format!("extraObjects: [{pod}]"));
    workdir.write("pod.yaml", pod);
    for arguments in ["values.yaml", "pod.yaml", "-f pod.yaml"] {
        let run = workdir.run(&format!("rqchart lint --strict {arguments}"));
        assert!(run.failure(1).contains("its tag is empty"), "{run}");
    }
    assert_eq!(workdir.run("rqchart template --strict -f values.yaml").code, 0);
}
