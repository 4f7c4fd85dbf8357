//! Copies of the released charts: people keep them, so they must still render.
//!
//! Each archive in `released_charts/` has the chart of one released commit, without its documentation, and that commit's values
//! for most branches of the templates. This command makes one:
//!
//! ```sh
//! git archive --format=tgz -o crates/cli/tests/cli/released_charts/$COMMIT.tgz $COMMIT \
//!     chart ':!chart/README.md' ':!chart/values.schema.json' tests/golden/everything_is_set/values.yaml
//! ```

use crate::workdir::Workdir;

const RELEASES: [(&str, &[u8]); 3] = [
    ("1b64549", include_bytes!("released_charts/1b64549.tgz")),
    ("06189c1", include_bytes!("released_charts/06189c1.tgz")),
    ("c343ead", include_bytes!("released_charts/c343ead.tgz")),
];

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
        assert_eq!(examples.len(), 11, "{commit}");
        let examples = examples.into_keys().map(|name| format!("chart/examples/{name}"));
        for values in examples.chain(["tests/golden/everything_is_set/values.yaml".to_owned()]) {
            let run = workdir.run(&format!("rqchart template rqdb --chart chart -f {values}"));
            assert!(run.code == 0 && run.stdout().contains("\nkind: StatefulSet\n"), "{commit}: {run}");
        }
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
    for (commit, archive) in RELEASES {
        let workdir = unpack(archive);
        for setting in [
            "paused=true".to_owned(),
            "initSql.text=VACUUM".to_owned(),
            "tls.node.issuer.name=a,tls.node.issuer.group=example.com".to_owned(),
            format!("{scheduled}.remote.type=b2,backup.scheduled.remote.path=a"),
            format!("{scheduled}.s3.bucket=abc,backup.scheduled.encryption.secretName=a"),
        ] {
            let run = workdir.run(&format!("rqchart template rqdb --chart chart --set {setting}"));
            assert!(run.code == 1 && run.to_string().contains("from a new copy of the chart"), "{commit}: {run}");
        }
    }
}
