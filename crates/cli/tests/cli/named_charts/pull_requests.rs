//! Each side of a review has its own charts, and no pull request leads out of its repository.

use super::write_chart;
use crate::workdir::Workdir;

/// Commits `repo` after `setup`, and stages `change`. The chart `outside` is beside the repository.
fn repository(setup: &str, change: &str) -> Workdir {
    let workdir = Workdir::new();
    write_chart(&workdir, "repo/charts/shop", "shop", "1.0.0");
    write_chart(&workdir, "outside", "shop", "9.0.0");
    workdir.write("repo/db/prod/shop.yaml", "chart: ../../charts/shop\n");
    workdir.write("repo/db/prod/wiki.yaml", "{}\n");
    let commit = "git add -A; git -c user.name=a -c user.email=a@example.com commit -q -m a";
    let run = workdir.run(&format!("set -e; cd repo; git init -q; ({setup}); {commit}; ({change}); git add -A"));
    assert_eq!(run.code, 0, "{run}");
    workdir
}

const ONE_VOTER: &str = "echo 'replicas: 1' > charts/shop/values.yaml";

/// Checks a review of patterns, of the fleet, and from another folder.
#[track_caller]
fn check(workdir: &Workdir, flags: &str, code: i32, texts: &[&str]) {
    for arguments in ["cd repo; rqchart review HEAD 'db/prod/*.yaml'", "cd repo/db; rqchart review HEAD --fleet ."] {
        let run = workdir.run(&format!("{arguments} {flags}"));
        assert!(run.code == code && texts.iter().all(|text| run.to_string().contains(text)), "{run}");
    }
}

#[test]
fn an_edit_of_a_chart_reaches_its_releases() {
    let texts = ["Chart: `shop 1.0.0, with the same version but other content`", "Unchanged releases: 1 of 2"];
    check(&repository("true", ONE_VOTER), "", 4, &texts);
    check(&repository("mv charts real; ln -s real charts", ONE_VOTER), "", 4, &texts);
    check(&repository("echo \"chart: $PWD/charts/shop\" > db/prod/shop.yaml", ONE_VOTER), "", 4, &texts);
    let workdir = repository("true", ONE_VOTER);
    check(
        &workdir,
        &format!("--set chart={}", workdir.path("repo/charts/shop").display()),
        4,
        &["Unchanged releases: 0 of 2"],
    );
}

#[test]
fn each_side_reads_the_package_that_it_names() {
    let pack = |version| {
        format!(
            "rqchart package --chart charts/shop --version {version}; echo 'chart: ../../shop-{version}.tgz' > db/prod/shop.yaml"
        )
    };
    let workdir = repository(&pack("1.0.0"), &format!("rm *.tgz; {ONE_VOTER}; {}", pack("1.1.0")));
    check(&workdir, "", 4, &["(scale-in-loses-quorum", "Chart: `shop 1.0.0 → shop 1.1.0`"]);
    let workdir = repository("true", "echo '{}' > db/prod/shop.yaml");
    check(&workdir, "--fail-on never", 0, &["Chart: `shop 1.0.0 → the built-in chart`"]);
}

#[test]
fn the_old_side_never_takes_the_new_chart_in_silence() {
    check(&repository("echo charts > .gitignore", ONE_VOTER), "", 0, &["charts/shop` isn't in git"]);
    let added = repository("mv charts ..", "mv ../charts .");
    check(&added, "", 1, &["the old side has errors", "the old commit has no chart at this path"]);
}

#[test]
fn no_path_or_link_leaves_the_repository() {
    for change in [
        "echo 'chart: ../../../outside' > db/prod/shop.yaml",
        "echo \"chart: $PWD/../outside\" > db/prod/shop.yaml",
        "rm -r charts/shop; ln -s ../../outside charts/shop",
        "echo 'hidden: hunter22' > ../secret; ln -sf ../../../secret db/prod/shop.yaml",
    ] {
        let workdir = repository("true", change);
        check(&workdir, "", 1, &["leads out of the repository"]);
        let run = workdir.run("cd repo; RQCHART_ROOT=$PWD rqchart lint db/prod/*.yaml");
        let output = run.to_string();
        assert!(
            run.code != 0 && output.contains("leads out of the repository") && !output.contains("hunter22"),
            "{run}"
        );
    }
    // The owner of a job may name anything, and link to anything.
    let workdir = repository("echo '{}' > ../shared.yaml", "true");
    workdir.run("cd repo; ln -s ../shared.yaml own.yaml").success();
    assert_eq!(workdir.run("cd repo; rqchart review HEAD --fleet db -f own.yaml --chart ../outside").code, 0);
}
