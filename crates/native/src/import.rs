//! Converts the settings of other tools to values.
//!
//! Each field of the input is carried over, listed as a loss with its value, or in the table of `irrelevant`.

mod flags;
pub mod helm;
mod irrelevant;
mod loss;
pub mod manifests;
mod remainder;
mod shapes;
#[cfg(test)]
mod tests;
mod versions;

use serde_json::{Value, json};

pub use shapes::Shape;

/// The length of a comment's line.
const WIDTH: usize = 120;

/// Returns the entry of `rqlite.extensions` for a path of `-extensions-path`.
fn extension(path: &str) -> Value {
    let name = path.strip_prefix("/opt/extensions/").and_then(|file| file.strip_suffix(".zip"));
    let is_built_in =
        |name: &&str| serde_json::from_value::<rqchart_core::settings::BuiltinExtension>(json!(name)).is_ok();
    name.filter(is_built_in).map_or_else(|| json!({ "path": path }), |name| json!({ "builtin": name }))
}

/// Gives the volume of the database its new name in the annotations by which Velero chooses the volumes of a pod.
fn rename_data_volume(annotations: &mut Value, old_name: &str) {
    for key in ["backup.velero.io/backup-volumes", "backup.velero.io/backup-volumes-excludes"] {
        if let Some(Value::String(names)) = annotations.get_mut(key) {
            *names =
                names.split(',').map(|name| if name == old_name { "data" } else { name }).collect::<Vec<_>>().join(",");
        }
    }
}

/// Returns a paragraph of comments with a list, or nothing for an empty list.
fn comment_list(title: &str, entries: &[String]) -> String {
    let lines: String = entries.iter().map(|entry| format!("\n  {}", entry.replace('\n', " "))).collect();
    if entries.is_empty() { String::new() } else { format!("#\n{}", comment(&format!("{title}{lines}"))) }
}

/// Returns text as comment lines. Longer lines are split between words, and the rest is indented like the first.
fn comment(text: &str) -> String {
    let mut out = String::new();
    // YAML allows no control characters, also not in comments.
    for line in text.lines().map(|line| line.replace(char::is_control, " ")) {
        let indent = &line[..line.len() - line.trim_start().len()];
        let mut length = 0;
        for word in line.split_whitespace() {
            if length > 0 && length + 1 + word.chars().count() <= WIDTH {
                out.push(' ');
                length += 1;
            } else {
                out.push_str(if length > 0 { "\n# " } else { "# " });
                out.push_str(indent);
                out.push_str(if length > 0 && !indent.is_empty() { "  " } else { "" });
                length = 2 + indent.len();
            }
            out.push_str(word);
            length += word.chars().count();
        }
        out.push('\n');
    }
    out
}
