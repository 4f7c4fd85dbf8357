//! `rqchart lint FILE…`: each file is a cluster, or a set of finished manifests.

use std::collections::BTreeSet;
use std::path::Path;

use rqchart::Target;
use rqchart::check::{Finished, check_files};
use rqchart::internal::uploads::Destinations;
use rqchart::internal::{objects, pruning_notes};
use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::plan::quoted;
use rqchart_core::internal::rules::elsewhere::{UNREAD_CHART, UNREAD_VALUES};

use super::LintArgs;
use crate::failure::Failure;
use crate::input::content::Content;
use crate::input::files::{self, display_name, release_name};
use crate::release::cluster_objects::ClusterObjects;
use crate::release::{Operation, OwnParts, Releases};
use crate::render::{self, parallel};
use crate::report::{self, Checked};

/// Checks each file, in the order of the arguments. `release` is the name for all of them, if the user gave one.
///
/// Also returns notes about what couldn't be checked.
pub(super) fn check(
    args: &LintArgs,
    release: Option<&str>,
    files: &[&str],
) -> Result<(Vec<Checked>, Vec<String>), Failure> {
    let releases = Releases::read(&args.place, &args.values)?;
    let contents = read(args, files)?;
    let target = Target { api_versions: args.place.api_versions.clone(), ..Target::default() };
    let (_, api_versions) = target.versions().map_err(|findings| Failure::findings(&findings))?;
    let check_file = |(name, content): &(&str, Content)| -> Result<_, Failure> {
        match content {
            Content::Values(files) => {
                let name = release.map_or_else(|| release_name(name), |name| Some(name.to_owned()));
                let own = OwnParts { name: name.as_deref(), namespace: None, files: files.iter().collect() };
                let (rendered, uploads) = releases.get(&own)?.run_with_uploads(Operation::Lint)?;
                Ok((render::notes::find(&rendered), rendered.findings, uploads, None))
            }
            Content::Manifests(files, _) => {
                let texts: Vec<_> = files.iter().map(|(name, text)| (display_name(name), text.as_str())).collect();
                let mut finished = check_files(&texts, &api_versions);
                let mut findings = std::mem::take(&mut finished.findings);
                let mut uploads = rqchart::internal::check::take_uploads(&mut finished);
                if finished.clusters > 0 {
                    let clusters = ClusterObjects::render(files, releases.charts(), &args.place)?;
                    uploads.extend(clusters.uploads());
                    findings.extend(clusters.findings);
                }
                Ok((pruning_notes(texts.iter().map(|(_, text)| *text)), findings, uploads, Some(finished)))
            }
            Content::Chart(..) | Content::Release(_) => unreachable!("`read` refuses them"),
        }
    };
    let results = report::while_working("Checking the files", || parallel::map(&contents, check_file));
    let (mut checked, mut finished, mut about_claims) = (Vec::new(), Vec::new(), BTreeSet::new());
    let mut destinations = Destinations::default();
    for (name, result) in files.iter().map(|file| display_name(file)).zip(results) {
        let (own_notes, mut findings, uploads, manifests) = result?;
        about_claims.extend(own_notes);
        findings.extend(destinations.add(name, uploads));
        checked.push(Checked { file: Some(name.to_owned()), findings });
        finished.extend(manifests.map(|manifests| (name, manifests)));
    }
    Ok((checked, about_claims.into_iter().chain(notes(&finished)).collect()))
}

/// Returns a warning if the name of a release is also that of a folder or file with values.
pub(super) fn unread_values(name: &str) -> Option<Finding> {
    let hint = match Content::read(name).ok()? {
        Content::Manifests(files, Some(_)) => {
            let values = files.iter().filter(|(_, text)| !objects::is_manifests(text)).map(|(file, _)| Path::new(file));
            let is_fleet = values.clone().any(|file| file.file_stem().is_some_and(|stem| stem == "values"));
            let pattern =
                |file: &Path| Some(format!("{}/*.{}", quoted(file.parent()?.to_str()?), file.extension()?.to_str()?));
            let patterns: BTreeSet<_> = values.filter_map(pattern).collect();
            let fleet = if is_fleet { format!(", or rqchart lint --fleet {name}") } else { String::new() };
            patterns.first()?;
            format!("run rqchart lint {}{fleet}", Vec::from_iter(patterns).join(" "))
        }
        Content::Values(files) if serde_yaml::from_slice::<serde_yaml::Mapping>(&files[0].1).is_ok() => {
            format!("run rqchart lint ./{name}")
        }
        _ => return None,
    };
    let message = format!("{name} was taken for the name of a release, so its values weren't checked");
    Some(Finding::warning(Code::UnusedValue, "", message).with_hint(hint).with_rule(&UNREAD_VALUES))
}

/// Returns a warning if the name of a release is also that of a folder with a chart. One for Helm may well have that name.
pub(super) fn unread_chart(name: &str) -> Option<Finding> {
    let folder = Path::new(name);
    let extends = files::read_text(folder.join("Chart.yaml").to_str()?).ok()?.contains("extends");
    let mut templates = files::entries(&folder.join("templates")).into_iter().flatten();
    (extends || templates.any(|entry| entry.path().extension().is_some_and(|end| end == "tera"))).then_some(())?;
    let message = format!("{name} was taken for the name of a release, so the chart in that folder wasn't checked");
    let warning = Finding::warning(Code::UnusedValue, "", message).with_hint(format!("add --chart {}", quoted(name)));
    Some(warning.with_rule(&UNREAD_CHART))
}

/// Reads all files, and reports all that can't be used.
fn read<'f>(args: &LintArgs, files: &[&'f str]) -> Result<Vec<(&'f str, Content)>, Failure> {
    let (mut contents, mut failures) = (Vec::new(), Vec::new());
    for file in files {
        if file.starts_with("oci://") {
            failures.push("to check values with a chart in a registry, write --chart before its address".to_owned());
            continue;
        }
        match Content::read(file).and_then(|content| refuse_unusable(args, file, content)) {
            Ok(content) => contents.push((*file, content)),
            Err(failure) => failures.push(failure.to_string()),
        }
    }
    if failures.is_empty() { Ok(contents) } else { Err(Failure::list(&failures)) }
}

/// Returns the content unless `lint` can't check it.
fn refuse_unusable(args: &LintArgs, name: &str, content: Content) -> Result<Content, Failure> {
    let folder = Path::new(name);
    let reason = match &content {
        Content::Chart(..) => format!("is a chart: to check values with it, write --chart {name}"),
        Content::Manifests(files, _) if !files.iter().any(|(_, text)| objects::is_manifests(text)) => {
            format!("is a folder with values: name its files, such as {}", folder.join("*.yaml").display())
        }
        Content::Release(_) => "has both values and manifests: give the manifests with -f".to_owned(),
        Content::Manifests(..) if !args.values.is_empty() => {
            "consists of manifests, so value flags can't change it".to_owned()
        }
        _ => return Ok(content),
    };
    Err(Failure::new(format!("{name} {reason}")))
}

/// Says what the checks of manifests leave open, so that a file without findings isn't taken for more than it is.
fn notes(finished: &[(&str, Finished)]) -> Vec<String> {
    let finished: Vec<_> = finished.iter().filter(|(_, finished)| finished.objects > finished.clusters).collect();
    let Some((first, _)) = finished.first() else { return Vec::new() };
    let files = match finished.len() {
        1 => (*first).to_owned(),
        count => format!("{first} and {} more", count - 1),
    };
    let mut notes = vec![format!(
        "only the objects were checked in {files}, not the settings behind them, such as the number of voters: for that, check \
         the values"
    )];
    if let Some((file, _)) = finished.iter().find(|(_, finished)| !finished.has_release) {
        notes.push(format!(
            "{file} has no scripts of an rqlite release, so names inside of texts weren't compared with those of the objects"
        ));
    }
    if let Some((folder, _)) = finished.iter().find(|(name, _)| Path::new(name).join("kustomization.yaml").exists()) {
        notes.push(format!(
            "{folder} was checked without its kustomization.yaml; to check the result, use kubectl kustomize {folder} | rqchart lint -"
        ));
    }
    let needed: BTreeSet<_> = finished.iter().flat_map(|(_, finished)| &finished.needed).map(String::as_str).collect();
    if !needed.is_empty() {
        let needed: Vec<_> = needed.into_iter().collect();
        notes.push(format!("these objects must be in the cluster already: {}", needed.join(", ")));
    }
    notes
}
