//! Commands that render, try and apply manifests, with kubectl or Helm.

use super::{Shell, quoted};
use crate::plan::model::action::DryRun;
use crate::plan::model::source::{Source, with_arguments};
use crate::plan::model::target::{HelmRelease, Manifests};

/// Helm 4 needs this flag after a step has changed a field, and Helm 3 doesn't have it.
const FORCE: &str = "$(helm upgrade --help | grep -o -m 1 -e --force-conflicts)";

/// The command that prints the manifests, unless they are files.
pub(super) fn render(manifests: &Manifests) -> Option<String> {
    Some(manifests.source.command()? + &settings(manifests))
}

/// The flag for the settings that get other values, after a space.
fn settings(manifests: &Manifests) -> String {
    if manifests.settings.is_empty() { String::new() } else { format!(" --set {}", manifests.settings.join(",")) }
}

/// The command that exports the manifests as a chart, if they come from values. `folder` is a shell word.
pub(super) fn export(manifests: &Manifests, folder: &str) -> Option<String> {
    let Source::Rqchart(arguments) = &manifests.source else { return None };
    Some(format!("{}{} -d {folder}", with_arguments("rqchart export helm", arguments), settings(manifests)))
}

impl Shell<'_> {
    fn helm(self) -> String {
        format!("helm{}", self.context.flags_with("--kube-context"))
    }

    /// An upgrade deletes whatever the new chart lacks, such as the other parts of an umbrella chart.
    pub(super) fn is_exported(self, HelmRelease { name, namespace }: &HelmRelease) -> String {
        format!("{} get metadata {} -n {} | grep -x 'CHART: rqlite'", self.helm(), quoted(name), quoted(namespace))
    }

    /// The place of manifests that the script has rendered, as a shell word.
    pub(super) fn rendered(self, manifests: &Manifests, ending: &str) -> Option<String> {
        let number = self.script?.iter().position(|known| *known == manifests)? + 1;
        Some(format!(r#""$work/manifests-{number}{ending}""#))
    }

    /// Gives manifests to kubectl. It fails without any, so a failed rendering is noticed.
    pub(super) fn with_manifests(self, verb: &str, manifests: &Manifests) -> String {
        let kubectl = self.kubectl();
        match (self.rendered(manifests, ".yaml"), render(manifests), &manifests.source) {
            (Some(file), ..) => format!("{kubectl} {verb} -f {file}"),
            (None, Some(command), _) => format!("{command} | {kubectl} {verb} -f -"),
            (None, None, Source::Files(files)) => format!("{kubectl} {verb} {files}"),
            (None, None, _) if self.script.is_none() => format!("{kubectl} {verb} -f NEW"),
            (None, None, _) => format!(r#"{kubectl} {verb} -f "$NEW""#),
        }
    }

    pub(super) fn dry_run(self, manifests: &Manifests, dry_run: DryRun) -> String {
        let parse = self.with_manifests("create --dry-run=client", manifests);
        match dry_run {
            DryRun::Apply => self.with_manifests("apply --dry-run=server", manifests),
            DryRun::Parse => parse,
            // The server validates an object before it finds that it "already exists", or that its port is "already allocated".
            DryRun::Create => {
                let create = self.with_manifests("create --dry-run=server", manifests);
                format!(
                    "{parse} && {create} 2>&1 | awk '/^Error|^error|is invalid/ && !/already/ {{ print; bad = 1 }} END {{ exit bad }}'"
                )
            }
        }
    }

    /// The command that succeeds if these manifests are applied. Helm adds labels, which kubectl would take for a difference.
    pub(super) fn is_applied(self, manifests: &Manifests, helm: Option<&HelmRelease>) -> String {
        let Some(release) = helm else { return format!("{} >/dev/null 2>&1", self.with_manifests("diff", manifests)) };
        let (name, namespace) = (quoted(&release.name), quoted(&release.namespace));
        let chart = self.rendered(manifests, "").filter(|chart| export(manifests, chart).is_some());
        let new =
            chart.map(|chart| format!("helm template {name} {chart} -n {namespace}")).or_else(|| render(manifests));
        format!(r#"[ "$({} get manifest {name} -n {namespace})" = "$({})" ]"#, self.helm(), new.unwrap_or_default())
    }

    pub(super) fn helm_upgrade(self, manifests: &Manifests, release: &HelmRelease) -> String {
        let (name, namespace) = (quoted(&release.name), quoted(&release.namespace));
        let helm = self.helm();
        let upgrade = |chart: &str| format!("{helm} upgrade {name} {chart} -n {namespace} {FORCE}");
        match (export(manifests, r#""$chart""#), self.rendered(manifests, "")) {
            (Some(_), Some(chart)) => upgrade(&chart),
            (Some(export), None) => {
                format!(
                    r#"(chart=$(mktemp -d) && trap 'rm -r "$chart"' EXIT && {export} && {})"#,
                    upgrade(r#""$chart""#)
                )
            }
            (None, _) => {
                let arguments = if let Source::Helm(arguments) = &manifests.source { arguments } else { "" };
                format!("{} {FORCE}", with_arguments(&format!("{helm} upgrade"), arguments))
            }
        }
    }
}
