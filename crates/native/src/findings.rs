//! Findings located in the text of the values: line, column, and the layers that were overridden.

mod quotes;

use rqchart_core::internal::diagnostic::{Code, Finding, MAX_FINDINGS};
use rqchart_core::internal::schema::Reference;

use crate::values::{Merged, secrets, too_many_findings};
pub use quotes::mark_free_text;
pub(crate) use quotes::{mark_in_manifest, show_names};

const DISK_SIZE: &str = "/storage/size";

/// Whether all of the text could be read. If not, findings about the rest would mislead.
pub fn is_readable(merged: &Merged<'_>) -> bool {
    let unreadable = [Code::InvalidUtf8, Code::YamlSyntax, Code::YamlLimit, Code::NotAMapping, Code::SetSyntax];
    !merged.findings().iter().any(|finding| finding.is_error() && unreadable.contains(&finding.code))
}

/// Locates a finding: where the value that it is about was written, and which values that one replaced.
pub fn locate(mut finding: Finding, merged: &Merged<'_>) -> Finding {
    let location = match finding.code {
        _ if finding.path.is_empty() => return finding, // it may have a place in a file of the chart
        Code::UnknownKey | Code::InvalidName => merged.locate_key(&finding.path),
        Code::InvalidQuantity if is_outgrown_default(&finding.path, merged) => merged.locate(DISK_SIZE),
        _ => merged.locate(&finding.path),
    };
    finding.overrides = if location.is_some() { merged.overridden(&finding.path) } else { Vec::new() };
    finding.location = location;
    finding
}

/// Whether a size that must hold backups still has its default. Then the disk that the user has set is the cause.
fn is_outgrown_default(path: &str, merged: &Merged<'_>) -> bool {
    let is_set = |path: &str| merged.values().pointer(path).is_some();
    let holds_backups = path.ends_with("/limits/ephemeral-storage") || path == "/backup/scheduled/volume/size";
    holds_backups && !is_set(path) && is_set(DISK_SIZE)
}

/// Locates findings, adds those about the text itself, and returns all in the order of the text.
pub(crate) fn locate_all(findings: Vec<Finding>, merged: &Merged<'_>) -> Vec<Finding> {
    let located = limited(findings).into_iter().map(|finding| locate(finding, merged));
    sort_by_location(limited(merged.findings().iter().cloned().chain(located).collect()))
}

/// Whether a finding stops rendering.
pub fn has_error(findings: &[Finding]) -> bool {
    findings.iter().any(Finding::is_error)
}

/// Keeps [`MAX_FINDINGS`], errors first. Without an error all stay, because each warning can decide an exit code.
pub(crate) fn limited(findings: Vec<Finding>) -> Vec<Finding> {
    if findings.len() <= MAX_FINDINGS || !has_error(&findings) {
        return findings;
    }
    // Joined lists may have been cut already.
    let (errors, warnings): (Vec<_>, Vec<_>) =
        findings.into_iter().filter(|it| !marks_cut(it)).partition(Finding::is_error);
    errors.into_iter().chain(warnings).take(MAX_FINDINGS).chain([too_many_findings()]).collect()
}

/// Whether a finding of a long list stands for those that were cut off. Other limits have a place in the values.
fn marks_cut(finding: &Finding) -> bool {
    finding.code == Code::YamlLimit && finding.path.is_empty() && finding.location.is_none()
}

/// Sorts findings by source, line and column. Findings without a location come last.
pub(crate) fn sort_by_location(mut findings: Vec<Finding>) -> Vec<Finding> {
    let mut sources: Vec<String> = Vec::new();
    for location in findings.iter().filter_map(|finding| finding.location.as_ref()) {
        if !sources.contains(&location.source) {
            sources.push(location.source.clone());
        }
    }
    findings.sort_by_cached_key(|finding| match &finding.location {
        Some(at) => (sources.iter().position(|source| *source == at.source).unwrap_or(0), at.line, at.column),
        None => (usize::MAX, 0, 0),
    });
    findings
}

/// Removes secrets from messages and from the lines that findings show, because reports are kept in logs.
pub(crate) fn hide_secrets(findings: &mut [Finding], merged: &Merged<'_>) {
    if findings.is_empty() {
        return;
    }
    let secrets = secrets::find(merged.values(), Reference::built_in());
    let mask = merged.mask(&secrets);
    let is_unreadable = !is_readable(merged);
    for finding in findings {
        if finding.code == Code::AmbiguousScalar && secrets.contains(&finding.path) {
            "YAML 1.1 and YAML 1.2 read this differently".clone_into(&mut finding.message);
            finding.hint = Some("put it in quotes".to_owned());
        }
        let own = merged.values().pointer(&finding.path).and_then(|value| value.as_str());
        if let Some(text) = own.filter(|text| secrets::contains_secret(text)) {
            finding.hide(&quotes::quotes(finding, text));
        }
        for location in finding.location.iter_mut().chain(&mut finding.overrides) {
            mask.apply(location);
            if is_unreadable {
                secrets::mask_after_name(&mut location.text);
            }
        }
    }
}

/// Returns the message of a finding about an object, after its field if it has one.
pub(crate) fn with_field(finding: &Finding) -> String {
    if finding.path.is_empty() {
        finding.message.clone()
    } else {
        format!("{}: {}", finding.dotted_path(), finding.message)
    }
}

#[cfg(test)]
mod tests {
    use rqchart_core::release::{KubeVersion, Release};
    use rqchart_core::rules;
    use serde_json::Value;

    use crate::Rendered;
    use crate::input::run;
    use crate::values::{Layer, merge};

    /// What is found in values, without what a chart adds to it.
    fn found(layers: &[Layer<'_>]) -> Vec<crate::Finding> {
        let chart = crate::Chart::embedded().info().clone();
        let release = Release::new("rqdb", "default", chart.clone(), KubeVersion::DEFAULT);
        let work = |values: &Value, release: &Release| {
            let values = rqchart_core::schema::read(values);
            let topology = values.map(|values| rqchart_core::topology::Topology::from_values(values, release));
            Ok(Rendered::failed(topology.map_or_else(|findings| findings, |topology| rules::findings(&topology))))
        };
        run(&merge(layers), release, &chart, work).unwrap().findings
    }

    #[test]
    fn a_default_that_a_larger_disk_outgrows_is_reported_at_the_disk() {
        let text =
            b"backup: {automatic: {s3: {bucket: abc, path: a, credentialsSecret: {name: a}}}}\nstorage: {size: 100Gi}\n";
        let findings = found(&[Layer::File { name: "v.yaml", text }]);
        let finding = findings.iter().find(|it| it.path == "/resources/limits/ephemeral-storage").unwrap();
        assert_eq!(finding.location.as_ref().unwrap().line, 2);
        assert_eq!(finding.hint.as_deref(), Some("set resources.limits.ephemeral-storage to 27Gi or more"));
    }

    #[test]
    fn secrets_are_in_no_finding_nor_in_the_line_that_it_shows() {
        let file = |text: &'static str| Layer::File { name: "v.yaml", text: text.as_bytes() };
        for layers in [
            vec![file("auth:\n  probePassword: hid:den\n")],
            vec![file(
                "auth: {users: [{username: ada, password: hidden, permisions: [all]}], memberPassword: 'hidden'}\n",
            )],
            vec![file("auth: {users: [{username: ada, pasword: hidden, permissions: [all]}]}\n")],
            vec![file("auth: {users: [ada:hidden], probePassword: 0471, memberPassword: 471}\n")],
            vec![Layer::SetString("auth.probePassword=hid:den")],
            vec![Layer::SetString("auth.probePassword=hidden,replicas=x")],
            // So is what could not be read, or is of another type.
            vec![file("auth: {probePassword: \"hidden\n")],
            vec![file("replicas: 3\nauth: {users: [{password: hidden, permissions: [all}]}\n")],
            vec![file("auth: [probePassword, hidden]\n")],
            vec![Layer::SetJson("auth={\"probePassword\":\"hidden\",}")],
            vec![Layer::SetJson("auth.probePassword=hidden")],
            vec![Layer::Set("auth.probePassword[0=hidden")],
            vec![file(
                "backup: {scheduled: {schedule: '@daily', remote: {type: b2, path: a, options: {key: hidden}}}}\n",
            )],
            // What was replaced is shown, too.
            vec![file("auth: {probePassword: hidden}\n"), Layer::SetString("auth.probePassword=hid:den")],
            vec![file(
                "patches: [{kind: Secret, json: [{op: test, path: /data, value: hidden}, {op: tast, path: /a}]}]\n",
            )],
        ] {
            let findings = found(&layers);
            assert!(findings.iter().any(|finding| finding.location.is_some()), "{layers:?}: {findings:?}");
            let text = format!("{findings:?}");
            let secrets = ["hidden", "hid:den", "471", "313"]; // 0471 in octal
            assert!(!secrets.iter().any(|secret| text.contains(secret)), "{text}");
        }
        let at = found(&[Layer::SetString("auth.probePassword=hid:den")]).remove(0).location.unwrap();
        assert_eq!((at.column, at.length, &*at.text), (20, 7, "auth.probePassword=*******"));
    }
}
