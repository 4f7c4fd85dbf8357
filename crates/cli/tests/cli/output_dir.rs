//! `--output-dir`: writes all files or none, and leaves other files alone.

use insta::assert_snapshot;

use crate::workdir::Workdir;

const TEMPLATE: &str = "rqchart template rqdb --output-dir out";

#[test]
fn files_are_laid_out_as_by_helm_with_the_printed_text() {
    let workdir = Workdir::new();
    workdir.run(TEMPLATE).success();
    assert_snapshot!(workdir.listing("out"), @"
    rqlite/
    rqlite/Kustomization
    rqlite/templates/
    rqlite/templates/configmap-scripts.yaml
    rqlite/templates/networkpolicy.yaml
    rqlite/templates/poddisruptionbudget.yaml
    rqlite/templates/service-client.yaml
    rqlite/templates/service-headless.yaml
    rqlite/templates/serviceaccount.yaml
    rqlite/templates/statefulset.yaml
    ");
    let printed = workdir.run("rqchart template rqdb -s statefulset.yaml");
    assert_eq!(workdir.read("out/rqlite/templates/statefulset.yaml"), printed.success());
    let templates = workdir.files("out/rqlite/templates");
    let all: Vec<String> = templates.into_values().map(|text| String::from_utf8(text).unwrap()).collect();
    assert_eq!(all.concat().len(), workdir.run("rqchart template rqdb").success().len());
}

#[test]
fn documents_of_one_template_share_a_file() {
    let workdir = Workdir::new();
    let flags = "--set services.perPod.enabled=true -s services-per-pod.yaml";
    workdir.run(&format!("{TEMPLATE} {flags}")).success();
    let printed = workdir.run(&format!("rqchart template rqdb {flags}"));
    assert_eq!(workdir.read("out/rqlite/templates/services-per-pod.yaml"), printed.success());
    assert_eq!(printed.success().matches("---\n# Source: ").count(), 3);
}

#[test]
fn a_second_run_replaces_its_own_files_and_keeps_others() {
    let workdir = Workdir::new();
    workdir.write("out/notes.txt", "mine");
    workdir.write("out/rqlite/templates/mine.yaml", "mine");
    workdir.write("out/rqlite/templates/statefulset.yaml", "former");
    workdir.run(TEMPLATE).success();
    assert_eq!(workdir.read("out/notes.txt") + &workdir.read("out/rqlite/templates/mine.yaml"), "minemine");
    assert!(workdir.read("out/rqlite/templates/statefulset.yaml").starts_with("---\n"));
    let first = workdir.files("out");
    workdir.run(TEMPLATE).success();
    assert_eq!(workdir.files("out"), first);
}

#[test]
fn a_failed_run_names_the_obstacle_and_changes_nothing() {
    for (in_the_way, said) in [
        ("out", "error: cannot write into out: it is not a folder\n"),
        ("out/rqlite", "error: cannot write out/rqlite: not a directory\n"),
        (
            "out/rqlite/templates/service-client.yaml/x",
            "error: cannot write out/rqlite/templates/service-client.yaml: is a directory\n",
        ),
    ] {
        let workdir = Workdir::new();
        workdir.write("keep", "mine");
        workdir.write(in_the_way, "mine");
        let before = workdir.files(".");
        assert_eq!(workdir.run(TEMPLATE).failure(2), said);
        assert_eq!(workdir.files("."), before, "{in_the_way}");
    }
}

#[test]
fn values_with_errors_and_unknown_templates_write_nothing() {
    let workdir = Workdir::new();
    for (flags, code) in [("--set replicas=0", 1), ("-s nonsense", 2), ("-o json", 2)] {
        workdir.run(&format!("{TEMPLATE} {flags}")).failure(code);
        assert_eq!(workdir.listing("."), "", "{flags}");
    }
}

#[test]
fn a_file_keeps_its_mode() {
    let workdir = Workdir::new();
    workdir.run(&format!("{TEMPLATE} && chmod 600 out/rqlite/templates/statefulset.yaml && {TEMPLATE}")).success();
    let modes = workdir.run("find out -name statefulset.yaml -printf '%m\\n'; find out -name '.rqchart-*'");
    assert_eq!(modes.success(), "600\n");
}

#[test]
fn folders_created_by_a_failed_run_are_removed() {
    let workdir = Workdir::new();
    workdir.write("mine/keep", "mine");
    let long = "n".repeat(300);
    for dir in [format!("a/b/{long}"), format!("mine/a/{long}")] {
        let run = workdir.run(&format!("rqchart template rqdb --output-dir {dir}"));
        assert_eq!(run.failure(2), format!("error: cannot create {dir}: File name too long\n"));
        assert_eq!(workdir.listing("."), "mine/\nmine/keep\n");
    }
}

#[test]
fn two_runs_into_one_folder_wait_for_each_other() {
    let workdir = Workdir::new();
    if workdir.works("mkdir -p out && flock out timeout 9 true") {
        let waits = workdir.run(&format!("flock out timeout 1 {TEMPLATE}"));
        assert_eq!((waits.code, workdir.listing("out").as_str()), (124, ""), "{waits}");
        workdir.run(TEMPLATE).success();
    }
}

#[test]
fn a_run_killed_between_two_moves_leaves_complete_files() {
    let workdir = Workdir::new();
    if !workdir.works("strace -f -qq -o /dev/null true") {
        return;
    }
    workdir.run(TEMPLATE).success();
    let former = workdir.files("out");
    for number in 1..=4 {
        let moves = "rename,renameat,renameat2";
        let killed = workdir.run(&format!(
            "strace -f -qq -o /dev/null -e trace={moves} -e inject={moves}:signal=KILL:when={number} {TEMPLATE} --set replicas=5; \
             rm -rf out/.rqchart-*"
        ));
        let names = |files: &std::collections::BTreeMap<String, Vec<u8>>| files.keys().cloned().collect::<Vec<_>>();
        assert_eq!(names(&workdir.files("out")), names(&former), "{killed}");
    }
    let whole = workdir.run(&format!("{TEMPLATE} --set replicas=5 && {TEMPLATE}"));
    assert_eq!((whole.success(), workdir.files("out")), ("", former));
}

/// Runs a shell command with a small file system mounted at `disk`. `None` where mounting is not allowed.
fn on_a_small_disk(workdir: &Workdir, line: &str) -> Option<String> {
    workdir.write("script", line);
    workdir.write("disk/hidden", "");
    if !workdir.works("unshare -rm mount -t tmpfs tmpfs disk") {
        return None;
    }
    let run = workdir.run("unshare -rm sh script");
    Some(run.to_string())
}

#[test]
fn a_full_disk_leaves_the_old_files_and_no_partial_ones() {
    let workdir = Workdir::new();
    let line = "
        mount -t tmpfs -o size=52k tmpfs disk
        mkdir -p disk/rqlite/templates
        echo former > disk/rqlite/templates/statefulset.yaml
        head -c 24k /dev/zero > disk/ballast
        rqchart template rqdb --output-dir disk; echo exit $?
        rqchart package -d disk; echo exit $?
        find disk -type f | sort; cat disk/rqlite/templates/statefulset.yaml";
    if let Some(seen) = on_a_small_disk(&workdir, line) {
        assert_snapshot!(seen, @"
        $ unshare -rm sh script
        exit 2
        exit 2
        disk/ballast
        disk/rqlite/templates/statefulset.yaml
        former
        ! error: cannot write disk/rqlite/templates/configmap-scripts.yaml: No space left on device
        ! error: cannot write disk/rqlite-0.1.0.tgz: No space left on device
        ");
    }
}

#[test]
fn an_unwritable_folder_is_named() {
    let workdir = Workdir::new();
    let line = "
        mount -t tmpfs -o size=1m tmpfs disk && mkdir disk/rqlite && mount -o remount,ro disk
        rqchart template rqdb --output-dir disk; echo exit $?
        rqchart template rqdb --output-dir disk/new; echo exit $?
        rqchart create disk/rqlite; echo exit $?
        rqchart package -d disk; echo exit $?
        find disk";
    if let Some(seen) = on_a_small_disk(&workdir, line) {
        assert_snapshot!(seen, @"
        $ unshare -rm sh script
        exit 2
        exit 2
        exit 2
        exit 2
        disk
        disk/rqlite
        ! error: cannot write to disk: Read-only file system
        ! error: cannot create disk/new: Read-only file system
        ! error: cannot write to disk/rqlite: Read-only file system
        ! error: cannot write to disk: Read-only file system
        ");
    }
}

#[test]
fn each_release_has_its_own_files() {
    let workdir = Workdir::new();
    let template = |release: &str| workdir.run(&format!("rqchart template {release} --output-dir out"));
    for release in ["rqdb -n db", "other -n db", "rqdb -n eu", "rqdb -n db"] {
        template(release).success();
    }
    let files = workdir.files("out");
    let folders: Vec<_> = files.keys().filter(|path| path.find('/') == Some(path.len() - 1)).collect();
    assert_eq!(folders, ["other/", "rqdb/", "rqlite/"]);
    assert!(workdir.read("out/rqlite/templates/statefulset.yaml").contains("namespace: db"));
    assert!(workdir.read("out/rqdb/templates/statefulset.yaml").contains("namespace: eu"));
}

#[test]
fn files_that_a_release_no_longer_has_are_removed() {
    let workdir = Workdir::new();
    let extra =
        "--set-json 'extraObjects=[{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"a\"}}]'";
    workdir.run(&format!("{TEMPLATE} {extra}")).success();
    workdir.write("out/rqlite/templates/mine.yaml", "---\n# Source: rqlite/templates/mine.yaml\nkind: Mine\n");
    workdir.run(&format!("{TEMPLATE} --set networkPolicy.enabled=false,auth.openTo=all -s statefulset.yaml")).success();
    assert!(workdir.files("out").contains_key("rqlite/extraObjects/0.yaml"), "this was only a part of the release");
    workdir.run(&format!("{TEMPLATE} --set networkPolicy.enabled=false,auth.openTo=all")).success();
    let files = workdir.files("out");
    assert!(
        !files.contains_key("rqlite/extraObjects/0.yaml") && !files.contains_key("rqlite/templates/networkpolicy.yaml")
    );
    assert!(
        files.contains_key("rqlite/templates/mine.yaml") && files.contains_key("rqlite/templates/statefulset.yaml")
    );
}

#[test]
fn files_are_recognized_with_the_line_ends_of_windows() {
    let workdir = Workdir::new();
    workdir.run(&format!("{TEMPLATE} --set services.perPod.enabled=true")).success();
    for (path, text) in workdir.files("out").into_iter().filter(|(path, _)| !path.ends_with('/')) {
        workdir.write(&format!("out/{path}"), String::from_utf8(text).unwrap().replace('\n', "\r\n"));
    }
    workdir.run(&format!("{TEMPLATE} && rqchart template rqdb --output-dir fresh")).success();
    assert!(workdir.files("out") == workdir.files("fresh"), "{}", workdir.listing("out"));
}

#[test]
fn files_that_do_not_change_keep_their_time() {
    let workdir = Workdir::new();
    let old = "touch -d 2020-01-01 out/rqlite/Kustomization out/rqlite/templates/*";
    workdir.run(&format!("{TEMPLATE} && {old} && {TEMPLATE} --set replicas=5")).success();
    let changed = workdir.run("find out -type f -newermt 2021-01-01 -printf '%f\\n' | sort");
    assert_eq!(changed.success(), "configmap-scripts.yaml\nstatefulset.yaml\n");
}

#[test]
fn an_interrupted_run_leaves_no_temporary_folder() {
    let workdir = Workdir::new();
    if workdir.works("strace -f -qq -o /dev/null true") {
        let inject = "-e trace=fsync -e inject=fsync:signal=INT:when=2";
        let run = workdir.run(&format!("strace -f -qq -o /dev/null {inject} {TEMPLATE}"));
        assert_eq!(run.failure(2), "error: interrupted; no file has changed\n");
        assert_eq!(workdir.listing("."), "");
    }
}

const EXTRA_OBJECTS: &str = "extraObjects:
- { apiVersion: v1, kind: Namespace, metadata: { name: db } }
- { apiVersion: v1, kind: ConfigMap, metadata: { name: notes, namespace: other } }
";

#[test]
fn a_release_keeps_its_folder_with_objects_of_other_namespaces() {
    let workdir = Workdir::with_values(EXTRA_OBJECTS);
    let template = format!("{TEMPLATE} -n db -f values.yaml");
    workdir.run(&format!("{template} && {template}")).success();
    let files = workdir.files("out");
    assert!(files.keys().all(|path| path.starts_with("rqlite/")), "{:?}", files.keys());
    workdir.run(&format!("{TEMPLATE} -n db")).success();
    assert!(!workdir.listing("out").contains("extraObjects"), "neither the files nor their folder are needed");
}

#[test]
fn the_kustomization_lists_the_files() {
    let workdir = Workdir::with_values(EXTRA_OBJECTS);
    workdir.run(&format!("{TEMPLATE} -f values.yaml")).success();
    workdir.write("out/rqlite/templates/mine.yaml", "mine");
    assert_snapshot!(workdir.read("out/rqlite/Kustomization"), @"
    # rqchart updates this list until somebody edits this file.
    apiVersion: kustomize.config.k8s.io/v1beta1
    kind: Kustomization
    resources:
      - extraObjects/0.yaml
      - extraObjects/1.yaml
      - templates/configmap-scripts.yaml
      - templates/networkpolicy.yaml
      - templates/poddisruptionbudget.yaml
      - templates/service-client.yaml
      - templates/service-headless.yaml
      - templates/serviceaccount.yaml
      - templates/statefulset.yaml
    ");
    // A part of the release doesn't remove the rest.
    let before = workdir.read("out/rqlite/Kustomization");
    workdir.run(&format!("{TEMPLATE} -s statefulset.yaml")).success();
    assert_eq!(workdir.read("out/rqlite/Kustomization"), before);
    workdir.run(&format!("{TEMPLATE} --set networkPolicy.enabled=false,auth.openTo=all")).success();
    let lines: Vec<_> = before.lines().filter(|line| !line.contains("extraO") && !line.contains("networkp")).collect();
    assert_eq!(workdir.read("out/rqlite/Kustomization"), lines.join("\n") + "\n");
}

#[test]
fn a_kustomization_that_somebody_wrote_or_edited_stays() {
    let file = "out/rqlite/Kustomization";
    for edit in [
        "sed -i '$a namePrefix: eu-' FILE",
        "sed -i '$a \\  - secret.yaml' FILE && touch out/rqlite/secret.yaml",
        "sed -i '/serviceaccount/d' FILE",
        "echo 'resources: [./templates/statefulset.yaml]' > FILE",
        "echo 'not: [yaml' > FILE",
        "mv FILE out/rqlite/kustomization.yaml",
    ] {
        let workdir = Workdir::new();
        workdir.run(&format!("{TEMPLATE} && {}", edit.replace("FILE", file))).success();
        let before = workdir.files("out");
        let run = workdir.run(&format!("{TEMPLATE} --set services.perPod.enabled=true"));
        assert!(
            run.code == 0 && run.to_string().contains("stays as it is, because somebody wrote or edited it"),
            "{run}"
        );
        assert!(run.to_string().contains("add to its resources: "), "{run}");
        let after = workdir.files("out");
        let is_kustomization = |path: &&String| path.to_lowercase().contains("kustomization");
        assert!(after.keys().filter(is_kustomization).eq(before.keys().filter(is_kustomization)), "{edit}");
        assert!(
            before.iter().filter(|(path, _)| is_kustomization(path)).all(|(path, text)| after[path] == *text),
            "{edit}"
        );
    }
}

#[test]
fn folders_of_killed_runs_are_removed() {
    let workdir = Workdir::new();
    workdir.write("out/.rqchart-abc/0", "half");
    workdir.write("out/.git/config", "mine");
    workdir.run(TEMPLATE).success();
    let files = workdir.files("out");
    assert!(files.contains_key(".git/config") && !files.contains_key(".rqchart-abc/"), "{:?}", files.keys());
}
