//! Runs git, and finds the commit that a review compares with.

use std::path::Path;
use std::process::Command;

use rqchart_core::internal::plan::quoted;

use crate::failure::Failure;

pub(super) fn git(folder: &Path) -> Command {
    let mut command = Command::new("git");
    // Paths are literal here, and git refuses two such settings at once.
    command.current_dir(folder).env("GIT_LITERAL_PATHSPECS", "1").env_remove("GIT_GLOB_PATHSPECS");
    command
}

/// Returns the output of git.
pub(super) fn run(command: &mut Command) -> Result<String, Failure> {
    let output = command.output().map_err(|error| Failure::io("run", Path::new("git"), &error))?;
    if !output.status.success() {
        let reason = String::from_utf8_lossy(&output.stderr);
        return Err(Failure::new(format!("git can't read the old commit: {}", reason.trim_end())));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// The old side of a review.
pub(super) struct Base {
    pub(super) id: String,
    /// Whether it has commits that `HEAD` lacks.
    pub(super) is_ahead: bool,
}

/// Finds a commit. As for `git diff`, `main...` means the merge base of `main` and `HEAD`.
pub(super) fn base(root: &Path, text: &str) -> Result<Base, Failure> {
    let branch = text.strip_suffix("...HEAD").or_else(|| text.strip_suffix("..."));
    let name = branch.unwrap_or(text);
    let id = run(git(root).args(["rev-parse", "--verify", "--end-of-options", &format!("{name}^{{commit}}")]));
    let id = id.map_err(|_| {
        Failure::new(format!("this clone has no commit {name}: correct the name, or {}", how_to_fetch(name)))
    })?;
    let id = id.trim_end().to_owned();
    // A shallow clone may lack it.
    let merge_base = run(git(root).args(["merge-base", &id, "HEAD"])).ok().map(|it| it.trim_end().to_owned());
    match (branch, merge_base) {
        (None, merge_base) => Ok(Base { is_ahead: merge_base.is_some_and(|it| it != id), id }),
        (Some(_), Some(id)) => Ok(Base { id, is_ahead: false }),
        (Some(_), None) => Err(Failure::new(format!(
            "this clone has no common commit of {name} and HEAD: run `git fetch --unshallow origin`"
        ))),
    }
}

/// In a clone of one branch, a plain `git fetch` gets no other branch.
fn how_to_fetch(name: &str) -> String {
    if name.contains(['~', '^']) {
        return "run `git fetch --unshallow origin`".to_owned();
    } else if name.len() >= 40 && name.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return format!("run `git fetch origin {name}`");
    }
    let (branch, local) = match name.strip_prefix("origin/") {
        Some(branch) => (branch, format!("refs/remotes/{name}")),
        None => (name, name.to_owned()),
    };
    format!("run `git fetch origin {}`", quoted(&format!("{branch}:{local}")))
}
