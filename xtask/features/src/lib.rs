//! Has no code. Its dependencies give `cargo run` the features that `cargo test --workspace` turns on.
//!
//! Cargo compiles a crate again for each set of features, and then everything that depends on it. `cargo run` takes the features
//! of all default members, and this is one of them. The installed CLI doesn't get these features.

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};
    use std::process::Command;

    /// Returns the features of each package. A package has two sets if macros use it with other features than programs do.
    fn features(selection: &str) -> BTreeMap<String, BTreeSet<String>> {
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["tree", "--locked", "--prefix=none", "--format={p}|{f}|"]).args(selection.split_whitespace());
        let output = cargo.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../..")).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let mut packages = BTreeMap::<_, BTreeSet<_>>::new();
        for line in String::from_utf8(output.stdout).unwrap().lines() {
            if let [package, features, _] = line.split('|').collect::<Vec<_>>()[..] {
                packages.entry(package.to_owned()).or_default().insert(features.to_owned());
            }
        }
        packages
    }

    /// Checks that some packages and their dependencies have the same features in `cargo run` with some flags as with another selection.
    fn assert_shared(packages: &str, flags: &str, selection: &str) {
        let (run, other) = (features(&format!("--edges=no-dev {flags}")), features(selection));
        let shared = features(&format!("--edges=no-dev {packages}"));
        assert!(shared.keys().any(|package| package.starts_with("rqchart-core ")), "{shared:?}");
        let differ = shared.keys().filter(|package| run[*package] != other[*package]);
        let lines: Vec<_> = differ.map(|it| format!("{it}: {:?}, but {:?}", run[it], other[it])).collect();
        assert!(lines.is_empty(), "add the missing features to xtask/features/Cargo.toml:\n{}", lines.join("\n"));
    }

    #[test]
    fn the_tests_reuse_the_build_of_cargo_run() {
        assert_shared("-p rqchart-cli", "", "--workspace");
    }

    /// This is the README's first command.
    #[test]
    fn the_tests_reuse_the_libraries_of_the_cli_that_only_renders() {
        assert_shared("-p rqchart", "--no-default-features", "--workspace");
        let packages = features("--edges=no-dev --no-default-features");
        assert!(!packages.keys().any(|package| package.starts_with("rqchart-live ")));
    }

    /// The operator needs more features of kube, so kube and `rqchart-live` are compiled again.
    #[test]
    fn the_operator_reuses_the_libraries_that_render() {
        assert_shared("-p rqchart", "", "--workspace --features rqchart-examples/operator");
    }
}
