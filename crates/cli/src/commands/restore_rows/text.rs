//! The comparison, the plan and the result of `restore-rows`, for reading.

use rqchart_core::internal::diagnostic::printable;
use rqchart_live::{BackupComparison, RestoredRows, RowRestore, TableComparison, TableRestore};

use crate::live::text::{count, size, table, table_without};

pub(super) fn comparison(comparison: &BackupComparison) -> String {
    let tables = &comparison.tables;
    let cells = |it: &TableComparison| {
        [it.name.clone(), it.missing.to_string(), it.changed.to_string(), it.newer.to_string(), remark(it)]
    };
    let has_remarks = tables.iter().any(|it| !remark(it).is_empty());
    let head = ["TABLE", "MISSING", "CHANGED", "NEWER", "NOTE"];
    let mut lines = vec![
        format!("The running database, compared with {}:\n", printable(&comparison.backup)),
        table_without(if has_remarks { &[] } else { &["NOTE"] }, head, tables.iter().map(cells)),
    ];
    if tables.iter().any(|it| it.changed > 0 && it.reuses_keys) {
        lines.push("SQLite reuses rowids, also as INTEGER PRIMARY KEY. So a lost row looks changed if a newer row has taken its key.".to_owned());
    }
    lines.push(if tables.iter().any(|it| it.missing + it.changed > 0 || it.is_dropped) {
        "Nothing was changed. To bring missing rows back, add --table NAME. For changed values, also add --column NAME."
            .to_owned()
    } else {
        "These tables have all rows of the backup.".to_owned()
    });
    lines.join("\n")
}

fn remark(table: &TableComparison) -> String {
    match table {
        TableComparison { is_dropped: true, .. } => "the table is dropped".to_owned(),
        TableComparison { is_new: true, .. } => "the table is new".to_owned(),
        _ => table.column_changes.iter().map(|change| format!("the column {change}")).collect::<Vec<_>>().join(", "),
    }
}

pub(super) fn plan(restore: &RowRestore) -> String {
    let backup = printable(&restore.backup);
    let mut paragraphs = Vec::new();
    if restore.transactions > 0 {
        let cells = |it: &TableRestore| {
            [it.name.clone(), it.inserted.to_string(), it.updated.to_string(), cause(it).to_owned()]
        };
        paragraphs.push(format!("This returns from {backup}:\n"));
        paragraphs
            .push(table(["TABLE", "ROWS TO INSERT", "ROWS TO SET BACK", "WHY"], restore.tables.iter().map(cells)));
    } else if restore.left_out.is_empty() {
        paragraphs.push(format!("There is nothing to bring back: no selected row of {backup} is missing."));
    } else {
        paragraphs.push(format!("No selected row of {backup} can return.\n"));
    }
    for table in restore.tables.iter().filter(|table| !table.sample.is_empty()) {
        paragraphs.push(sample(&format!("{}:", table.name), &table.sample, table.inserted + table.updated));
    }
    for rows in &restore.left_out {
        let title = format!("Left out: {} of {}. {}", count(rows.rows, "row"), rows.table, rows.reason);
        paragraphs.push(sample(&title, &rows.sample, rows.rows));
    }
    if restore.transactions > 0 {
        paragraphs.push(effects(restore));
    }
    paragraphs.join("\n").trim_end().to_owned()
}

fn cause(table: &TableRestore) -> &'static str {
    match table {
        TableRestore { is_created: true, .. } => "selected; the table returns too",
        TableRestore { is_selected: true, .. } => "selected",
        TableRestore { updated: 0, .. } => "deleted by a foreign key",
        TableRestore { inserted: 0, .. } => "unlinked by a foreign key",
        _ => "deleted or unlinked by a foreign key",
    }
}

fn sample(title: &str, shown: &[String], rows: u64) -> String {
    let rest = rows.saturating_sub(shown.len() as u64);
    let lines = shown.iter().cloned().chain((rest > 0).then(|| format!("and {rest} more")));
    format!("{}\n{}", printable(title), lines.map(|line| format!("  {}\n", printable(&line))).collect::<String>())
}

fn effects(restore: &RowRestore) -> String {
    let mut lines = Vec::new();
    for (names, before, after) in [
        (&restore.triggers, "These triggers will run", ". To leave one out, add --skip-trigger NAME."),
        (&restore.skipped_triggers, "These triggers won't run for these rows", "."),
        (&restore.rebuilt_indexes, "These full-text indexes are rebuilt", ". Writes of clients wait for that."),
    ] {
        if !names.is_empty() {
            lines.push(format!("{before}: {}{after}", printable(&names.join(", "))));
        }
    }
    lines.push(match restore.transactions {
        1 => format!("It is one transaction of {}.", size(restore.bytes)),
        parts => format!(
            "Its {} don't fit into one transaction, so it takes {parts}. If it is interrupted, run it again.",
            size(restore.bytes)
        ),
    });
    lines.join("\n")
}

pub(super) fn result(restore: &RowRestore, restored: RestoredRows) -> String {
    let mut text = format!("Restored: {} inserted, {} set back.", count(restored.inserted, "row"), restored.updated);
    if restored.kept > 0 {
        text.push_str(&format!(
            " Clients have changed {} meanwhile, and those changes stay.",
            count(restored.kept, "row")
        ));
    }
    let left_out: u64 = restore.left_out.iter().map(|rows| rows.rows).sum();
    if left_out > 0 {
        text.push_str(&format!(" Left out: {}.", count(left_out, "row")));
    }
    text
}
