//! What a change does to the release's own chart. Its plan only says that some objects are no longer rendered.

use rqchart::internal::yaml_string;
use rqchart::{Manifest, Target, render};
use rqchart_core::internal::plan::BUILT_IN_CHART;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::plan::ChartChange;

use super::desired::Desired;
use super::ids::DROPPED_CHART;
use crate::connect::kubernetes::reference;
use crate::error::Obstacle;
use crate::observe::revision::{OwnChart, Revision, RevisionChart, applied_revisions};

/// Returns both charts, if they differ. The old one is `None` if the revision has stored none.
pub(super) fn change(history: &[Revision], desired: &Desired) -> Option<ChartChange> {
    let old = applied_revisions(history).next_back().and_then(|last| last.chart.own());
    let new = match (old, &desired.chart) {
        (None, None) => return None,
        (Some(old), Some(new)) if old.has_same_files(new) => return None,
        (_, Some(new)) => new.to_string(),
        (Some(_), None) => BUILT_IN_CHART.to_owned(),
    };
    Some(ChartChange::new(old.map(ToString::to_string), new))
}

/// Refuses a change that leaves the release's own chart behind.
pub(super) fn check_dropped(history: &[Revision], desired: &Desired, target: &Target) -> Option<Obstacle> {
    describe_loss(history, desired, target).map(|message| Obstacle::new(DROPPED_CHART, message))
}

fn describe_loss(history: &[Revision], desired: &Desired, target: &Target) -> Option<String> {
    let last = applied_revisions(history).next_back()?;
    let is_missing = |object: &Manifest, others: &[Manifest]| {
        !others.iter().any(|it| it.name == object.name && it.group_kind().is(object.group_kind()))
    };
    let mut deleted = last.objects_and_hooks().0;
    deleted.retain(|object| !object.is_prerendered() && is_missing(object, &desired.objects));
    let (number, is_rollback) = (last.number, desired.intent.is_rollback());
    let RevisionChart::Own(old) = &last.chart else {
        // If it has an unknown chart, its objects give that away.
        if desired.chart.is_some() || is_rollback || deleted.is_empty() {
            return None;
        }
        let built_in = render(last.values.clone(), target).ok()?.objects();
        deleted.retain(|object| is_missing(object, &built_in));
        deleted.first()?;
        return Some(format!(
            "this deletes {}, which revision {number} didn't get from the built-in chart. If it has a chart of its own, add {}",
            names(&deleted),
            line_to_add(None)
        ));
    };
    let new = match &desired.chart {
        Some(new) if new.name == old.name => return None,
        Some(new) => format!("the chart {new}"),
        None => BUILT_IN_CHART.to_owned(),
    };
    let deletion = if deleted.is_empty() { String::new() } else { format!(", and deletes {}", names(&deleted)) };
    let advice = match (is_rollback, &desired.chart) {
        (false, None) => {
            format!(". To keep the chart, add --reuse-application or --chart, or add {}", line_to_add(Some(old)))
        }
        _ => String::new(),
    };
    Some(format!("revision {number} has the chart {old}. This change replaces it by {new}{deletion}{advice}"))
}

fn line_to_add(chart: Option<&OwnChart>) -> String {
    match chart.and_then(|chart| chart.source.as_deref()) {
        Some(source) => format!("this line to the values file:\n  chart: {}", yaml_string(source)),
        None => "this line to the values file, with the chart's path from there or its oci:// address:\n  chart: PATH"
            .to_owned(),
    }
}

fn names(objects: &[Manifest]) -> String {
    objects.iter().map(reference).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::manifest;
    use crate::observe::revision::chart::example;
    use crate::observe::revision::{RevisionStatus, examples};

    #[test]
    fn only_a_change_that_leaves_a_chart_behind_is_refused() {
        let desired = |chart: Option<&str>, values: &str| {
            let mut desired =
                Desired::from_manifests("rqlite", &render(values, &Target::default()).unwrap(), json!({}));
            desired.chart = chart.and_then(|name| OwnChart::new(&example(name, ""), &json!({}), &json!({})));
            desired
        };
        let refusal = |old: Option<&str>, has_own_object: bool, new: &Desired| {
            let (mut history, mut old) = (examples(&[RevisionStatus::Succeeded]), desired(old, ""));
            let own = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "own" } });
            old.objects.extend(has_own_object.then(|| manifest(own)));
            history[0].objects = old.objects.into_iter().map(|it| it.object).collect();
            (history[0].chart, history[0].values) = (RevisionChart::new(old.chart), old.values);
            describe_loss(&history, new, &Target::default()).unwrap_or_default()
        };
        assert_eq!(refusal(Some("shop"), true, &desired(Some("shop"), "")), "");
        assert_eq!(refusal(None, false, &desired(None, "networkPolicy: {enabled: false}")), "");
        let dropped = refusal(Some("shop"), true, &desired(None, ""));
        assert!(
            dropped.contains(
                "shop 1.0.0. This change replaces it by the built-in chart, and deletes ConfigMap/own. To keep"
            )
        );
        assert!(refusal(Some("shop"), false, &desired(Some("blog"), "")).ends_with("by the chart blog 1.0.0"));
        assert!(refusal(None, true, &desired(None, "")).starts_with("this deletes ConfigMap/own, which revision 1"));
    }
}
