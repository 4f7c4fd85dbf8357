//! Rules about the SQL for the first start.

use crate::diagnostic::{Code, Diagnostic};
use crate::settings::InitSql;
use crate::topology::Topology;

/// `kubectl apply` repeats the ConfigMap in an annotation, which may have 256 kB. The scripts and escapes take some of that.
const MAX_TEXT: usize = 100_000;

pub(super) fn source(topology: &Topology, findings: &mut Vec<Diagnostic>) {
    let settings = &topology.settings.init_sql;
    if settings.sources() > 1 {
        let finding = Diagnostic::error(Code::Contradiction, "/initSql", "the SQL can come from only one place");
        findings.push(finding.with_hint("keep one of text, configMapName and secretName"));
    } else if settings.config_map_name.is_none()
        && settings.secret_name.is_none()
        && settings.key != InitSql::default().key
    {
        let finding =
            Diagnostic::error(Code::UnusedValue, "/initSql/key", "this has no effect without a ConfigMap or Secret");
        findings.push(finding.with_hint("set configMapName or secretName"));
    }
    if let Some(length) = settings.text.as_ref().map(String::len).filter(|length| *length > MAX_TEXT) {
        let message = format!("the SQL has {length} bytes; {MAX_TEXT} are allowed");
        let finding = Diagnostic::error(Code::OutOfRange, "/initSql/text", message);
        findings.push(finding.with_hint("put it into a ConfigMap, and set configMapName"));
    }
}

pub(super) fn with_restore(topology: &Topology, findings: &mut Vec<Diagnostic>) {
    if topology.settings.init_sql.sources() > 0 && !topology.backup.begins_with.is_empty() {
        let message = "the SQL never runs, because a new cluster restores a backup";
        findings.push(
            Diagnostic::warning(Code::UnusedValue, "/initSql", message).with_hint("remove it, or remove restore"),
        );
    }
}
