//! What users of Helm write about a chart, and what it means here.

use super::with_charts;
use crate::workdir::Workdir;

#[test]
fn each_habit_gets_a_warning_and_keeps_its_meaning() {
    let workdir = Workdir::new();
    workdir.write(
        "shop/Chart.yaml",
        "name: shop\nversion: 1.0.0\nextends: rqlite\nkubeVersion: '>=1.99.0-0'\ndeprecated: true\n",
    );
    workdir.write("shop/values.yaml", "replicas: 5\n");
    workdir.write("helm/Chart.yaml", "name: helm\nversion: 1.0.0\n");
    workdir.write("plain/Chart.yaml", "name: plain\nversion: 1.0.0\nextends: rqlite\ndeprecated: false\n");
    insta::assert_snapshot!(workdir.session(&[
        "rqchart lint --chart shop",
        "rqchart template --chart shop --strict > /dev/null",
        "rqchart lint shop --strict",
        "rqchart lint shop --chart plain --strict",
        "rqchart lint helm --set replicas=5 --strict",
        "rqchart package --chart plain --app-version 10.2.6",
        "rqchart template --chart plain-1.0.0.tgz | grep -m1 image:",
        "rqchart explain replicas --chart shop | grep ^default",
    ]));
}

#[test]
fn a_part_of_a_fleet_names_the_shared_files_above_it() {
    let workdir = with_charts();
    workdir.write("db/values.yaml", "storage: {size: 77Gi}");
    workdir.write("db/eu/values.yml", "replicas: 5");
    workdir.write("db/eu/prod/shop.yaml", "{}");
    let warning = |line: &str| workdir.run(line).to_string();
    let outer = warning("rqchart lint --fleet db/eu/prod --strict");
    assert!(
        outer.contains("aren't read: db/values.yaml, db/eu/values.yml. If it is a part of a fleet, write --fleet db."),
        "{outer}"
    );
    assert!(!outer.contains("exit"), "{outer}");
    assert!(warning("git init -q; cd db/eu; rqchart lint --fleet .").contains("aren't read: ../values.yaml."));
    workdir.run("rqchart lint --fleet db/eu -f db/values.yaml && rqchart lint --fleet db").success();
}
