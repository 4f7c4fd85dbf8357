//! Runs commands in the folder of an incident, and keeps their output in its file `log`.

use std::fs::{self, File};
use std::io::Write as _;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use rqchart_tests::drill::Outcome;
use rqchart_tests::workload::program::Program;

use crate::round::Run;

/// The limit for one command, in seconds.
const LIMIT: &str = "300";

pub struct Log<'a> {
    pub folder: PathBuf,
    program: &'a Program,
    file: File,
    start: Instant,
}

pub struct Output {
    pub code: i32,
    pub stdout: String,
    pub stderr: String,
    pub time: Duration,
}

impl<'a> Log<'a> {
    pub fn create(run: &'a Run, name: &str) -> Outcome<Self> {
        let folder = run.folder.join(name);
        fs::create_dir_all(&folder)?;
        Ok(Self { file: File::create(folder.join("log"))?, folder, program: &run.program, start: Instant::now() })
    }

    pub fn note(&self, text: &str) -> Outcome {
        Ok(writeln!(&self.file, "[{:.1?}] {text}", self.start.elapsed())?)
    }

    /// Runs a line in a shell, as if a person had pasted it.
    pub fn run(&self, line: &str) -> Outcome<Output> {
        self.note(&format!("$ {line}"))?;
        let start = Instant::now();
        let code = self.program.run(&self.folder, &["timeout", LIMIT, "sh", "-c", line], "last")?;
        let time = start.elapsed();
        let read = |name| fs::read_to_string(self.folder.join(name));
        let (stdout, stderr) = (read("last")?, read("last.log")?);
        self.note(&format!("exit code {code}\n{stdout}{stderr}"))?;
        Ok(Output { code, stdout, stderr, time })
    }
}
