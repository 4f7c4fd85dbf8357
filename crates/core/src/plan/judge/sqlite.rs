//! Rules about settings of SQLite. Raft replicates statements and not rows, so all nodes must run them in the same way.

use crate::plan::draft::{Draft, Phase};
use crate::plan::model::change::ObjectChange;
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::state::{Set, Strategy};

/// A query that returns a row for each corruption in the backup of a cluster without extensions.
pub(in crate::plan) const FIND_ALL_DAMAGE: &str = "SELECT * FROM pragma_integrity_check WHERE integrity_check <> 'ok'";
/// The same for a cluster that may have extensions. The query runs without them.
///
/// Findings about pages begin with `***`, and always count. Others end with the name of an index or a table. They don't count if that
/// table uses a function or collation that an extension such as ICU replaces.
pub(in crate::plan) const FIND_DAMAGE: &str = "SELECT integrity_check c FROM pragma_integrity_check WHERE c LIKE '***%' OR c <> 'ok' AND NOT EXISTS \
    (SELECT replace(t.sql,' (','(') s FROM sqlite_master i JOIN sqlite_master t USING(tbl_name) WHERE c LIKE '% '||i.name AND \
    (s LIKE '%lower(%' OR s LIKE '%upper(%' OR s LIKE '%collate%' OR lower(s) GLOB '*[^a-z_]like[^a-z_]*'))";
/// Parts of the errors with which SQLite refuses an integrity check because it lacks an extension. They don't mean corruption.
pub const MISSING_EXTENSION: [&str; 6] = [
    "no such function",
    "unknown function",
    "no such collation",
    "no such module",
    "no such tokenizer",
    "unknown tokenizer",
];

/// A change after which statements have other results, also those that are still in the Raft log.
pub(super) fn other_results(draft: &mut Draft<'_>, object: &ObjectChange, cause: &str) {
    let message = format!(
        "{cause}, so a statement can have other results. Nodes get different rows during the update, and when they replay the log"
    );
    draft.add_for(ConsequenceKind::RowsDiverge, object, message);
    let is_held = |set: &Set| set.is_rqlite() && matches!(set.strategy, Strategy::Rolling { partition: 1.. });
    if draft.new.sets.iter().any(is_held) {
        draft.stop("set updateStrategy.partition to 0");
    }
    // A loaded backup is an entry of the log, too. It replaces whatever the entries before it have left.
    if let Some((old, new)) = draft.voters() {
        draft.back_up(old);
        draft.restore(new);
    }
}

pub(super) fn new_extension(draft: &mut Draft<'_>, object: &ObjectChange) {
    let message = "pods that haven't restarted yet skip writes that need the new extension";
    draft.add_for(ConsequenceKind::ExtensionAdded, object, message.to_owned());
    draft.confirm(Phase::Prepare, "Make sure that no client uses the extension until all pods have restarted");
}
