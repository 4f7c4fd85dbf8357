//! Copies of the chart: `create`, `package`, `--chart`.

use insta::assert_snapshot;

use crate::workdir::Workdir;

#[test]
fn an_unedited_copy_renders_the_same_as_the_built_in_chart() {
    let workdir = Workdir::new();
    workdir.run("rqchart create chart").success();
    let archive = workdir.run("rqchart package -d out").success().trim().to_owned();
    for values in ["", "--set replicas=7,membership.prune=true,services.perPod.enabled=true"] {
        let expected = workdir.run(&format!("rqchart template rqdb {values}"));
        for chart in ["chart", "chart/", &archive] {
            let run = workdir.run(&format!("rqchart template rqdb --chart {chart} {values}"));
            assert!(run.success() == expected.success(), "--chart {chart} {values}");
        }
    }
}

#[test]
fn edits_are_rendered_and_broken_objects_are_findings() {
    let workdir = Workdir::new();
    workdir.run("rqchart create chart").success();
    let path = "chart/templates/serviceaccount.yaml.tera";
    let text = workdir.read(path);
    workdir.write(path, format!("{text}secrets: [] # edited\n"));
    let run = workdir.run("rqchart template rqdb --chart chart -s serviceaccount.yaml");
    assert!(run.stdout().contains("# edited"), "{run}");
    workdir.write(path, text.replace("kind: ServiceAccount\n", ""));
    assert_snapshot!(workdir.session(&["rqchart template rqdb --chart chart", "rqchart lint rqdb --chart chart"]), @"
    $ rqchart template rqdb --chart chart
    ! error[invalid-manifest]: templates/serviceaccount.yaml: kind is missing
    exit 1
    $ rqchart lint rqdb --chart chart
    ! error[invalid-manifest]: templates/serviceaccount.yaml: kind is missing
    exit 1
    ");
}

#[test]
fn invalid_values_are_not_packed() {
    let workdir = Workdir::new();
    for (name, text) in [("syntax", "replicas: [\n"), ("unknown", "replicas: 5\nfoo: 1\n"), ("fine", "replicas: 4\n")] {
        workdir.write(&format!("{name}.yaml"), text);
    }
    assert_snapshot!(workdir.session(&[
        "rqchart package -f syntax.yaml -d out",
        "rqchart package -f unknown.yaml -d out",
        "rqchart package -f fine.yaml -d out",
    ]), @r#"
    $ rqchart package -f syntax.yaml -d out
    ! syntax.yaml:2:1: error[yaml-syntax]: while parsing a node, did not find expected node content
    !  2 |
    !    | ^
    exit 1
    $ rqchart package -f unknown.yaml -d out
    ! unknown.yaml:2:1: error[unknown-key]: foo: there is no setting "foo" here
    !  2 | foo: 1
    !    | ^^^
    !   hint: `rqchart show values` lists all settings
    exit 1
    $ rqchart package -f fine.yaml -d out
    out/rqlite-0.1.0.tgz
    "#);
}

#[test]
fn a_chart_from_a_checkout_on_windows_is_the_same_chart() {
    let workdir = Workdir::new();
    workdir.run("rqchart create chart && rqchart package -d built-in").success();
    for (path, text) in workdir.files("chart").into_iter().filter(|(path, _)| !path.ends_with('/')) {
        let text = String::from_utf8(text).unwrap().replace('\n', "\r\n");
        workdir.write(&format!("chart/{path}"), format!("\u{feff}{text}"));
    }
    let expected = workdir.run("rqchart template rqdb");
    assert_eq!(workdir.run("rqchart template rqdb --chart chart").success(), expected.success());
    workdir.run("rqchart package --chart chart -f chart/values.yaml").success();
    assert!(workdir.bytes("rqlite-0.1.0.tgz") == workdir.bytes("built-in/rqlite-0.1.0.tgz"), "the package differs");
}

#[test]
fn utf16_is_converted_in_the_sources_of_a_chart_but_not_in_its_data() {
    let utf16 = |text: &str| format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
    let workdir = Workdir::new();
    workdir.write("chart/Chart.yaml", utf16("{name: shop, version: 1.0.0, extends: rqlite}"));
    workdir.write("chart/values.yaml", utf16("replicas: 5\r\n"));
    let run = workdir.run("rqchart template --chart chart");
    assert!(run.success().contains("replicas: 5\n"), "{run}");
    workdir.write("chart/files/data.txt", utf16("data"));
    workdir.write("chart/templates/data.yaml.tera", utf16(r#"data: {{ file(path="data.txt") }}"#));
    let run = workdir.run("rqchart template --chart chart");
    assert!(run.code != 0 && run.to_string().contains("UTF-8"), "{run}");
}

#[test]
fn a_chart_mounted_from_a_config_map_works() {
    let workdir = Workdir::new();
    workdir.run("rqchart create chart && mkdir mount && mv chart mount/..2026 && ln -s ..2026 mount/..data").success();
    workdir.run("cd mount && for f in ..2026/*; do ln -s ..data/${f##*/} ${f##*/}; done").success();
    assert_eq!(
        workdir.run("rqchart template rqdb --chart mount").success(),
        workdir.run("rqchart template rqdb").success()
    );
}

#[test]
fn packages_are_reproducible() {
    let workdir = Workdir::new();
    workdir.run("rqchart create a && cp -r a b && touch -d 2001-02-03 b/*.yaml && chmod 600 b/Chart.yaml").success();
    let one = workdir.run("TZ=Asia/Tokyo; export TZ; umask 077; rqchart package --chart a -d here");
    assert_eq!(one.success(), "here/rqlite-0.1.0.tgz\n");
    workdir.run("TZ=America/Lima; export TZ; umask 000; cd b && rqchart package --chart . -d ../there").success();
    workdir.run("rqchart package -d built-in").success();
    let bytes = workdir.bytes("here/rqlite-0.1.0.tgz");
    assert!(bytes == workdir.bytes("there/rqlite-0.1.0.tgz"), "folders, zones or modes show");
    assert!(bytes == workdir.bytes("built-in/rqlite-0.1.0.tgz"), "an unedited copy differs");
}

#[test]
fn a_package_has_one_folder_with_readable_files() {
    let workdir = Workdir::new();
    workdir.run("rqchart create chart && rqchart package").success();
    assert_snapshot!(workdir.session(&[
        "tar -tvzf rqlite-0.1.0.tgz --utc | awk '{print $1, $2, $4, $6}'",
    ]), @r"
    $ tar -tvzf rqlite-0.1.0.tgz --utc | awk '{print $1, $2, $4, $6}'
    -rw-r--r-- 0/0 1970-01-01 rqlite/Chart.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/LICENSE
    -rw-r--r-- 0/0 1970-01-01 rqlite/README.md
    -rw-r--r-- 0/0 1970-01-01 rqlite/dashboards/rqlite.json
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/azure-backup.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/development.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/gitops.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/gke-autopilot.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/many-readers.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/monitoring.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/openshift.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/production.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/s3-backup.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/seed-local-volumes.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/seed.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/single-node.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/three-nodes.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/three-zones.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/examples/users-and-tls.yaml
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/alive.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/ask.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/backup.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/catch-up.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/draft.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/env.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/fetch.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/hold-uploads.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/init.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/linger.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/old-upload.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/owner.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/prune.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/ready.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/restore.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/resume-uploads.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/rotate.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/snapshots.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/space.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/start.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/store.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/upload.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/scripts/users.sh
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/certificates.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/configmap-backup.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/configmap-cdc.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/configmap-dashboard.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/configmap-metrics.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/configmap-scripts.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/cronjob-backup.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/deployment-prune.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/horizontalpodautoscaler.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/httproute.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/ingress.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/job-backup-bind.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/networkpolicy.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/persistentvolumeclaim-backup.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/persistentvolumes.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/poddisruptionbudget.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/podmonitor.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/prometheusrule.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/secret-auth.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/service-client.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/service-headless.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/serviceaccount.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/services-per-pod.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/statefulset.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/tlsroute.yaml.tera
    -rw-r--r-- 0/0 1970-01-01 rqlite/templates/zz-for-helm.txt
    -rw-r--r-- 0/0 1970-01-01 rqlite/values.schema.json
    -rw-r--r-- 0/0 1970-01-01 rqlite/values.yaml
    ");
}

#[test]
fn create_refuses_folders_with_files() {
    let workdir = Workdir::new();
    workdir.write("used/mine", "mine");
    workdir.write("file", "mine");
    assert_snapshot!(workdir.session(&[
        "rqchart create used",
        "rqchart create file",
        "rqchart create file/chart",
        "find used file -type f | sort",
        "mkdir empty && rqchart create empty && ls empty",
        "rqchart create empty",
        "rqchart create",
    ]), @"
    $ rqchart create used
    ! error: used is not empty
    exit 2
    $ rqchart create file
    ! error: cannot write into file: it is not a folder
    exit 2
    $ rqchart create file/chart
    ! error: cannot create file/chart: Not a directory
    exit 2
    $ find used file -type f | sort
    file
    used/mine
    $ mkdir empty && rqchart create empty && ls empty
    Wrote a copy of the built-in chart to empty: 70 files. A copy gets no later fixes, but a chart from --extend does.
    To render it: rqchart template rqdb --chart empty
    Chart.yaml
    LICENSE
    README.md
    dashboards
    examples
    scripts
    templates
    values.schema.json
    values.yaml
    $ rqchart create empty
    ! error: empty is not empty
    exit 2
    $ rqchart create
    ! error: the following required arguments were not provided:
    !   <DIR>
    ! 
    ! Usage: rqchart create <DIR>
    ! 
    ! For more information, try '--help'.
    exit 2
    ");
}

#[test]
fn a_missing_chart_or_invalid_archive_is_named() {
    let workdir = Workdir::new();
    workdir.write("text", "no archive");
    workdir.write("empty", "");
    workdir.run("rqchart package && head -c 500 rqlite-0.1.0.tgz > cut.tgz && mkdir folder").success();
    assert_snapshot!(workdir.session(&[
        "rqchart template rqdb --chart missing",
        "rqchart template rqdb --chart text",
        "rqchart template rqdb --chart empty",
        "rqchart template rqdb --chart cut.tgz",
        "rqchart template rqdb --chart folder",
        "rqchart package --chart folder",
        "rqchart package -d text",
    ]), @"
    $ rqchart template rqdb --chart missing
    ! error: cannot read missing: No such file or directory
    exit 2
    $ rqchart template rqdb --chart text
    ! error: text is not a chart: it is not a gzipped tar archive: invalid gzip header
    exit 2
    $ rqchart template rqdb --chart empty
    ! error: empty is not a chart: it is not a gzipped tar archive: unexpected end of file
    exit 2
    $ rqchart template rqdb --chart cut.tgz
    ! error: cut.tgz is not a chart: it is not a gzipped tar archive: incomplete deflate stream
    exit 2
    $ rqchart template rqdb --chart folder
    ! error: folder is not a chart: Chart.yaml: the file is missing
    exit 2
    $ rqchart package --chart folder
    ! error: folder is not a chart: Chart.yaml: the file is missing
    exit 2
    $ rqchart package -d text
    ! error: cannot write into text: it is not a folder
    exit 2
    ");
}

#[test]
fn a_package_can_have_other_versions() {
    let workdir = Workdir::new();
    let package = "rqchart package --version 2.0.0-rc.1 --app-version 10.3.0";
    assert_eq!(workdir.run(package).success(), "./rqlite-2.0.0-rc.1.tgz\n");
    let render = "rqchart template --chart rqlite-2.0.0-rc.1.tgz -s statefulset.yaml";
    let set = workdir.run(&format!("{render} | grep -o 'rqlite/rqlite:[0-9.]*\\|chart: .*' | sort -u"));
    assert_eq!(set.success(), "chart: rqlite-2.0.0-rc.1\nrqlite/rqlite:10.3.0\n");
    workdir.run("rqchart create chart && sed -i 's/^version: .*/version: 1.0.0 # ours/' chart/Chart.yaml").success();
    workdir.run("rqchart package --chart chart --version 1.1.0 && tar -xzf rqlite-1.1.0.tgz").success();
    assert!(workdir.read("rqlite/Chart.yaml").contains("version: \"1.1.0\" # ours\n"));
    assert!(workdir.run("rqchart package --version ../1").failure(2).contains("the version \"../1\" is invalid"));
    assert!(workdir.run("rqchart package -V").success().starts_with("rqchart"));
}

#[test]
fn create_says_what_it_wrote_and_prints_a_command_that_works() {
    let workdir = Workdir::new();
    let run = workdir.run("rqchart create 'my shop' --extend");
    assert_snapshot!(run.success(), @r"
    Wrote a chart that extends the built-in one to 'my shop':
      Chart.yaml
      custom.schema.json
      templates/_shared.tera
      templates/app-config.yaml.tera
      values.yaml
    To render it: rqchart template rqdb --chart 'my shop'
    ");
    assert!(workdir.run(run.stdout().rsplit(": ").next().unwrap()).success().contains("GREETING"));
}
