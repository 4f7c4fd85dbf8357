//! Rules about the SQL for the first start.

use crate::diagnostic::{Blocker, Code, Finding, Report};
use crate::settings::InitSql;
use crate::sql::{self, Pragma, Statement, Volatile};
use crate::topology::limits::LARGE_STACKS;
use crate::topology::{Place, Topology};

/// `kubectl apply` repeats the ConfigMap in an annotation, which may have 256 kB. The scripts and escapes take some of that.
const MAX_TEXT: usize = 100_000;

pub(super) fn source(topology: &Topology, findings: &mut Vec<Finding>) {
    let settings = &topology.settings.init_sql;
    if settings.sources() > 1 {
        let message = "the SQL can come from only one place";
        findings.error(Code::Contradiction, "/initSql", message).hint("keep one of text, configMapName and secretName");
    } else if settings.config_map_name.is_none()
        && settings.secret_name.is_none()
        && settings.key != InitSql::default().key
    {
        let message = "this has no effect without a ConfigMap or Secret";
        findings.error(Code::UnusedValue, "/initSql/key", message).hint("set configMapName or secretName");
    }
    if let Some(length) = settings.text.as_ref().map(String::len).filter(|length| *length > MAX_TEXT) {
        let message = format!("the SQL has {length} bytes; {MAX_TEXT} are allowed");
        let hint = "put it into a ConfigMap, and set configMapName";
        findings.error(Code::OutOfRange, "/initSql/text", message).hint(hint);
    }
}

pub(super) fn with_restore(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.settings.init_sql.sources() > 0 && !topology.backup.begins_with.is_empty() {
        let message = "the SQL never runs, because a new cluster restores a backup";
        findings.warning(Code::UnusedValue, "/initSql", message).hint("remove it, or remove restore");
    }
}

/// Pod 0 keeps the upload under another name, but doesn't load it.
pub(super) fn with_uploads(topology: &Topology, findings: &mut Vec<Finding>) {
    let (backup, settings) = (&topology.backup, &topology.settings);
    let outlasts_disk = |(_, place): &(&str, Place)| match place {
        Place::File(file) => !file.dir.as_str().starts_with("/rqlite/file/"),
        Place::S3(_) | Place::Gcs(_) => true,
    };
    let runs = settings.init_sql.sources() > 0 && backup.begins_with.is_empty();
    if runs && backup.uploads.first().is_some_and(outlasts_disk) && !settings.backup.automatic.timestamp {
        let message = "if all disks are lost, clients get the rows of initSql until somebody loads the kept upload of backup.automatic";
        let hint = "after the first upload, replace initSql by restore from the same object";
        findings.warning(Code::Contradiction, "/initSql", message).hint(hint);
    }
}

/// `init.sh` leaves these out where the SQL begins with them.
pub(super) fn pragmas(topology: &Topology, findings: &mut Vec<Finding>) {
    let pragmas = statements(topology).map_while(|statement| Pragma::parse(statement.text));
    let names: Vec<_> = pragmas.filter(Pragma::sets_storage).map(|pragma| pragma.name).collect();
    if !names.is_empty() {
        let message =
            format!("PRAGMA {} has no effect, because rqlite decides how the file is written", names.join(" and "));
        findings.warning(Code::UnusedValue, "/initSql/text", message).hint("remove it from the SQL");
    }
}

/// The SQL itself runs on one node, so only its defaults and triggers matter: they run on each node for later writes.
pub(super) fn hazards(topology: &Topology, findings: &mut Vec<Finding>) {
    let hazards: Vec<_> = statements(topology).flat_map(|statement| sql::hazards(statement.text)).collect();
    for source in [Volatile::Random, Volatile::Time] {
        let first = statements(topology).find(|it| sql::hazards(it.text).iter().any(|it| it.source == source));
        if let Some((first, summary)) = first.zip(sql::summarize(&hazards, source)) {
            let message = format!("line {} of the SQL: {summary}", first.line);
            findings.warning(Code::InvalidValue, "/initSql/text", message).hint(source.advice());
        }
    }
}

/// The private node of `init.sh` would crash at each attempt.
pub(super) fn depth(topology: &Topology, findings: &mut Vec<Finding>) {
    let (name, value) = LARGE_STACKS;
    if topology.voters.pod.env.iter().any(|it| it.name.as_str() == name && it.value.as_deref() == Some(value)) {
        return;
    }
    if let Some((line, risk)) = statements(topology).find_map(|it| Some((it.line, sql::too_deep(it.text)?))) {
        let hint = format!("write the rows with VALUES, or remove {name} from extraEnv");
        let message = format!("line {line} of the SQL: {risk}");
        findings.warning(Code::InvalidValue, "/initSql/text", message).blocks(Blocker::Probable).hint(hint);
    }
}

fn statements(topology: &Topology) -> impl Iterator<Item = Statement<'_>> {
    sql::statements(topology.settings.init_sql.text.as_deref().unwrap_or_default())
}
