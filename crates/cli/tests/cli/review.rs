//! `rqchart review`: all releases of a commit, compared with those of the work tree.

mod generated;
mod links;
mod pruning;

use crate::workdir::Workdir;

const COMMIT: &str = "git add -A && git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m a";

/// Runs commands that must succeed.
#[track_caller]
fn shell(workdir: &Workdir, commands: &str) {
    let run = workdir.run(&format!("set -e; {commands}"));
    assert_eq!(run.code, 0, "{run}");
}

/// Returns a repository with two releases, shared values, and what `setup` adds. `change` is staged on top of its commit.
fn repository(setup: &str, change: &str) -> Workdir {
    let workdir = Workdir::new();
    workdir.write("clusters/shop.yaml", "replicas: 5\n");
    workdir.write("clusters/blog.yaml", "{}\n");
    workdir.write("base.yaml", "labels: {team: a}\n");
    shell(&workdir, &format!("git init -q; ({setup}); {COMMIT}; ({change}); git add -A"));
    workdir
}

/// Returns the lines that a review begins with, without the reasons.
fn verdicts(review: &str) -> Vec<String> {
    let lines = review.lines().map_while(|line| line.strip_prefix("- "));
    lines.map(|line| line.split(" (").next().unwrap_or(line).replace(['*', '`'], "")).collect()
}

/// Checks the exit code and the first lines of a review, and returns all of it.
#[track_caller]
fn check(workdir: &Workdir, arguments: &str, code: i32, expected: &[&str]) -> String {
    let run = workdir.run(&format!("rqchart review HEAD {arguments}"));
    assert_eq!(run.code, code, "{run}");
    assert_eq!(verdicts(run.stdout()), expected, "{run}");
    run.stdout().to_owned()
}

const FILES: &str = "'clusters/*.yaml'";
const SCALE_IN: &str = "echo 'replicas: 1' > clusters/shop.yaml";
const EDIT_CHART: &str = "sed -i 's/^formation: .*/formation: parallel/' chart/values.yaml";
const BOTH_NEED_STEPS: [&str; 2] = ["needs steps: clusters/blog.yaml", "needs steps: clusters/shop.yaml"];

#[test]
fn a_removed_release_is_dangerous_and_comes_first() {
    for setup in ["true", "echo 'paused: true' > clusters/shop.yaml", "echo 'clusters export-ignore' > .gitattributes"]
    {
        let workdir = repository(setup, "rm clusters/shop.yaml; echo 'labels: {team: b}' > base.yaml");
        let expected = ["dangerous: clusters/shop.yaml is removed", "safe: clusters/blog.yaml"];
        let review = check(&workdir, &format!("{FILES} --shared-values base.yaml"), 4, &expected);
        assert!(review.contains("Both sides are rendered by rqchart"), "{review}");
    }
}

#[test]
fn each_side_has_its_own_chart() {
    let workdir = repository("rqchart create chart", EDIT_CHART);
    for chart in ["chart", "./chart/", "\"$PWD/chart\""] {
        check(&workdir, &format!("{FILES} --chart {chart}"), 3, &BOTH_NEED_STEPS);
    }
    let moved = repository(&format!("rqchart create chart; {EDIT_CHART}"), "mv chart moved");
    check(&moved, &format!("{FILES} --chart moved"), 0, &[]);
    let added = repository("true", &format!("rqchart create chart; {EDIT_CHART}"));
    assert!(check(&added, &format!("{FILES} --chart chart"), 3, &BOTH_NEED_STEPS).contains("the built-in chart"));
    let ignored = repository("echo chart > .gitignore", &format!("rqchart create chart; {EDIT_CHART}"));
    assert!(check(&ignored, &format!("{FILES} --chart chart"), 0, &[]).contains("`chart` isn't in git"));
}

#[test]
fn a_chart_in_a_submodule_needs_its_old_commit() {
    let setup = format!("rqchart create chart; cd chart; git init -q; {COMMIT}");
    let workdir = repository(&setup, &format!("{EDIT_CHART}; cd chart; {COMMIT}"));
    check(&workdir, &format!("{FILES} --chart chart"), 3, &BOTH_NEED_STEPS);
    shell(&workdir, &format!("cd chart; rm -rf .git; git init -q; {COMMIT}"));
    let run = workdir.run(&format!("rqchart review HEAD {FILES} --chart chart"));
    assert!(run.failure(2).contains("lacks the old commit of the submodule chart"), "{run}");
}

#[test]
fn a_renamed_file_is_the_same_release() {
    let workdir = repository("true", &format!("{SCALE_IN}; mv clusters/shop.yaml clusters/shop.prod.yaml"));
    let expected = ["dangerous: clusters/shop.prod.yaml, renamed from clusters/shop.yaml"];
    assert!(check(&workdir, FILES, 4, &expected).contains("scale-in-loses-quorum"));
    let workdir = repository("mv clusters staging; rm staging/blog.yaml", "mv staging prod");
    check(&workdir, "'*/*.yaml'", 4, &["dangerous: staging/shop.yaml is removed", "safe: prod/shop.yaml is new"]);
}

#[test]
fn shared_values_can_come_go_and_move() {
    let large = "echo 'storage: {size: 20Gi}' > clusters/shared.yaml";
    let added = repository("true", large);
    let review = check(&added, &format!("{FILES} --shared-values clusters/shared.yaml"), 3, &BOTH_NEED_STEPS);
    assert!(review.contains("`clusters/shared.yaml` is new, so the old side is rendered without it"), "{review}");
    let activated = repository(&format!("{large}; mv clusters/shared.yaml draft"), "mv draft large.yaml");
    check(&activated, &format!("{FILES} --shared-values '*.yaml'"), 3, &BOTH_NEED_STEPS);
    let removed = repository(large, "rm clusters/shared.yaml");
    check(&removed, &format!("{FILES} --shared-values clusters/shared.yaml"), 3, &BOTH_NEED_STEPS);
    let moved = repository("true", "mv base.yaml common.yaml");
    for flag in ["--shared-values common.yaml", "--shared-values '*.yaml'", "-f common.yaml"] {
        check(&moved, &format!("{FILES} {flag}"), 0, &[]);
    }
}

#[test]
fn value_flags_apply_to_both_sides() {
    let workdir = repository("echo 'replicas: 3' > top.yaml; printf a > text", &format!("{SCALE_IN}; printf b > text"));
    check(&workdir, &format!("{FILES} -f top.yaml --set storage.size=20Gi"), 0, &[]);
    let expected = ["safe: clusters/blog.yaml", "safe: clusters/shop.yaml"];
    check(&workdir, &format!("{FILES} -f top.yaml --set-file podAnnotations.a=text"), 0, &expected);
}

#[test]
fn paths_can_have_any_form() {
    let workdir = repository("touch clusters/.hidden.yaml", SCALE_IN);
    for pattern in ["'./clusters/s*'", "\"$PWD/clusters/*.yaml\"", "'**/shop.yaml'", "'clusters/**'", "clusters/"] {
        check(&workdir, pattern, 4, &["dangerous: clusters/shop.yaml"]);
    }
    for (pattern, folder, path) in [("*.yaml", "clusters", "shop.yaml"), ("../c*/*", "new", "../clusters/shop.yaml")] {
        let run =
            workdir.run(&format!("mkdir -p {folder}; cd {folder}; rqchart review HEAD '{pattern}' -f ../base.yaml"));
        assert_eq!(verdicts(run.stdout()), [format!("dangerous: {path}")], "{run}");
    }
}

#[test]
fn manifests_are_compared_as_they_are() {
    let render = "rqchart template shop -f clusters/shop.yaml";
    let render = format!("{render} > shop.yaml; {render} --output-dir deploy");
    let workdir = repository(&render, &format!("{SCALE_IN}; {render}; mv shop.yaml store.yaml"));
    check(&workdir, "deploy 's*.yaml'", 4, &["dangerous: deploy", "dangerous: store.yaml, renamed from shop.yaml"]);
}

#[test]
fn a_fleet_has_namespaces_and_values_of_folders() {
    let setup = "mkdir -p f/a f/b; touch f/a/x.yaml f/a/y.yaml f/a/z.yaml f/b/x.yaml";
    let change = "mv f/a/y.yaml f/y.a.yaml; mv f/a/z.yaml f/b; echo 'storage: {size: 20Gi}' > f/b/values.yaml";
    let expected = ["dangerous: f/a/z.yaml is removed", "needs steps: f/b/x.yaml", "safe: f/b/z.yaml is new"];
    let review = check(&repository(setup, change), "--fleet f -f base.yaml", 4, &expected);
    assert!(review.contains("rqchart template x -n b -f base.yaml -f f/b/values.yaml -f f/b/x.yaml"), "{review}");
    check(&repository(setup, "touch f/x.a.yaml"), "--fleet f", 1, &["no plan: f/x.a.yaml is new"]);
    check(&repository("mkdir f; touch f/x.yaml", "rm -r f"), "--fleet f", 4, &["dangerous: f/x.yaml is removed"]);
}

#[test]
fn a_release_without_a_plan_is_the_worst() {
    let (broken, expected) = ("echo 'replicas: x' > clusters/shop.yaml", ["no plan: clusters/shop.yaml"]);
    assert!(check(&repository(broken, SCALE_IN), FILES, 1, &expected).contains("the old side has errors"));
    let dangerous = format!("{FILES} --fail-on dangerous");
    check(&repository(broken, SCALE_IN), &dangerous, 0, &expected);
    let with_removal = [expected[0], "dangerous: clusters/blog.yaml is removed"];
    check(&repository(broken, &format!("{SCALE_IN}; rm clusters/blog.yaml")), &dangerous, 4, &with_removal);
    let workdir = repository("true", &format!("{broken}; rm clusters/blog.yaml"));
    let expected = [expected[0], "dangerous: clusters/blog.yaml is removed"];
    check(&workdir, &format!("{FILES} --fail-on dangerous"), 1, &expected);
    check(&workdir, &format!("{FILES} --fail-on never --verdict-file verdict"), 0, &expected);
    assert_eq!(workdir.read("verdict"), "no-plan\n");
}

#[test]
fn a_wrong_argument_is_not_taken_for_no_change() {
    let workdir = repository("true", "true");
    for (arguments, message) in [
        ("nothing clusters", "this clone has no commit nothing"),
        ("HEAD 'cluster/*.yaml'", "neither side has a release in cluster/*.yaml"),
        ("HEAD clusters --shared-values bass.yaml", "neither side has the shared values bass.yaml"),
        ("HEAD ../clusters", "outside of the repository"),
        ("HEAD clusters -f -", "can be read only once"),
    ] {
        let run = workdir.run(&format!("rqchart review {arguments} --fail-on never"));
        assert!(run.failure(2).contains(message), "{run}");
    }
    check(&workdir, "clusters/shop.yaml --chart none", 1, &["no plan: clusters/shop.yaml"]);
}

#[test]
fn a_branch_that_is_behind_is_named_and_can_be_compared_with_the_merge_base() {
    let workdir = repository("true", "git branch -m main; git branch pr; echo '{}' > clusters/wiki.yaml");
    shell(&workdir, &format!("{COMMIT}; git checkout -q pr"));
    let run = workdir.run(&format!("rqchart review main {FILES}"));
    assert!(run.code == 4 && run.stdout().contains("This branch is behind"), "{run}");
    assert!(workdir.run(&format!("rqchart review main... {FILES}")).success().starts_with("No cluster changes"));
}

#[test]
fn the_hints_work_in_a_shallow_clone_of_one_branch() {
    let workdir = repository("true", &format!("git branch -m main; git checkout -qb pr; {SCALE_IN}"));
    shell(&workdir, &format!("{COMMIT}; git clone -q --depth 1 file://$PWD clone"));
    let review = || workdir.run(&format!("cd clone; rqchart review origin/main... {FILES}"));
    for _ in 0..2 {
        let run = review();
        shell(&workdir, &format!("cd clone; {}", run.failure(2).split('`').nth(1).unwrap()));
    }
    assert_eq!(review().code, 4);
}

#[test]
fn unrelated_files_are_neither_filtered_nor_downloaded() {
    let workdir = repository("echo a > large.bin; echo '*.bin filter=broken' > .gitattributes", SCALE_IN);
    shell(&workdir, "git config filter.broken.smudge false; git config filter.broken.required true");
    check(&workdir, &format!("{FILES} --shared-values base.yaml"), 4, &["dangerous: clusters/shop.yaml"]);

    let workdir = repository("echo a > large.bin", &format!("echo b > large.bin; {SCALE_IN}"));
    shell(
        &workdir,
        &format!("{COMMIT}; git config uploadpack.allowFilter true; git clone -q --filter=blob:none file://$PWD clone"),
    );
    assert_eq!(workdir.run(&format!("cd clone; rqchart review HEAD^ {FILES}")).code, 4);
    shell(
        &workdir,
        "cd clone; git rev-list --objects --missing=print HEAD | grep -q \"^?$(git rev-parse HEAD^:large.bin)\"",
    );
}

#[test]
fn a_release_outside_of_a_sparse_checkout_is_not_removed() {
    let workdir = repository("mkdir other; echo '{}' > other/wiki.yaml", "echo 'replicas: 1' > other/wiki.yaml");
    shell(&workdir, &format!("{COMMIT}; git sparse-checkout set clusters"));
    assert!(check(&workdir, "'*/*.yaml'", 0, &[]).contains("`other/wiki.yaml` is unchanged and outside of the sparse"));
    let run = workdir.run("rqchart review HEAD^ '*/*.yaml'");
    shell(&workdir, run.failure(2).split('`').nth(1).unwrap());
    assert_eq!(workdir.run("rqchart review HEAD^ '*/*.yaml'").code, 4);
}

#[test]
fn links_lead_to_their_old_targets() {
    let setup = "mkdir real; mv clusters real/; ln -s real/clusters clusters; mv real/clusters/shop.yaml s; ln -s ../../s real/clusters/shop.yaml";
    check(&repository(setup, "echo 'replicas: 1' > s"), FILES, 4, &["dangerous: clusters/shop.yaml"]);
}
