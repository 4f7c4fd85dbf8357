//! Plans for changes of manifests, and the running release that they are for.

use rqchart::Manifest;
use rqchart::internal::plan::{Comparison, RunningRelease};
use rqchart::internal::{import, objects, plan};
use rqchart_core::diagnostic::Finding;
use rqchart_core::internal::plan::{
    ConsequenceKind, GitOps, KubeContext, Plan, Source, Sources, consequences_for_reading,
};
use rqchart_core::release::KubeVersion;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::changes::{DiffRequest, new_warnings};
use super::commands::Tool;
use super::preview::PageFinding;
use super::request::ReleaseTarget;
use super::settings::{ChangedSetting, changed_settings};

/// The manifests before and after a change.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct PlanRequest {
    old: String,
    new: String,
    /// The arguments with which `rqchart template` renders the new manifests.
    arguments: String,
    /// The values of both sides, for the warnings that the change brings.
    #[serde(default)]
    values: Option<DiffRequest>,
}

/// A plan for a change.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct Planned {
    plan: Plan,
    /// The plan as Markdown, for a pull request.
    markdown: String,
    /// The steps as one shell script.
    script: String,
    /// How many of the first consequences are about lost protection.
    lost: usize,
    /// The warnings that only the new values have, unless they are among the consequences.
    warnings: Vec<PageFinding>,
    /// Whether `rqchart apply` can make the change: the release keeps its name, and no other tool manages it.
    can_apply: bool,
    /// The other tool that manages the release, if the old objects have its marks.
    manager: Option<Tool>,
    /// The settings that differ between the values of the request.
    settings: Vec<ChangedSetting>,
}

/// Parses manifests. The error has one line for each mistake.
pub(super) fn read(name: &str, text: &str) -> Result<Vec<Manifest>, String> {
    let message = |finding: &Finding| match &finding.location {
        Some(at) => format!("{name}, line {}: {}", at.line, finding.message),
        None => finding.message.clone(),
    };
    objects::parse_text(name, text).map_err(|findings| findings.iter().map(message).collect::<Vec<_>>().join("\n"))
}

/// Parses the output of kubectl. After a wrong name or namespace, that has no objects.
fn read_cluster(name: &str, text: &str) -> Result<Vec<Manifest>, String> {
    let objects = if text.trim_start().starts_with("No resources found") { Vec::new() } else { read(name, text)? };
    if objects.is_empty() && !text.trim().is_empty() {
        return Err("kubectl found nothing. Check the name and the namespace of the release in its command".to_owned());
    }
    Ok(objects)
}

/// Objects that may be those of a running release.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct RunningRequest {
    /// The output of `kubectl get`. Empty if there is none yet.
    old: String,
    /// The new manifests.
    new: String,
    /// The release to look for if `old` names none.
    release: ReleaseTarget,
}

/// A running release.
#[derive(Serialize, JsonSchema)]
pub(super) struct Running {
    /// The release that the objects belong to, or the one that was looked for.
    name: String,
    namespace: String,
    /// The command that prints all of its objects.
    command: String,
    /// What the objects may lack, if they aren't the whole output of that command.
    unseen: Option<String>,
    /// The values that its objects stand for, if they have one rqlite cluster.
    derived: Option<Derived>,
}

/// Values that were derived from the objects of a cluster.
#[derive(Serialize, JsonSchema)]
struct Derived {
    /// The text of values.yaml.
    text: String,
    /// The same as JSON.
    values: Value,
    /// Whether the objects are from this chart.
    own: bool,
    /// The release that they are for. A cluster of another chart is moved to a new one.
    name: String,
    namespace: String,
    /// Whether the values lack something, which their comments list.
    partial: bool,
}

/// Returns the release that objects belong to. A plan for the objects of several would delete or move the others.
fn only_release(objects: &[Manifest]) -> Result<Option<RunningRelease>, String> {
    let sets: Vec<_> = objects.iter().filter(|object| object.is_kind("StatefulSet")).cloned().collect();
    let mut releases = plan::running_releases(&sets);
    if releases.len() <= 1 {
        return Ok(releases.pop().or_else(|| plan::running_releases(objects).into_iter().next()));
    }
    let describe = |release: &RunningRelease| match &release.namespace {
        Some(namespace) => format!("{} in {namespace}", release.name),
        None => release.name.clone(),
    };
    let names: Vec<_> = releases.iter().map(describe).collect();
    Err(format!("the text has several releases: {}. Paste the objects of only one", names.join(", ")))
}

pub(super) fn running(request: &RunningRequest) -> Result<Running, String> {
    let RunningRequest { old, new, release: ReleaseTarget { name, namespace, .. } } = request;
    let (old, new) = (read_cluster("the pasted text", old)?, read("the new manifests", new)?);
    let found = only_release(&old)?;
    let name = found.as_ref().map_or(name, |release| &release.name).clone();
    let namespace = found.and_then(|release| release.namespace).unwrap_or_else(|| namespace.clone());
    let command = plan::get_all_command(&name, &namespace, &new);
    let unseen = plan::unseen_kinds(&old).filter(|_| !request.old.contains(plan::END_OF_OUTPUT));
    let about_fields = plan::unseen_fields(&old).map(|warning| format!("Warning: {warning}."));
    let imported = import::manifests::convert(&old, Some(&name)).or_else(|_| import::manifests::convert(&old, None));
    let derived = imported.ok().map(|mut imported| {
        imported.notes.extend(unseen.clone());
        Derived {
            text: imported.text(),
            values: imported.values,
            own: imported.is_own,
            name: imported.target.name,
            namespace: imported.target.namespace,
            partial: !imported.differences.is_empty(),
        }
    });
    let unseen = unseen.into_iter().chain(about_fields).reduce(|one, other| format!("{one} {other}"));
    Ok(Running { name, namespace, command, unseen, derived })
}

pub(super) fn plan(request: &PlanRequest) -> Result<Planned, String> {
    let (old, new) = (read_cluster("the old manifests", &request.old)?, read("the new manifests", &request.new)?);
    let release = request.values.as_ref().map(|values| &values.release);
    let version = release.and_then(|it| KubeVersion::parse(it.kube_version.as_deref()?));
    let chart = release.map(ReleaseTarget::renderer).transpose()?.and_then(|it| it.chart().change_from(None));
    let managers: Vec<_> = kept_sets(&old, &new).into_iter().map(manager).collect();
    let sources = Sources { old: Source::Unknown, new: Source::Rqchart(request.arguments.clone()) };
    let outcome = Comparison { old, new: new.clone(), listing: None, version, chart }.plan(|_| sources.clone())?;
    let script = outcome.script(&KubeContext::default());
    let mut plan = outcome.plan;
    plan.consequences = consequences_for_reading(&plan).cloned().collect();
    let lost = plan.consequences.iter().filter(|consequence| consequence.id.is_lost_protection()).count();
    let mut warnings = request.values.as_ref().map(new_warnings).transpose()?.unwrap_or_default();
    if plan.consequences.iter().any(|it| it.id == ConsequenceKind::NewWarning) {
        let reported = rqchart::internal::reported_rules(&new);
        warnings.retain(|warning| !reported.contains(&(warning.code, warning.rule.map(|rule| rule.id))));
    }
    Ok(Planned {
        markdown: plan::text::markdown(&plan),
        script,
        lost,
        warnings: warnings.into_iter().map(PageFinding::from).collect(),
        can_apply: managers.iter().any(Option::is_none),
        manager: managers.into_iter().flatten().next(),
        settings: request.values.as_ref().and_then(changed_settings).unwrap_or_default(),
        plan,
    })
}

fn manager(set: &Manifest) -> Option<Tool> {
    match plan::gitops(set) {
        Some(GitOps::ArgoCd(_)) => Some(Tool::Argo),
        Some(_) => Some(Tool::Flux),
        None => plan::has_helm_mark(set).then_some(Tool::Helm),
    }
}

/// Returns the old StatefulSets of this chart whose release keeps its name and namespace.
fn kept_sets<'a>(old: &'a [Manifest], new: &[Manifest]) -> Vec<&'a Manifest> {
    let is_own_set = |object: &&Manifest| object.is_kind("StatefulSet") && plan::scripts_of(object).is_some();
    let is_kept = |set: &Manifest| {
        new.iter().filter(is_own_set).any(|new| (new.release(), &new.namespace) == (set.release(), &set.namespace))
    };
    old.iter().filter(is_own_set).filter(|set| is_kept(set)).collect()
}
