//! Releases that upload their backups to the same place: what `lint` and `plan` say.

use crate::workdir::Workdir;

const UPLOAD: &str = "backup: { automatic: { s3: { bucket: shop, path: db.gz } } }\n";
const NIGHTLY: &str = "backup: { scheduled: { schedule: '@daily', s3: { bucket: shop } } }\n";

/// Returns the lines of a command's findings about shared backups.
fn clashes(workdir: &Workdir, line: &str) -> Vec<String> {
    let output = workdir.run(line).to_string();
    output.lines().filter(|line| line.contains("warning[name-clash]")).map(str::to_owned).collect()
}

#[test]
fn lint_finds_two_files_with_one_destination() {
    let gcs = "backup: { automatic: { gcs: { bucket: shop, name: db.gz, credentialsSecret: { name: key } } } }\n";
    for (values, other, flags, count) in [
        (UPLOAD, UPLOAD, "", 1),
        (gcs, gcs, "", 1),
        (UPLOAD, gcs, "", 0),
        (UPLOAD, &*UPLOAD.replace("db.gz", "other.gz"), "", 0),
        (UPLOAD, UPLOAD, "--set backup.automatic.timestamp=true", 0),
        // The names of scheduled copies contain that of the release.
        (NIGHTLY, NIGHTLY, "", 0),
        (NIGHTLY, NIGHTLY, "--set fullnameOverride=db", 1),
    ] {
        let workdir = Workdir::new();
        for (name, values) in [("a", values), ("b", other)] {
            workdir.write(&format!("fleet/{name}.yaml"), values);
            workdir.run(&format!("rqchart template {name} -f fleet/{name}.yaml {flags} > {name}.out.yaml")).success();
        }
        for line in [
            format!("rqchart lint fleet/a.yaml fleet/b.yaml {flags}"),
            format!("rqchart lint --fleet fleet {flags}"),
            "rqchart lint a.out.yaml b.out.yaml".to_owned(),
        ] {
            let found = clashes(&workdir, &line);
            assert_eq!(found.len(), count, "{line}: {values}{other}{found:?}");
            // The finding is in the second file, and names the first.
            assert!(
                found.iter().all(|it| it.contains("yaml:")
                    && it.ends_with(["a.yaml", "a.out.yaml"][usize::from(line.contains("out"))]))
            );
        }
    }
}

#[test]
fn lint_finds_objects_of_kind_rqlite_cluster_with_one_destination() {
    let workdir = Workdir::new();
    let cluster = |name: &str| {
        format!(
            "---\napiVersion: rqchart.github.io/v1\nkind: RqliteCluster\nmetadata: {{ name: {name} }}\nspec:\n  {UPLOAD}"
        )
    };
    workdir.write("both.yaml", cluster("a") + &cluster("b"));
    assert_eq!(clashes(&workdir, "rqchart lint both.yaml").len(), 1);
}

#[test]
fn plan_stops_a_cluster_that_would_overwrite_the_backup_of_another_one() {
    let workdir = Workdir::with_values(UPLOAD);
    workdir.run("rqchart template a -f values.yaml > a.yaml && rqchart template b -f values.yaml > b.yaml").success();
    workdir.run("cat a.yaml b.yaml > both.yaml").success();
    for (arguments, overwrites) in [
        ("values.yaml values.yaml --set fullnameOverride=other", true),
        ("values.yaml values.yaml --set fullnameOverride=other,backup.automatic.s3.path=other.gz", false),
        ("values.yaml values.yaml --set revision=two", false),
        ("a.yaml both.yaml", true),
        ("both.yaml a.yaml", false),
    ] {
        let plan = workdir.run(&format!("rqchart plan {arguments}")).to_string();
        assert_eq!(plan.contains("backup-overwritten"), overwrites, "{plan}");
        assert_eq!(plan.contains("Don't go on: set another path"), overwrites, "{plan}");
    }
}

#[test]
fn plan_reads_the_destination_of_another_chart_from_its_secret() {
    let set = "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: { name: old }\nspec:\n  template:\n    spec:\n      \
               containers: [{ name: rqlite, args: [-auto-backup=/config/backup.json] }]\n      \
               volumes: [{ name: config, secret: { secretName: old } }]\n";
    let secret = r#"---
apiVersion: v1
kind: Secret
metadata: { name: old }
stringData: { backup.json: '{"type": "s3", "sub": {"bucket": "shop", "path": "db.gz", "endpoint": null}}' }
"#;
    let workdir = Workdir::with_values(UPLOAD);
    for (old, expected) in
        [(format!("{set}{secret}"), "backup-overwritten"), (set.to_owned(), "has another path than the old")]
    {
        workdir.write("old.yaml", old);
        let plan = workdir.run("rqchart plan old.yaml values.yaml -r new").to_string();
        assert!(plan.contains(expected), "{plan}");
    }
}
