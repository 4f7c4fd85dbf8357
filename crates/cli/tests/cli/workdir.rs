//! A temporary folder to run `rqchart` in, and the result of a run.

use std::collections::BTreeMap;
use std::fmt;
use std::fs;
use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use tempfile::TempDir;

/// The time limit for a command. Generous, because tests run on busy machines.
const TIMEOUT: Duration = Duration::from_secs(300);

/// A temporary folder.
pub(crate) struct Workdir {
    dir: TempDir,
}

/// The result of a command line.
pub(crate) struct Run {
    line: String,
    pub(crate) code: i32,
    pub(crate) stdout: Vec<u8>,
    stderr: String,
}

impl Workdir {
    pub(crate) fn new() -> Self {
        Self { dir: tempfile::tempdir().expect("there is room for a folder") }
    }

    /// Creates a folder with a `values.yaml`.
    pub(crate) fn with_values(text: impl AsRef<[u8]>) -> Self {
        let workdir = Self::new();
        workdir.write("values.yaml", text);
        workdir
    }

    pub(crate) fn write(&self, path: &str, text: impl AsRef<[u8]>) {
        let path = self.path(path);
        fs::create_dir_all(path.parent().expect("it is below the folder")).expect("the folder is ours");
        fs::write(path, text).expect("the folder is ours");
    }

    pub(crate) fn read(&self, path: &str) -> String {
        String::from_utf8(self.bytes(path)).expect("text was written")
    }

    pub(crate) fn bytes(&self, path: &str) -> Vec<u8> {
        fs::read(self.path(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
    }

    pub(crate) fn path(&self, path: &str) -> std::path::PathBuf {
        self.dir.path().join(path)
    }

    /// Returns every file below a folder with its content, including hidden and temporary files.
    pub(crate) fn files(&self, dir: &str) -> BTreeMap<String, Vec<u8>> {
        let mut files = BTreeMap::new();
        collect(&self.path(dir), "", &mut files);
        files
    }

    /// Returns the names of [`Workdir::files`], one a line.
    pub(crate) fn listing(&self, dir: &str) -> String {
        self.files(dir).into_keys().map(|path| path + "\n").collect()
    }

    /// Runs a shell command line. `rqchart` is the program under test.
    pub(crate) fn run(&self, line: &str) -> Run {
        let program = Path::new(env!("CARGO_BIN_EXE_rqchart")).parent().expect("the program lies in a folder");
        let path = format!("{}:{}", program.display(), std::env::var("PATH").unwrap_or_default());
        let mut shell = Command::new("sh");
        shell.args(["-c", line]).current_dir(self.dir.path()).stdin(Stdio::null());
        shell.env("PATH", path).env("LC_ALL", "C").env_remove("NO_COLOR");
        let (send, receive) = mpsc::channel();
        thread::spawn(move || send.send(shell.output()));
        let output = receive.recv_timeout(TIMEOUT).unwrap_or_else(|_| panic!("takes too long: {line}"));
        let Output { status, stdout, stderr } = output.expect("there is a shell");
        let stderr = String::from_utf8(stderr).expect("messages are UTF-8");
        assert!(!stderr.contains("panicked"), "{line}\n{stderr}");
        let code = status.code().unwrap_or_else(|| panic!("{line}: {status}"));
        Run { line: line.to_owned(), code, stdout, stderr }
    }

    /// Whether a command works on this machine. If not, the test must return, and `cargo xtask test` counts it as skipped.
    #[expect(clippy::print_stderr, reason = "a test that is skipped says so")]
    pub(crate) fn works(&self, line: &str) -> bool {
        if self.run(line).code == 0 {
            return true;
        }
        let reason = format!("this does not work here: {line}\n");
        eprint!("skipped: {reason}");
        if let Some(path) = std::env::var_os("RQCHART_SKIPPED") {
            let file = fs::File::options().create(true).append(true).open(path);
            file.and_then(|mut file| file.write_all(reason.as_bytes())).expect("$RQCHART_SKIPPED can be written");
        }
        false
    }

    /// Runs several command lines and returns the session as a terminal would show it.
    pub(crate) fn session(&self, lines: &[&str]) -> String {
        lines.iter().map(|line| self.run(line).to_string()).collect()
    }
}

impl Run {
    /// Returns the output of a run that must succeed without messages.
    #[track_caller]
    pub(crate) fn success(&self) -> &str {
        assert_eq!((self.code, self.stderr.as_str()), (0, ""), "{}", self.line);
        self.stdout()
    }

    pub(crate) fn stdout(&self) -> &str {
        std::str::from_utf8(&self.stdout).expect("output is UTF-8")
    }

    /// Returns the messages of a run that must end with this code and without output.
    #[track_caller]
    pub(crate) fn failure(&self, code: i32) -> &str {
        assert!(self.code == code && self.stdout.is_empty(), "not {code} without output: {self}");
        &self.stderr
    }
}

impl fmt::Display for Run {
    /// Writes the command line, its output, its messages after `! `, and its exit code unless it is 0.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "$ {}", self.line)?;
        f.write_str(self.stdout())?;
        for line in self.stderr.lines() {
            writeln!(f, "! {}", line.trim_end())?;
        }
        if self.code == 0 { Ok(()) } else { writeln!(f, "exit {}", self.code) }
    }
}

fn collect(dir: &Path, prefix: &str, files: &mut BTreeMap<String, Vec<u8>>) {
    let Ok(entries) = fs::read_dir(dir) else { return };
    for entry in entries {
        let entry = entry.expect("the folder is ours");
        let path = format!("{prefix}{}", entry.file_name().to_string_lossy());
        if entry.path().is_dir() {
            files.insert(format!("{path}/"), Vec::new());
            collect(&entry.path(), &format!("{path}/"), files);
        } else {
            files.insert(path, fs::read(entry.path()).expect("the folder is ours"));
        }
    }
}
