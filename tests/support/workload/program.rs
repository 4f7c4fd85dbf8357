//! Runs `rqchart` and its scripts as a user does.

use std::ffi::OsString;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::{env, iter};

use crate::drill::credentials::Credentials;
use crate::drill::{Failure, Outcome};
use crate::programs;

/// The limit for each wait of a script, in seconds.
pub const WAIT: &str = "120";
/// The limit for a whole command, in seconds.
const LIMIT: &str = "900";

pub struct Program {
    /// The variable PATH, with the program in its first folder.
    path: OsString,
}

impl Program {
    /// Copies `$RQCHART`, or the program of this workspace, so that a later build doesn't change the run.
    pub fn find(folder: &Path) -> Outcome<Self> {
        let built = || programs::rqchart_folder().join("rqchart");
        fs::copy(env::var_os("RQCHART").map_or_else(built, PathBuf::from), folder.join("rqchart"))?;
        let others = env::var_os("PATH").unwrap_or_default();
        let path = env::join_paths(iter::once(folder.to_owned()).chain(env::split_paths(&others)));
        Ok(Self { path: path.map_err(Failure::new)? })
    }

    /// Runs a command in a folder, and returns its exit code. Its output goes to the file `output`, its errors to `output.log`.
    pub fn run(&self, folder: &Path, command: &[&str], output: &str) -> Outcome<i32> {
        let mut timeout = Command::new("timeout");
        timeout.arg(LIMIT).args(command).current_dir(folder).stdin(Stdio::null());
        timeout.env("PATH", &self.path).env("TIMEOUT", WAIT).env("RQLITE_LOGIN", Credentials::user());
        timeout.stdout(File::create(folder.join(output))?).stderr(File::create(folder.join(format!("{output}.log")))?);
        Ok(timeout.status()?.code().unwrap_or(-1))
    }

    /// Starts the program itself, so that it can be killed. Its errors come through a pipe.
    pub fn start(&self, folder: &Path, arguments: &[&str], output: &str) -> Outcome<Child> {
        let mut command = Command::new("rqchart");
        command.args(arguments).current_dir(folder).env("PATH", &self.path).stdin(Stdio::null());
        Ok(command.stdout(File::create(folder.join(output))?).stderr(Stdio::piped()).spawn()?)
    }
}
