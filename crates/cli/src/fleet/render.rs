//! Renders the releases of a fleet on all processors.

use std::collections::BTreeSet;

use rqchart::internal::uploads::{Destinations, Upload};
use rqchart::{Rendered, Target};
use rqchart_core::diagnostic::Finding;

use super::report::Report;
use super::{Fleet, ReleaseFile};
use crate::failure::Failure;
use crate::flags::{FindingArgs, PlaceArgs, ValueArgs};
use crate::input::files;
use crate::release::{Operation, OwnParts, Releases};
use crate::render::parallel::in_order;
use crate::render::{hooks, notes};
use crate::report::Progress;
use crate::verdict::Verdict;

/// After so many files that can't be read or written, the others are not tried.
const MAX_FAILURES: usize = 10;
const FAILS: &str = " can't be rendered: ";

/// The arguments that apply to all releases.
pub(crate) struct Options<'a> {
    pub(crate) place: &'a PlaceArgs,
    pub(crate) values: &'a ValueArgs,
    pub(crate) findings: &'a FindingArgs,
    pub(crate) no_hooks: bool,
}

/// Returns the findings about all releases.
pub(crate) fn lint<'a>(fleet: &Fleet, options: &Options<'a>) -> Result<Report<'a>, Failure> {
    let releases = Releases::read(options.place, options.values)?;
    let mut all = BTreeSet::new();
    let collect = |notes| {
        all.extend(notes);
        Ok(())
    };
    let mut report =
        fleet.run(Operation::Lint, &releases, options, |_, _, rendered| Ok(notes::find(&rendered)), collect)?;
    report.notes = all;
    Ok(report)
}

impl Fleet {
    /// Runs an operation on all releases, and returns their findings. `finish` gets each rendering without errors and the name
    /// of its chart, in any order and on several threads; `collect` gets the results in the order of the releases.
    pub(super) fn run<'a, T: Send>(
        &self,
        operation: Operation,
        releases: &Releases<'_>,
        options: &Options<'a>,
        finish: impl Fn(&ReleaseFile, &str, Rendered) -> Result<T, Failure> + Sync,
        mut collect: impl FnMut(T) -> Result<(), Failure>,
    ) -> Result<Report<'a>, Failure> {
        // A wrong flag is no mistake of a release.
        let PlaceArgs { kube_version, api_versions, .. } = options.place.clone();
        Target { kube_version, api_versions, ..Target::default() }.versions().map_err(|it| Failure::findings(&it))?;
        let mut report = Report::new(options.findings);
        let mut clashes = self.clashes(options.place.namespace.as_deref()).into_iter().peekable();
        let progress = Progress::new("releases");
        let (mut done, all) = (0, self.releases.len());
        let work = |index: usize| {
            let release = &self.releases[index];
            let (mut rendered, uploads, chart) =
                release.run(operation, releases).map_err(|failure| release.explain(failure))?;
            if options.no_hooks {
                hooks::leave_out(&mut rendered.documents);
            }
            let findings = std::mem::take(&mut rendered.findings);
            let is_valid = options.findings.verdict(&findings) == Verdict::Fine;
            let result = is_valid.then(|| finish(release, &chart, rendered)).transpose()?;
            Ok((findings, uploads, result))
        };
        let (mut failures, mut destinations) = (Vec::new(), Destinations::default());
        in_order(all, work, |result: Result<(Vec<Finding>, _, Option<T>), Failure>| {
            let release = &self.releases[done];
            let clash = clashes.next_if(|(clashing, _)| std::ptr::eq(*clashing, release)).map(|(_, finding)| finding);
            let result = result.and_then(|(mut findings, uploads, result)| {
                findings.extend(destinations.add(&release.file, uploads));
                report.add(&release.file, clash.into_iter().chain(findings).collect());
                result.map_or(Ok(()), &mut collect)
            });
            done += 1;
            if done % 50 == 0 {
                progress.show(done as u64, all as u64);
            }
            failures.extend(result.err().map(|failure| failure.to_string()));
            failures.len() < MAX_FAILURES
        });
        progress.end();
        if failures.is_empty() {
            return Ok(report);
        }
        report.print("");
        // A broken chart or an interruption gives the same cause for each release.
        let cause = |text: &str| text.split_once(FAILS).map_or(text, |(_, cause)| cause).to_owned();
        failures.dedup_by_key(|text| cause(text));
        Err(Failure::list(&failures))
    }
}

impl ReleaseFile {
    /// Adds the release's name to a failure that lacks it.
    fn explain(&self, failure: Failure) -> Failure {
        let text = failure.to_string();
        if text.contains(&self.file) { failure } else { Failure::new(format!("{}{FAILS}{text}", self.file)) }
    }

    /// Returns the result, the places of the release's uploads, and the name of its chart.
    fn run(&self, operation: Operation, releases: &Releases<'_>) -> Result<(Rendered, Vec<Upload>, String), Failure> {
        let own_file = (self.file.clone(), files::read(&self.file)?);
        let files = self.shared.iter().map(|file| &**file).chain([&own_file]).collect();
        let release =
            releases.get(&OwnParts { name: Some(&self.name), namespace: self.namespace.as_deref(), files })?;
        let (rendered, uploads) = release.run_with_uploads(operation)?;
        Ok((rendered, uploads, release.chart().info().name.clone()))
    }
}
