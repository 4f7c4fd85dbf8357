//! The table of consequences in docs/plan.md.

use rqchart_core::plan::Kind;

pub(super) fn table() -> String {
    let mut table = String::from("| id | verdict | meaning |\n| --- | --- | --- |\n");
    let mut kinds = Kind::ALL.to_vec();
    kinds.sort_by_key(|kind| kind.verdict());
    for kind in kinds {
        table.push_str(&format!("| `{kind}` | {} | {} |\n", kind.verdict().in_words(), kind.meaning()));
    }
    table
}
