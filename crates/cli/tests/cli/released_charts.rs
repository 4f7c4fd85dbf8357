//! Copies of the released charts: people keep them, so they must still render.
//!
//! Each archive in `crates/cli/released_charts/` has the chart of one released commit, without its documentation, and that commit's values
//! for most branches of the templates. A commit with the same chart as the one before has no archive. This command makes one:
//!
//! ```sh
//! git archive --format=tgz -o crates/cli/released_charts/$COMMIT.tgz $COMMIT \
//!     chart ':!chart/README.md' ':!chart/values.schema.json' tests/fixtures/golden/everything_is_set/values.yaml
//! ```

use std::collections::BTreeSet;

use rqchart::Chart;
use rqchart::internal::chart;
use rqchart::internal::chart::embedded_file;
use rqchart_core::internal::topology::checksum;
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::sample::sample;
use crate::workdir::Workdir;

const RELEASES: [(&str, &[u8]); 10] = [
    ("1b64549", include_bytes!("../../released_charts/1b64549.tgz")),
    ("06189c1", include_bytes!("../../released_charts/06189c1.tgz")),
    ("c343ead", include_bytes!("../../released_charts/c343ead.tgz")),
    ("2432175", include_bytes!("../../released_charts/2432175.tgz")),
    ("1810a04", include_bytes!("../../released_charts/1810a04.tgz")),
    ("f7bfeea", include_bytes!("../../released_charts/f7bfeea.tgz")),
    ("dab6869", include_bytes!("../../released_charts/dab6869.tgz")),
    ("e726374", include_bytes!("../../released_charts/e726374.tgz")),
    ("3d7f754", include_bytes!("../../released_charts/3d7f754.tgz")),
    ("c5669ca", include_bytes!("../../released_charts/c5669ca.tgz")),
];

/// Returns the path of the values for most branches. Older archives have them in `tests/golden`.
fn most_values(workdir: &Workdir) -> String {
    let path =
        workdir.files("tests").into_keys().find(|path| path.ends_with("values.yaml")).expect("the archive has it");
    format!("tests/{path}")
}

fn is_since_2432175(commit: &str) -> bool {
    !["1b64549", "06189c1", "c343ead"].contains(&commit)
}

fn unpack(archive: &[u8]) -> Workdir {
    let workdir = Workdir::new();
    workdir.write("release.tgz", archive);
    assert_eq!(workdir.run("tar -xzf release.tgz").code, 0);
    workdir
}

#[test]
fn released_charts_render_all_their_examples() {
    for (commit, archive) in RELEASES {
        let workdir = unpack(archive);
        let examples = workdir.files("chart/examples");
        let count = match commit {
            "c5669ca" => 15,
            _ if is_since_2432175(commit) => 14,
            _ => 11,
        };
        assert_eq!(examples.len(), count, "{commit}");
        let examples = examples.into_keys().map(|name| format!("chart/examples/{name}"));
        for values in sample(examples.chain([most_values(&workdir)])) {
            let run = render_accepting(&workdir, &format!("--chart chart -f {values}"));
            assert!(run.contains("\nkind: StatefulSet\n"), "{commit}: {run}");
        }
    }
}

/// Renders with the lines that the errors name, and returns the manifests. The changelog must have each of these lines.
fn render_accepting(workdir: &Workdir, flags: &str) -> String {
    let mut command = format!("rqchart template rqdb {flags}");
    let first = workdir.run(&command);
    if first.code == 0 {
        return first.stdout().to_owned();
    }
    let errors = first.to_string();
    for (index, rest) in errors.split("add this to the values: ").skip(1).enumerate() {
        let line = rest.lines().next().unwrap_or_default();
        assert!(include_str!("../../../../CHANGELOG.md").contains(&format!("`{line}`")), "{line}");
        workdir.write(&format!("accept-{index}.yaml"), line);
        command.push_str(&format!(" -f accept-{index}.yaml"));
    }
    let run = workdir.run(&command);
    assert_eq!(run.code, 0, "{run}");
    run.stdout().to_owned()
}

#[test]
fn values_that_a_release_has_accepted_render_with_the_lines_that_their_errors_name() {
    let workdir = Workdir::new();
    let scheduled = "schedule: '@daily', remote: {type: sftp, path: a, options: {host: a}}";
    let upload = "automatic: {s3: {bucket: copies, path: a}}";
    for values in [
        "services: {client: {externalIPs: [192.0.2.1]}}".to_owned(),
        "{auth: {anonymous: [query], probePassword: p, memberPassword: m}, ingress: {hosts: [{host: a.example.com}]}}"
            .to_owned(),
        "{auth: {existingSecret: a}, metrics: {exporter: {enabled: true}}, networkPolicy: {enabled: false}}".to_owned(),
        format!("backup: {{{upload}, scheduled: {{{scheduled}, encryption: {{secretName: a}}}}}}"),
    ] {
        workdir.write("values.yaml", &values);
        assert_eq!(workdir.run("rqchart template rqdb -f values.yaml").code, 1, "{values}");
        render_accepting(&workdir, "-f values.yaml");
    }
}

#[test]
fn released_charts_give_the_backup_job_its_resources() {
    let values = "--set backup.scheduled.schedule=@daily,backup.scheduled.resources.limits.memory=777Mi";
    for (commit, archive) in RELEASES {
        let run = unpack(archive).run(&format!("rqchart template rqdb --chart chart {values} -s cronjob-backup.yaml"));
        assert!(run.code == 0 && run.stdout().contains("memory: \"777Mi\""), "{commit}: {run}");
    }
}

#[test]
fn a_chart_that_cannot_upload_backups_gets_a_warning() {
    for (commit, archive) in RELEASES {
        let workdir = unpack(archive);
        workdir.write("s3.yaml", "backup: {scheduled: {schedule: '@daily', s3: {bucket: backups, region: eu-west-1}}}");
        let run = workdir.run("rqchart template rqdb --chart chart -f s3.yaml");
        assert_eq!(run.code, 0, "{commit}: {run}");
        assert_eq!(run.to_string().contains("no backup reaches the bucket"), commit == "1b64549", "{commit}: {run}");
    }
}

#[test]
fn released_charts_refuse_the_settings_that_they_would_ignore() {
    let scheduled = "backup.scheduled.schedule=@daily,backup.scheduled";
    for (commit, archive) in sample(RELEASES) {
        let workdir = unpack(archive);
        for setting in [
            "paused=true".to_owned(),
            "initSql.text=VACUUM".to_owned(),
            "tls.node.issuer.name=a,tls.node.issuer.group=example.com".to_owned(),
            format!("{scheduled}.remote.type=b2,backup.scheduled.remote.path=a"),
            format!("{scheduled}.s3.bucket=abc,backup.scheduled.encryption.secretName=a"),
        ] {
            let run = workdir.run(&format!("rqchart template rqdb --chart chart --set {setting}"));
            let is_refused = run.code == 1 && run.to_string().contains("from a new copy of the chart");
            assert!(if is_since_2432175(commit) { run.code == 0 } else { is_refused }, "{commit}: {run}");
        }
    }
}

#[test]
fn outdated_scripts_get_a_warning_whose_recipe_ends_it() {
    for (commit, archive) in sample(RELEASES) {
        let workdir = unpack(archive);
        let lint = workdir.run("rqchart lint --strict --chart chart");
        if embedded_file("scripts/start.sh") == Some(&workdir.read("chart/scripts/start.sh")) {
            assert_eq!((commit, lint.code), (RELEASES[RELEASES.len() - 1].0, 0), "{lint}");
            continue;
        }
        let has_warning = ["start.sh", "rule: outdated-scripts"].map(|text| lint.to_string().contains(text));
        assert_eq!((lint.code, has_warning), (1, [true; 2]), "{commit}: {lint}");
        workdir.run("rqchart template --strict --chart chart").success();
        let create = workdir.run("rqchart create new --extend --from chart");
        assert!(create.success().contains(commit) && !create.success().contains("edited"), "{create}");
        assert_eq!(workdir.listing("new"), "Chart.yaml\n");
        workdir.run("rqchart lint --strict --chart new").success();
        assert_eq!(workdir.run("rqchart template --chart new").success(), workdir.run("rqchart template").success());
        let plan = |sides: &str| workdir.run(&format!("rqchart plan {sides}")).to_string();
        let (forward, back) = (plan("chart new"), plan("new chart"));
        assert!(!forward.contains("outdated-scripts") && !forward.contains("older-scripts"), "{commit}: {forward}");
        let has_warning = ["outdated-scripts", "needs steps [older-scripts]"].map(|text| back.contains(text));
        assert_eq!(has_warning, [true; 2], "{commit}: {back}");
    }
}

#[test]
fn the_edits_of_an_old_copy_are_listed_and_carried_over() {
    let workdir = unpack(RELEASES[1].1);
    workdir.write(
        "chart/templates/mine.tera",
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: mine, namespace: default}\n",
    );
    let edits = "rm chart/templates/networkpolicy.yaml.tera
        sed -i 's/^name: .*/name: orders/' chart/Chart.yaml
        sed -i 's/^replicas: 3/replicas: 5/; s/^  size: .*/  size: 20Gi/' chart/values.yaml
        sed -i 's/^kind: StatefulSet/& # mine/' chart/templates/statefulset.yaml.tera
        sed -i 's/$/ # mine/' chart/scripts/start.sh";
    workdir.run(edits).success();
    let run = workdir.run("rqchart create new --extend --from chart");
    let text = run.to_string();
    for expected in [
        "the chart of commit 06189c1",
        "added    templates/mine.tera",
        "removed  templates/networkpolicy.yaml.tera",
        "edited   templates/statefulset.yaml.tera: your edit is merged",
        "edited   values.yaml: replicas, storage.size\n",
        "default  backup.scheduled.resources.limits.ephemeral-storage was",
        "conflict scripts/start.sh",
        "exit 1",
    ] {
        assert!(text.contains(expected), "{expected}: {text}");
    }
    let built_in = embedded_file("templates/statefulset.yaml.tera").unwrap();
    assert_eq!(
        workdir.read("new/templates/statefulset.yaml.tera"),
        built_in.replace("\nkind: StatefulSet", "\nkind: StatefulSet # mine")
    );
    assert_eq!(workdir.listing("new/scripts"), "start.sh.diff\n");
    let plan = workdir.run("rqchart plan chart new").to_string();
    assert!(
        plan.contains("[scripts-change]") && !plan.contains("selector") && !plan.contains("- ConfigMap/mine"),
        "{plan}"
    );
}

#[test]
fn a_converted_copy_has_the_same_values() {
    for (name, text) in sample(chart::examples()) {
        let workdir = Workdir::new();
        workdir.run("rqchart create copy").success();
        let defaults = workdir.read("copy/values.yaml");
        let layers = [defaults.as_str(), text].map(|text| rqchart::values::Layer::File { name, text: text.as_bytes() });
        workdir.write("copy/values.yaml", rqchart::internal::yaml_document(rqchart::values::merge(&layers).values()));
        workdir.run("rqchart create new --extend --from copy").success();
        let [old, new] = ["copy", "new"].map(|chart| workdir.run(&format!("rqchart template --chart {chart}")));
        assert!(old.code == 0 && old.stdout == new.stdout, "{name}: {new}");
    }
}

/// Released programs have packed these from `examples/shop-chart`. Never change them. The later ones have a hook, a file, an included
/// template and a checksum.
#[test]
fn released_packages_open_and_render() {
    let packages: [(&[u8], &[&str]); 5] = [
        (include_bytes!("released_charts/shop-1.0.0.tgz"), &[]),
        (include_bytes!("released_charts/shop-with-hooks.tgz"), &["Job"]),
        (include_bytes!("released_charts/shop-3d69d9f.tgz"), &["Job"]),
        (include_bytes!("released_charts/shop-70acdab.tgz"), &["Job"]),
        (include_bytes!("released_charts/shop-3d7f754.tgz"), &["Job"]),
    ];
    for (archive, hooks) in packages {
        let workdir = Workdir::new();
        workdir.write("shop.tgz", archive);
        workdir.run("tar -xzf shop.tgz").success();
        workdir.write("clusters/rqdb.yaml", "chart: ../shop.tgz");
        for chart in ["--chart shop.tgz", "--chart shop", "-f clusters/rqdb.yaml"] {
            let run = workdir.run(&format!("rqchart template rqdb {chart}"));
            for kind in ["StatefulSet", "Deployment"].iter().chain(hooks) {
                assert!(run.code == 0 && run.stdout().contains(&format!("\nkind: {kind}\n")), "{kind}: {run}");
            }
        }
    }
}

/// The default version of rqlite in all released charts.
const RELEASED_RQLITE: &str = "10.2.7";

fn with_released_rqlite(manifests: &str) -> String {
    manifests.replace(&Chart::embedded().info().app_version, RELEASED_RQLITE)
}

/// The other tests of this file ignore a new default version, although it restarts the pods.
#[test]
fn the_manual_tells_of_a_new_default_version() {
    let version = Chart::embedded().info().app_version.clone();
    let is_told = include_str!("../../../../CHANGELOG.md").contains(&version);
    assert!(version == RELEASED_RQLITE || is_told, "say in CHANGELOG.md that rqlite {version} restarts the pods");
}

/// The fields that restart database pods, or that Kubernetes refuses to change.
const FIXED_FIELDS: [(&str, &[&str]); 5] = [
    ("StatefulSet", &["template", "selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates"]),
    ("Deployment", &["selector"]),
    ("Service", &["clusterIP"]),
    ("PersistentVolumeClaim", &["accessModes", "storageClassName", "volumeMode", "selector"]),
    ("PersistentVolume", &["local", "hostPath", "nodeAffinity", "volumeMode"]),
];

/// Settings of 2432175 that its values files don't have.
const MORE_VALUES: [&str; 4] = [
    "--set paused=true,readers.replicas=1",
    "--set initSql.text=VACUUM,backup.automatic.s3.bucket=abc,backup.automatic.s3.path=a",
    "--set initSql.secretName=schema,formation=parallel",
    "--set initSql.configMapName=schema,initSql.key=a,storage.ephemeral=true",
];

/// Takes back the changes of the rqlite container for which CHANGELOG.md announces one restart.
fn undo_announced_changes(container: &mut Value, manifests: &str) {
    // The only released values that set the interval themselves also set this one.
    let has_own_interval = manifests.contains("-auto-vacuum-int");
    let fields = container.as_object_mut().expect("it is a container");
    for list in ["args", "env"] {
        let entries = fields[list].as_array_mut().expect("the chart has an entry in both");
        entries
            .retain(|it| it["name"] != "RQCHART_THREAD_STACKS" && (has_own_interval || it != "-auto-optimize-int=0s"));
        if entries.is_empty() {
            fields.remove(list);
        }
    }
    for (name, probe) in fields.iter_mut().filter(|(name, _)| name.ends_with("Probe")) {
        let Some(command) = probe.pointer_mut("/exec/command").and_then(Value::as_array_mut) else { continue };
        if command.pop_if(|word| word == "caught-up").is_some() {
            *probe = json!({
                "httpGet": { "path": "/readyz?noleader", "port": "http" }, "periodSeconds": 1, "timeoutSeconds": 5,
                "failureThreshold": probe["failureThreshold"],
            });
        } else if command.pop_if(|word| word == "linger").is_some() && name == "livenessProbe" {
            probe["timeoutSeconds"] = json!(probe["timeoutSeconds"].as_u64().expect("it has one") - 120);
        }
    }
}

/// Returns a checksum of the [`FIXED_FIELDS`] that some values render with the built-in chart.
fn fixed_fields(workdir: &Workdir, flags: &str) -> String {
    let manifests = render_accepting(workdir, flags);
    let mut fields = BTreeSet::new();
    for document in serde_yaml::Deserializer::from_str(&with_released_rqlite(&manifests)) {
        let mut object = Value::deserialize(document).expect("manifests are YAML");
        if object["kind"] == "StatefulSet" {
            undo_announced_changes(&mut object["spec"]["template"]["spec"]["containers"][0], &manifests);
        }
        object.sort_all_objects();
        for (kind, keys) in FIXED_FIELDS.iter().filter(|(kind, _)| object["kind"] == *kind) {
            let name = &object["metadata"]["name"];
            fields.extend(keys.iter().map(|key| format!("{kind} {name} {key} {}", object["spec"][key])));
        }
    }
    checksum(fields.iter().map(String::as_str))
}

/// Released programs have made `fixed_fields.txt`. Never change a line: the golden cases show which field has changed.
#[test]
fn released_values_render_the_same_database_pods_and_immutable_fields() {
    let (mut known, mut lines) = (BTreeSet::new(), Vec::new());
    for (commit, archive) in RELEASES {
        let workdir = unpack(archive);
        let examples = workdir.files("chart/examples").into_keys().map(|name| format!("chart/examples/{name}"));
        for file in examples.chain([most_values(&workdir)]) {
            if known.insert(workdir.read(&file)) {
                lines.push(format!("{} {commit} {file}", fixed_fields(&workdir, &format!("-f {file}"))));
            }
        }
    }
    lines.extend(MORE_VALUES.map(|flags| format!("{} {flags}", fixed_fields(&Workdir::new(), flags))));
    let expected: Vec<_> = include_str!("released_charts/fixed_fields.txt").lines().collect();
    let changed: Vec<_> = lines.iter().map(String::as_str).filter(|line| !expected.contains(line)).collect();
    assert!(changed.is_empty() && lines.len() == expected.len(), "these differ:\n{}", changed.join("\n"));
}
