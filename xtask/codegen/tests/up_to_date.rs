//! Generated files are what `cargo xtask codegen` would write today. `imports` checks the order of modules, and `links` the manual.

mod imports;
mod links;

use std::process::Command;

use rqchart_core::internal::schema::document;
use serde_json::Value;

#[test]
fn generated_files_are_up_to_date() {
    let output = Command::new(env!("CARGO_BIN_EXE_codegen")).arg("--check").output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

/// Collects the path of each setting that has no settings of its own. This reads the JSON itself, unlike the generator.
fn collect(root: &Value, schema: &Value, path: &str, paths: &mut Vec<String>) {
    if let Some(target) = schema["$ref"].as_str() {
        collect(root, root.pointer(&target[1..]).unwrap(), path, paths);
    }
    for branch in ["anyOf", "allOf", "oneOf"].iter().filter_map(|keyword| schema[keyword].as_array()).flatten() {
        collect(root, branch, path, paths);
    }
    if schema["items"].is_object() {
        collect(root, &schema["items"], &format!("{path}[]"), paths);
    }
    for (name, field) in schema["properties"].as_object().into_iter().flatten().filter(|(name, _)| *name != "global") {
        let (path, known) = (format!("{path}.{name}"), paths.len());
        collect(root, field, &path, paths);
        paths.extend((paths.len() == known).then_some(path));
    }
}

#[test]
fn the_page_of_all_settings_has_each_setting_of_the_schema() {
    let (schema, mut paths) = (document(), Vec::new());
    collect(schema, schema, "", &mut paths);
    assert!(paths.iter().any(|path| path == ".backup.scheduled.s3.bucket"));
    paths.retain(|path| !include_str!("../../../chart/README.md").contains(&format!("\n| `{}` |", &path[1..])));
    assert_eq!(paths, [""; 0]);
}
