//! `cargo xtask package` and `cargo xtask publish`: Cargo's commands, with the workspace's release profile in `rqchart-cli`.
//!
//! `cargo install` from a registry reads the profile of the packaged manifest. Cargo doesn't copy the workspace's profile into it, and
//! warns in each command about a member that has its own. So the member has one only while it is packaged.

use std::fs;

use crate::command::{root, run};

/// Runs `cargo package` or `cargo publish` for all published crates.
///
/// # Errors
/// When Cargo fails, or a manifest can't be read or written.
pub(crate) fn run_cargo(verb: &str, options: &[&str]) -> Result<(), String> {
    let path = root().join("crates/cli/Cargo.toml");
    let failed = |error| format!("cannot give {} the release profile, or restore it: {error}", path.display());
    let manifest = fs::read_to_string(&path).map_err(failed)?;
    if !release_profile(&manifest).is_empty() {
        return Err(format!("an interrupted run has left a profile in {}: remove it", path.display()));
    }
    let profile = release_profile(&fs::read_to_string(root().join("Cargo.toml")).map_err(failed)?);
    fs::write(&path, format!("{manifest}\n{profile}")).map_err(failed)?;
    // `--allow-dirty` is also needed for the built page, which isn't in git.
    let packages = "-p rqchart-schema -p rqchart-core -p rqchart-yaml -p rqchart -p rqchart-live -p rqchart-cli";
    let result = run(&format!("cargo {verb} {packages} --allow-dirty {}", options.join(" ")));
    fs::write(&path, manifest).map_err(failed)?;
    result
}

/// Returns the table `[profile.release]` of a manifest, and the tables below it.
fn release_profile(manifest: &str) -> String {
    let (mut profile, mut is_inside) = (String::new(), false);
    for line in manifest.lines().filter(|line| !line.starts_with('#')) {
        if let Some(table) = line.strip_prefix('[') {
            is_inside = table.starts_with("profile.release]") || table.starts_with("profile.release.");
        }
        if is_inside {
            profile.extend([line, "\n"]);
        }
    }
    profile
}

#[cfg(test)]
mod tests {
    use super::release_profile;

    #[test]
    fn the_whole_release_profile_is_copied_and_nothing_else() {
        let profile = "[profile.release]\nlto = true\n[profile.release.package]\na.opt-level = 0\n";
        let others = "# The next one.\n[profile.release-fast]\nlto = false\n";
        assert_eq!(release_profile(&format!("[lib]\ntest = false\n{profile}{others}")), profile);
        assert!(release_profile(include_str!("../../Cargo.toml")).contains("panic = \"abort\""));
    }
}
