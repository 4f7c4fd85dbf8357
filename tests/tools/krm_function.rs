//! `rqchart fn` in kustomize.

use std::fs;
use std::path::Path;
use std::process::Output;

use rqchart_tests::programs;
use rqchart_tests::skip::or_skip;

use crate::documented::{PAGE, command, files, objects, stdout, template, write};

fn build(kustomize: &Path, folder: &Path) -> Output {
    let arguments = ["build", "--enable-alpha-plugins", "--enable-exec", "."];
    command(kustomize, folder).args(arguments).output().unwrap()
}

#[test]
fn a_generator_adds_the_manifests_of_rqchart_template() {
    let Some(kustomize) = or_skip(programs::find("KUSTOMIZE", "kustomize")) else { return };
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), &files("kustomize")[..2]);
    let built = stdout(&build(&kustomize, folder.path()));
    assert_eq!(objects(&built), objects(&template(folder.path(), &["rqdb", "-n", "db", "--set", "replicas=5"])));
}

#[test]
fn a_transformer_replaces_the_object_after_other_changes() {
    let Some(kustomize) = or_skip(programs::find("KUSTOMIZE", "kustomize")) else { return };
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), &files(PAGE)[..1]);
    write(folder.path(), &files("kustomize")[2..]);
    let built = stdout(&build(&kustomize, folder.path()));
    let arguments = ["eu-rqdb", "-n", "db", "--set", "replicas=5,storage.size=20Gi"];
    assert_eq!(objects(&built), objects(&template(folder.path(), &arguments)));
}

#[test]
fn mistakes_stop_the_build_and_are_shown() {
    let Some(kustomize) = or_skip(programs::find("KUSTOMIZE", "kustomize")) else { return };
    let folder = tempfile::tempdir().unwrap();
    let mut files = files("kustomize");
    files[0].1 = files[0].1.replace("replicas: 5", "replicas: 0");
    write(folder.path(), &files[..2]);
    let output = build(&kustomize, folder.path());
    assert!(!output.status.success() && output.stdout.is_empty());
    assert!(String::from_utf8_lossy(&output.stderr).contains("spec.replicas: 0 is out of range"));
}

/// `kustomize fn run` writes the result into the folder that it has read, as kpt does.
#[test]
fn manifests_in_files_are_replaced_by_the_next_run() {
    let Some(kustomize) = or_skip(programs::find("KUSTOMIZE", "kustomize")) else { return };
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name);
    let run = || command(&kustomize, folder.path()).args(["fn", "run", "--enable-exec", "."]).output().unwrap();
    let edit = |from: &str, to: &str| {
        let text = fs::read_to_string(path("rqdb.yaml")).unwrap();
        assert!(text.contains(from), "{text}");
        fs::write(path("rqdb.yaml"), text.replace(from, to)).unwrap();
    };
    write(folder.path(), &files("kustomize")[..1]);
    let other = "# mine\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: other # keep\n";
    fs::write(path("other.yaml"), other).unwrap();
    edit("  annotations:\n", "  annotations:\n    config.kubernetes.io/local-config: \"true\"\n");
    edit("replicas: 5", "replicas: 5, auth: {openTo: all}, ingress: {hosts: [{host: db.example.com}]}");

    stdout(&run());
    let ingress = path("db/ingress_rqdb.yaml");
    assert!(ingress.is_file() && path("db/statefulset_rqdb.yaml").is_file());

    fs::rename(path("db/statefulset_rqdb.yaml"), path("sets.yaml")).unwrap();
    edit("{host: db.example.com}", "");
    stdout(&run());
    assert!(!ingress.exists(), "it is no longer rendered");
    assert!(path("sets.yaml").is_file() && !path("db/statefulset_rqdb.yaml").exists(), "it stays in its file");
    assert_eq!(fs::read_to_string(path("other.yaml")).unwrap(), other);

    edit("replicas: 5", "replicas: 0");
    assert!(!run().status.success());
    assert!(fs::read_to_string(path("sets.yaml")).unwrap().contains("replicas: 5"), "a mistake changes nothing");
}
