//! Limits time and memory of an edited chart's templates.
//!
//! Tera can't be interrupted, so it runs in a thread of its own. At a limit the command fails as usual, and that thread ends with the
//! process.

use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};
use std::{fs, thread};

use rqchart::internal::TemplateJob;
use rqchart::{Chart, Document, Error, Renderer};

/// A release takes about a millisecond. A busy machine doesn't add to this time.
const MAX_CPU_TIME: Duration = Duration::from_millis(900);
/// How much the process may grow while the templates of one release run.
const MAX_MEBIBYTES: u64 = 150;
/// The only limit where Linux's `/proc` can't be read.
const MAX_WALL_TIME: Duration = Duration::from_secs(10);
const INTERVAL: Duration = Duration::from_millis(5);
/// That of the main thread on Linux.
const STACK_SIZE: usize = 8 << 20;

/// Prepares a chart for rendering within the limits.
pub(crate) fn renderer(chart: Chart) -> Result<Renderer, Error> {
    Ok(Renderer::new(chart)?.with_runner(run))
}

fn run(job: TemplateJob) -> Result<Vec<Document>, Error> {
    /// The first limit that was exceeded. Further releases fail at once.
    static EXCEEDED: OnceLock<String> = OnceLock::new();
    let check = || {
        let Some(limit) = EXCEEDED.get() else { return Ok(()) };
        Err(Error::Template { reason: format!("the templates need more than {limit}: does one loop for ever?") })
    };
    check()?;
    let mut watch = Watch { start: Instant::now(), thread: Arc::default(), first_kibibytes: None };
    let ((sender, result), thread) = (mpsc::channel(), Arc::clone(&watch.thread));
    let spawned = thread::Builder::new().stack_size(STACK_SIZE).spawn(move || {
        let _ = fs::read_link("/proc/thread-self").map(|link| thread.set(Path::new("/proc").join(link)));
        let _ = sender.send(job());
    });
    spawned.map_err(|error| Error::Template { reason: format!("cannot start a thread: {error}") })?;
    loop {
        match result.recv_timeout(INTERVAL) {
            Err(RecvTimeoutError::Timeout) => _ = watch.exceeded_limit().map(|limit| EXCEEDED.set(limit)),
            result => return result.expect("templates don't panic"),
        }
        check()?;
    }
}

struct Watch {
    start: Instant,
    /// The folder of the rendering thread in `/proc`.
    thread: Arc<OnceLock<PathBuf>>,
    first_kibibytes: Option<u64>,
}

impl Watch {
    fn exceeded_limit(&mut self) -> Option<String> {
        let usage = self.thread.get().and_then(|thread| resident_kibibytes(thread).zip(cpu_time(thread)));
        let Some((kibibytes, cpu_time)) = usage else {
            return (self.start.elapsed() > MAX_WALL_TIME).then(|| format!("{} s", MAX_WALL_TIME.as_secs()));
        };
        if kibibytes > *self.first_kibibytes.get_or_insert(kibibytes) + (MAX_MEBIBYTES << 10) {
            return Some(format!("{MAX_MEBIBYTES} MiB of memory"));
        }
        (cpu_time > MAX_CPU_TIME).then(|| format!("{} s", MAX_CPU_TIME.as_secs_f32()))
    }
}

/// Returns the memory of the thread's whole process.
fn resident_kibibytes(thread: &Path) -> Option<u64> {
    let status = fs::read_to_string(thread.join("status")).ok()?;
    status.split_once("VmRSS:")?.1.split_whitespace().next()?.parse().ok()
}

/// Adds the fields 14 and 15 of `proc_pid_stat(5)`, which count hundredths of a second.
fn cpu_time(thread: &Path) -> Option<Duration> {
    let stat = fs::read_to_string(thread.join("stat")).ok()?;
    let from_third = stat.rsplit_once(')')?.1.split_whitespace();
    from_third.skip(11).take(2).map(|ticks| Some(Duration::from_millis(10) * ticks.parse::<u32>().ok()?)).sum()
}

#[cfg(test)]
mod tests {
    use rqchart::{Input, Target};

    use super::*;

    #[test]
    fn the_built_in_chart_is_not_watched() {
        let renderer = Renderer::new(Chart::embedded()).unwrap().with_runner(|_| panic!("the runner was called"));
        let input = Input { renderer: &renderer, target: &Target::default(), values: &renderer.merge(&[]) };
        assert_ne!(input.run(rqchart::Operation::Render).unwrap().documents.len(), 0);
    }

    #[test]
    fn without_readable_figures_the_clock_decides() {
        let start = Instant::now().checked_sub(MAX_WALL_TIME + INTERVAL).unwrap();
        let mut watch = Watch { start, thread: Arc::new(PathBuf::from("missing").into()), first_kibibytes: None };
        assert_eq!(watch.exceeded_limit().as_deref(), Some("10 s"));
    }
}
