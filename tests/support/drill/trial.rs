//! Runs one drill as one test, on any cluster.
//!
//! Prints one line with the measurements. Keeps the logs of all containers, also of a drill that passed.

use std::fs;
use std::io::{self, Write as _};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use libtest_mimic::Failed;

use super::cluster::Cluster;
use super::drills::Drill;
use super::manifests::Formation;
use super::variant::Variant;

/// Runs a drill and writes its logs to a new folder in `folder`.
///
/// # Errors
/// When the drill fails, with its measurements.
pub fn run(
    name: &str,
    (drill, form): (&Drill, (Formation, Variant)),
    dns_cache: Duration,
    cluster: &Arc<dyn Cluster>,
    folder: &Path,
) -> Result<(), Failed> {
    let (report, outcome) = drill.perform(form, dns_cache, Arc::clone(cluster));
    let report = report.map_or_else(|| "never came up".to_owned(), |report| report.to_string());
    let failure = outcome.as_ref().err().map_or_default(|failure| format!("\n     {failure}"));
    let _ = writeln!(io::stdout(), "     {name}: {report}{failure}");
    let folder = folder.join(name.replace("::", "-"));
    let logs = write_logs(&folder, &**cluster).map_or_else(|e| e.to_string(), |()| folder.display().to_string());
    outcome.map_err(|failure| Failed::from(format!("{failure}\n{report}\nlogs: {logs}")))
}

/// Writes the logs of all containers to an empty folder.
pub fn write_logs(folder: &Path, cluster: &dyn Cluster) -> io::Result<()> {
    let _ = fs::remove_dir_all(folder);
    fs::create_dir_all(folder)?;
    for log in cluster.logs() {
        fs::write(folder.join(log.name), log.text)?;
    }
    Ok(())
}
