//! Installs programs into `target/tools`, without root and without changing the system.
//!
//! Each package gets a folder of its own, and its programs get links in `target/tools/bin`. Tests look there before PATH.

use std::fs;
use std::path::{Path, PathBuf};

use super::{all, apt_get, ask};
use crate::command::{command, exists, output, run_command, target_dir};

/// The version of the API server that the default tier starts.
const KUBERNETES: &str = "1.34";

/// Packages of conda-forge: the name in `target/tools/bin`, the package, and its program.
const CONDA_FORGE: &[(&str, &str, &str)] = &[
    ("crane", "crane", "crane"),
    ("etcd", "etcd>=3.4.16", "etcd"),
    ("helm", "kubernetes-helm=4", "helm"),
    ("helm3", "kubernetes-helm=3", "helm"),
    ("kustomize", "kustomize=5", "kustomize"),
    ("rclone", "rclone>=1.72", "rclone"), // as new as the one in the chart's image; Debian's sends other requests to stores
];

/// Installs the programs that are missing. Without micromamba or apt-get, their programs are left out.
pub(crate) fn install() -> Result<(), String> {
    let mut results = vec![
        unpack_from_debian("promtool", &["promtool", "prometheus"]),
        unpack_from_debian("docker-registry", &["docker-registry"]),
    ];
    if exists("micromamba") {
        results.extend(
            CONDA_FORGE
                .iter()
                .map(|(name, package, program)| link(name, &install_from_conda_forge(name, &[package])?.join(program))),
        );
        results.push(install_kubernetes(KUBERNETES).and_then(|folder| {
            ["kube-apiserver", "kubectl"].into_iter().try_for_each(|name| link(name, &folder.join(name)))
        }));
    }
    all(results)
}

/// Installs `kube-apiserver` and `kubectl` of a version such as `1.29`, and returns their folder.
pub(crate) fn install_kubernetes(version: &str) -> Result<PathBuf, String> {
    if !version.split('.').all(|number| number.parse::<u32>().is_ok()) {
        return Err(format!("{version:?} is not a version such as {KUBERNETES}"));
    }
    let (server, client) = (format!("kubernetes-server={version}"), format!("kubernetes-client={version}"));
    install_from_conda_forge(&format!("kubernetes-{version}"), &[&server, &client])
}

/// Installs packages into a folder of this name, unless an earlier run has done it. Returns the folder with their programs.
fn install_from_conda_forge(name: &str, packages: &[&str]) -> Result<PathBuf, String> {
    let prefix = folder().join(name);
    let done = prefix.join(".installed");
    let packages = packages.join(" ");
    if fs::read_to_string(&done).is_ok_and(|installed| installed == packages) {
        return Ok(prefix.join("bin"));
    }
    let _ = fs::remove_dir_all(&prefix); // another version, or from a run that was interrupted
    let line = format!("micromamba create --yes --quiet --override-channels --channel conda-forge {packages}");
    run_command(&line, command(&line).arg("--prefix").arg(&prefix))?;
    fs::write(&done, packages).map_err(|error| format!("{}: {error}", done.display()))?;
    Ok(prefix.join("bin"))
}

/// Unpacks the first of some packages that Debian has. Installing it would start a server, and conda-forge lacks the program.
fn unpack_from_debian(program: &str, packages: &[&str]) -> Result<(), String> {
    if folder().join("bin").join(program).exists() || exists(program) || !exists("apt-get") {
        return Ok(());
    }
    ask(&format!("as root: apt-get update, to find {program}"))?;
    apt_get("update -qq")?;
    let is_known = |package: &&&str| output(command("apt-cache show").arg(package)).is_ok_and(|text| !text.is_empty());
    let package = packages.iter().find(is_known).ok_or_else(|| format!("Debian has no package with {program}"))?;
    let prefix = folder().join(program);
    let _ = fs::remove_dir_all(&prefix);
    fs::create_dir_all(&prefix).map_err(|error| format!("{}: {error}", prefix.display()))?;
    let line = format!("apt-get download -qq {package} && dpkg-deb --extract *.deb .");
    run_command(&line, command("sh -c").arg(&line).current_dir(&prefix))?;
    link(program, &prefix.join("usr/bin").join(program))
}

/// Gives a program a name in `target/tools/bin`.
fn link(name: &str, program: &Path) -> Result<(), String> {
    let bin = folder().join("bin");
    fs::create_dir_all(&bin).map_err(|error| format!("{}: {error}", bin.display()))?;
    // std has symbolic links only for Unix, and xtask also builds the release for Windows.
    output(command("ln -sf").arg(program).arg(bin.join(name))).map(drop)
}

fn folder() -> PathBuf {
    crate::command::root().join(target_dir()).join("tools")
}
