//! Generated commits. The review must name exactly the releases for which `rqchart template` prints something else than before.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use proptest::prelude::*;

use super::{COMMIT, shell, verdicts};
use crate::sample::sample_size;
use crate::workdir::Workdir;

/// A release is a folder and a name. Its file has one of the endings.
const RELEASES: [&str; 4] = ["prod/shop", "staging/shop", "prod/blog", "staging/wiki"];
const ENDINGS: [&str; 3] = [".yaml", ".yml", ".eu.yaml"];
const SHARED: [&str; 3] = ["shared/a.yaml", "shared/b.yaml", "shared/c.yaml"];
/// Some of these render the same, or hide a change of the values below them.
const VALUES: [&str; 6] = [
    "{}",
    "# a comment\n{}",
    "replicas: 3",
    "replicas: 5",
    "storage: {size: 20Gi}",
    "{replicas: 5, formation: ordered}",
];

#[derive(Debug, Clone)]
enum Edit {
    /// Adds or edits a release.
    Write(&'static str, &'static str),
    Delete(&'static str),
    /// Gives the file of a release another ending.
    Rename(&'static str, &'static str),
    /// Moves the values of a release to another one.
    Move(&'static str, &'static str),
    WriteShared(&'static str, &'static str),
    DeleteShared(&'static str),
    RenameShared(&'static str, &'static str),
    Formation(&'static str),
    /// Edits a script of the chart, or a file that isn't rendered.
    Append(&'static str),
}

fn edit() -> impl Strategy<Value = Edit> {
    let any_of = |list: &[&'static str]| prop::sample::select(list.to_vec());
    prop_oneof![
        3 => (any_of(&RELEASES), any_of(&VALUES)).prop_map(|(release, values)| Edit::Write(release, values)),
        1 => any_of(&RELEASES).prop_map(Edit::Delete),
        2 => (any_of(&RELEASES), any_of(&ENDINGS)).prop_map(|(release, ending)| Edit::Rename(release, ending)),
        1 => (any_of(&RELEASES), any_of(&RELEASES)).prop_map(|(from, to)| Edit::Move(from, to)),
        2 => (any_of(&SHARED), any_of(&VALUES)).prop_map(|(file, values)| Edit::WriteShared(file, values)),
        1 => any_of(&SHARED).prop_map(Edit::DeleteShared),
        1 => (any_of(&SHARED), any_of(&SHARED)).prop_map(|(from, to)| Edit::RenameShared(from, to)),
        1 => any_of(&["ordered", "parallel"]).prop_map(Edit::Formation),
        1 => any_of(&["chart/scripts/start.sh", "chart/README.md"]).prop_map(Edit::Append),
    ]
}

fn file(workdir: &Workdir, release: &str) -> Option<String> {
    ENDINGS.iter().map(|ending| format!("clusters/{release}{ending}")).find(|file| workdir.path(file).exists())
}

fn apply(workdir: &Workdir, edit: &Edit) {
    let current = |release| file(workdir, release).unwrap_or_else(|| format!("clusters/{release}.yaml"));
    // A file that doesn't exist stays so.
    let rename = |from: &str, to: &str| _ = fs::rename(workdir.path(from), workdir.path(to));
    match *edit {
        Edit::Write(release, values) => workdir.write(&current(release), values),
        Edit::Delete(release) => _ = fs::remove_file(workdir.path(&current(release))),
        Edit::Rename(release, ending) => rename(&current(release), &format!("clusters/{release}{ending}")),
        Edit::Move(from, to) => rename(&current(from), &current(to)),
        Edit::WriteShared(file, values) => workdir.write(file, values),
        Edit::DeleteShared(file) => _ = fs::remove_file(workdir.path(file)),
        Edit::RenameShared(from, to) => rename(from, to),
        Edit::Formation(value) => {
            shell(workdir, &format!("sed -i 's/^formation: .*/formation: {value}/' chart/values.yaml"));
        }
        Edit::Append(file) => shell(workdir, &format!("echo true >> {file}")),
    }
}

/// Returns the file and the manifests of each release.
fn render(workdir: &Workdir) -> BTreeMap<&'static str, (String, Vec<u8>)> {
    let render = |release: &'static str| {
        let (file, (_, name)) = (file(workdir, release)?, release.split_once('/')?);
        let run =
            workdir.run(&format!("rqchart template {name} --chart chart $(printf -- '-f %s ' shared/*) -f {file}"));
        assert_eq!(run.code, 0, "{run}");
        Some((release, (file, run.stdout)))
    };
    RELEASES.into_iter().filter_map(render).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sample_size(8), max_shrink_iters: 30, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn exactly_the_releases_that_differ_are_named(commits in prop::collection::vec(prop::collection::vec(edit(), 1..4), 10)) {
        let workdir = Workdir::new();
        workdir.write("shared/0.yaml", "{}");
        workdir.write("shared/b.yaml", "replicas: 5");
        for release in RELEASES {
            apply(&workdir, &Edit::Write(release, "{}"));
        }
        shell(&workdir, &format!("git init -q; rqchart create chart; {COMMIT}"));
        let mut old = render(&workdir);
        for edits in &commits {
            for edit in edits {
                apply(&workdir, edit);
            }
            shell(&workdir, COMMIT);
            let new = render(&workdir);
            let differs = |release: &&str| old.get(release).map(|it| &it.1) != new.get(release).map(|it| &it.1);
            let path = |release| new.get(release).or(old.get(release)).map(|it| it.0.as_str());
            let expected: BTreeSet<_> = RELEASES.into_iter().filter(differs).filter_map(path).collect();

            let run = workdir.run("rqchart review HEAD^ 'clusters/*/*' --shared-values 'shared/*' --chart chart");
            prop_assert!([0, 3, 4].contains(&run.code) || old.is_empty() && new.is_empty(), "{run}");
            let lines = verdicts(run.stdout());
            let mut named: Vec<_> = lines.iter().filter_map(|line| line.split_once(": ")?.1.split([' ', ',']).next()).collect();
            named.sort_unstable();
            prop_assert_eq!(named, Vec::from_iter(expected), "{:?}\n{}", edits, run);
            for (_, (file, _)) in old.iter().filter(|(release, _)| !new.contains_key(*release)) {
                prop_assert!(lines.contains(&format!("dangerous: {file} is removed")), "{run}");
            }
            old = new;
        }
    }
}
