//! Lays out rows in the formats of rqlite's shell.

use std::collections::BTreeMap;

use rqchart::internal::views::items;
use serde_json::Value;

/// Returns the rows of a result in a `.mode`.
pub(super) fn format(result: &Value, mode: &str) -> String {
    let names: Vec<_> = items(&result["columns"]).map(cell).collect();
    if mode == "json" {
        let objects: Vec<BTreeMap<_, _>> =
            items(&result["values"]).map(|row| names.iter().zip(items(row)).collect()).collect();
        return serde_json::to_string_pretty(&objects).unwrap_or_default() + "\n";
    }
    let null = if mode == "column" { "<nil>" } else { "NULL" };
    let text = |value: &Value| if value.is_null() { null.to_owned() } else { cell(value) };
    let rows: Vec<Vec<_>> =
        items(&result["values"]).map(|row| (0..names.len()).map(|at| text(&row[at])).collect()).collect();
    let all = || std::iter::once(&names).chain(&rows);
    match mode {
        "csv" => all().map(|row| row.iter().map(|it| csv_field(it)).collect::<Vec<_>>().join(",") + "\n").collect(),
        "line" => {
            let width = names.iter().map(String::len).max().unwrap_or(0);
            let line = |(name, value): (&String, &String)| format!("{}{name} = {value}\n", padding(name, width));
            rows.iter().map(|row| names.iter().zip(row).map(line).collect()).collect::<Vec<String>>().join("\n")
        }
        _ => {
            let widths: Vec<_> = (0..names.len()).map(|at| all().map(|row| row[at].len()).max().unwrap_or(0)).collect();
            let rule = widths.iter().map(|width| format!("+{}", "-".repeat(width + 2))).collect::<String>() + "+\n";
            let field = |(text, width): (&String, &usize)| format!("| {text}{} ", padding(text, *width));
            all().fold(rule.clone(), |table, row| {
                table + &row.iter().zip(&widths).map(field).collect::<String>() + "|\n" + &rule
            })
        }
    }
}

/// `format!` can't pad to more than 65,535 characters.
fn padding(text: &str, width: usize) -> String {
    " ".repeat(width - text.chars().count())
}

fn cell(value: &Value) -> String {
    match (value, value.as_f64()) {
        (Value::String(text), _) => text.clone(),
        (Value::Array(bytes), _) => format!("[{}]", bytes.iter().map(cell).collect::<Vec<_>>().join(" ")),
        // rqlited writes these without an exponent.
        (_, Some(number)) if value.is_f64() && (1e-6..1e21).contains(&number.abs()) => number.to_string(),
        _ => value.to_string(),
    }
}

fn csv_field(text: &str) -> String {
    let needs_quotes = text.contains([',', '"', '\n', '\r']) || text.starts_with(char::is_whitespace);
    if needs_quotes { format!("\"{}\"", text.replace('"', "\"\"")) } else { text.to_owned() }
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_mode_has_its_layout() {
        let result = serde_json::json!({ "columns": ["bb", "a"], "values": [["ä,", null]] });
        for (mode, expected) in [
            ("column", "+-----+-------+\n| bb  | a     |\n+-----+-------+\n| ä,  | <nil> |\n+-----+-------+\n"),
            ("csv", "bb,a\n\"ä,\",NULL\n"),
            ("line", "bb = ä,\n a = NULL\n"),
            ("json", "[\n  {\n    \"a\": null,\n    \"bb\": \"ä,\"\n  }\n]\n"),
        ] {
            assert_eq!(super::format(&result, mode), expected);
        }
    }
}
