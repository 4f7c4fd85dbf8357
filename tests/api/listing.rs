//! rustdoc's JSON → one line for each thing that a program can rely on.
//!
//! A change that can break a program removes a line or changes it. A compatible change only adds lines.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use serde_json::Value;

/// Traits that programs can't name.
const UNSTABLE_TRAITS: [&str; 3] = ["::Freeze ", "::StructuralPartialEq ", "::UnsafeUnpin "];

/// The public items of some crates.
#[derive(Default)]
pub struct Listing {
    /// Each line, and whether it declares a type. A type has such a line for each of its public paths.
    lines: Vec<(String, bool)>,
    /// For each public path of a type, the path of its definition, which may be in a private module.
    definitions: BTreeMap<String, String>,
    /// For each definition, the first of its public paths.
    public_paths: BTreeMap<String, String>,
}

impl Listing {
    /// Adds the crate in a JSON file of rustdoc.
    pub fn add_crate(&mut self, file: &Path) {
        let text = fs::read(file)
            .unwrap_or_else(|error| panic!("{}: {error}: run `cargo xtask test --lints`", file.display()));
        let json: Value = serde_json::from_slice(&text).unwrap();
        let api = public_api::Builder::from_rustdoc_json(file).omit_blanket_impls(true).build();
        let api = api.expect("the version of public-api in Cargo.toml must be able to read the JSON of this rustdoc");
        for item in api.items() {
            let (id, line) = (item.id().0.to_string(), item.to_string().replace("#[non_exhaustive] ", ""));
            let inner = &json["index"][&id]["inner"];
            let parent = item.parent_id().map_or(&Value::Null, |parent| &json["index"][parent.0.to_string()]);
            let is_trait_method = parent["inner"]["impl"]["trait"].is_object() && inner["function"].is_object();
            let is_empty_promise = inner["impl"].is_object()
                && (inner["impl"]["trait"].is_null()
                    || inner["impl"]["is_negative"] == true
                    || UNSTABLE_TRAITS.iter().any(|name| line.contains(name)));
            if is_trait_method || is_empty_promise {
                continue;
            }
            let is_type = ["struct", "enum", "trait", "type_alias"].iter().any(|kind| inner[kind].is_object());
            if let Some(segments) = json["paths"][&id]["path"].as_array().filter(|_| is_type) {
                let definition = segments.iter().filter_map(Value::as_str).collect::<Vec<_>>().join("::");
                let path = first_path(&line).unwrap();
                self.public_paths.entry(definition.clone()).or_insert_with(|| path.to_owned());
                self.definitions.insert(path.to_owned(), definition);
            }
            self.lines.push((line + &members(&json["index"], &id), is_type));
        }
    }

    pub fn add_line(&mut self, line: String) {
        self.lines.push((line, false));
    }

    /// Returns the lines, with public paths only.
    pub fn lines(&self) -> BTreeSet<String> {
        let line = |(line, is_type): &(String, bool)| if *is_type { line.clone() } else { self.normalized(line) };
        self.lines.iter().map(line).collect()
    }

    /// Returns the released lines that no longer hold.
    pub fn missing<'r>(&self, released: &'r str) -> Vec<&'r str> {
        let present = self.lines.iter().map(|(line, _)| self.normalized(line));
        // A function may become const, and a re-export may become a definition.
        let export = |line: &str| format!("pub use {}", first_path(line).unwrap_or_default());
        let present = present.flat_map(|line| [line.replace("pub const fn", "pub fn"), export(&line), line]);
        let present: BTreeSet<_> = present.collect();
        released.lines().filter(|line| !present.contains(&self.normalized(line))).collect()
    }

    /// Gives each type in a line one name, whichever of its paths the line uses.
    fn normalized(&self, line: &str) -> String {
        let mut rest = line;
        let mut result = String::new();
        for word in words(line).filter(|word| word.contains("::")) {
            let (before, after) = rest.split_once(word).unwrap();
            result += &[before, &self.normalized_path(word)].concat();
            rest = after;
        }
        result + rest
    }

    fn normalized_path(&self, path: &str) -> String {
        let ends = path.match_indices(':').map(|(end, _)| end).chain([path.len()]);
        for (start, rest) in ends.map(|end| path.split_at(end)) {
            if let Some(public) = self.public_paths.get(self.definitions.get(start).map_or(start, String::as_str)) {
                return [public, rest].concat();
            }
        }
        // Other crates may move their types, too.
        match path.split("::").collect::<Vec<_>>()[..] {
            [first, _, .., last] if !first.starts_with("rqchart") => format!("{first}::{last}"),
            _ => path.to_owned(),
        }
    }
}

/// Returns the path that a line declares.
fn first_path(line: &str) -> Option<&str> {
    let path = words(line.strip_prefix("pub ")?).find(|word| word.contains("::"))?;
    Some(path.trim_end_matches(':'))
}

/// Splits a line into names and paths.
fn words(line: &str) -> impl Iterator<Item = &str> {
    line.split(|letter: char| !letter.is_alphanumeric() && !"_:".contains(letter))
}

/// Returns the members of an item that a program may list in full: its fields, its variants, or what a trait requires.
fn members(index: &Value, id: &str) -> String {
    let Some((kind, inner)) = index[id]["inner"].as_object().and_then(|inner| inner.iter().next()) else {
        return String::new();
    };
    let (list, key) = match kind.as_str() {
        "struct" => (&inner["kind"]["plain"], "fields"),
        "variant" => (&inner["kind"]["struct"], "fields"),
        "enum" => (inner, "variants"),
        "trait" => (inner, "items"),
        _ => return String::new(),
    };
    let is_marked = index[id]["attrs"].as_array().unwrap().contains(&"non_exhaustive".into());
    if is_marked || list[format!("has_stripped_{key}")] == true {
        return " { .. }".to_owned();
    }
    let Some(ids) = list[key].as_array() else { return String::new() };
    let has_default = |member: &Value| {
        member["function"]["has_body"] == true
            || !member["assoc_const"]["value"].is_null()
            || !member["assoc_type"]["type"].is_null()
    };
    let required = ids.iter().map(|id| &index[id.to_string()]).filter(|member| !has_default(&member["inner"]));
    let names: BTreeSet<_> = required.filter_map(|member| member["name"].as_str()).collect();
    format!(" {{ {} }}", Vec::from_iter(names).join(", "))
}
