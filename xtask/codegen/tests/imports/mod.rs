//! Sibling modules never import each other in a circle, and the floors of `rqchart-live` keep their order.
//!
//! This reads `crate::` and `super::` paths from source text, and relies on rustfmt's indentation. Tests and comments don't count.
//! Neither do methods that one module adds to a type of another.

mod source;

use std::collections::BTreeSet;
use std::path::Path;

use source::Crate;

/// The top modules of `rqchart-live`. Each may import only those before it.
const FLOORS: [&str; 7] = ["error", "options", "connect", "observe", "judge", "act", "internal"];

fn read(root: &str) -> Crate {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../crates").join(root);
    Crate::new(&std::fs::read_to_string(&file).unwrap(), file.parent().unwrap())
}

/// Returns the imports that are part of a circle, or lead from one circle to another.
fn circles(code: &Crate) -> Vec<String> {
    let mut imports = code.imports();
    loop {
        let (sources, targets): (BTreeSet<_>, BTreeSet<_>) = imports.keys().cloned().unzip();
        let count = imports.len();
        imports.retain(|(from, to), _| targets.contains(from) && sources.contains(to));
        if imports.len() == count {
            return imports.iter().map(|((from, to), example)| format!("{from} -> {to} ({example})")).collect();
        }
    }
}

#[test]
fn no_crate_has_a_circle_of_imports() {
    let roots = ["core/src/lib.rs", "native/src/lib.rs", "live/src/lib.rs", "cli/src/main.rs", "wasm/src/lib.rs"];
    let found = roots.map(|root| (root, circles(&read(root))));
    let found: Vec<_> = found.iter().filter(|(_, circles)| !circles.is_empty()).collect();
    assert!(found.is_empty(), "Move the shared items into a module of their own: {found:#?}");
}

#[test]
fn a_floor_of_live_imports_only_those_before_it() {
    let floor =
        |name: &str| FLOORS.iter().position(|floor| *floor == name).unwrap_or_else(|| panic!("{name} is no floor"));
    let mut imports = read("live/src/lib.rs").imports();
    imports.retain(|(from, _), _| !from.contains("::"));
    assert!(imports.contains_key(&("act".to_owned(), "judge".to_owned())), "{imports:#?}");
    for ((from, to), example) in &imports {
        assert!(floor(to) < floor(from), "{from} must not import {to}: {example}");
    }
}

/// Whether a line reads a field of JSON: by an index, a method or a pointer. A path with a query is a URL, not a pointer.
fn is_lookup(line: &str) -> bool {
    let follows_value = |(at, _)| line[..at].ends_with(|it: char| it.is_alphanumeric() || ")]".contains(it));
    let is_pointer = |rest: &str| rest.split('"').next().is_some_and(|path| !path.contains('?'));
    line.match_indices("[\"").any(follows_value)
        || [".spec()", ".status()", ".metadata()", ".pointer(", ".get(\""].iter().any(|it| line.contains(it))
        || ["(\"/", ", \"/"].iter().any(|start| line.split(start).skip(1).any(is_pointer))
}

#[test]
fn lookups_are_told_from_lists_and_urls() {
    for (line, expected) in [
        (r#"pod["spec"]"#, true),
        (r#"text(pod, "/spec/nodeName")"#, true),
        (r#"at("/readyz?sync", "/spec")"#, true),
        (r#"for key in ["a", "b"]"#, false),
        (r#"("startupProbe", "/readyz?noleader")"#, false),
    ] {
        assert_eq!(is_lookup(line), expected, "{line}");
    }
}

#[test]
fn the_later_stages_of_the_planner_look_up_no_field_in_json() {
    let plan = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../crates/native/src/plan");
    let mut paths = ["judge", "judge.rs", "order.rs"].map(|name| plan.join(name)).to_vec();
    while let Some(path) = paths.pop() {
        if let Ok(entries) = path.read_dir() {
            paths.extend(entries.map(|entry| entry.unwrap().path()).filter(|path| !path.ends_with("tests.rs")));
            continue;
        }
        let text = std::fs::read_to_string(&path).unwrap();
        let found = text.lines().take_while(|line| *line != "#[cfg(test)]").find(|line| is_lookup(line));
        assert_eq!(found, None, "{}: read it in the first stage, or use a view", path.display());
    }
}

#[test]
fn circles_are_found_through_exports_but_not_in_tests_or_comments() {
    for (item, is_circle) in [
        ("use crate::{a::{self, A}, other};", true),
        ("fn new() -> super::a::A {}", true),
        ("use crate::Renamed;", true),
        ("/// See [`crate::a`].", false),
        ("#[cfg(test)]\n    fn new() {\n        crate::a::A;\n    }", false),
        ("#[cfg(test)]\n    use std::{fs, io};\n    use crate::a;", true),
    ] {
        let text = format!("pub use a::A as Renamed;\nmod a {{\n    use crate::b::B;\n}}\nmod b {{\n    {item}\n}}");
        assert_eq!(circles(&Crate::new(&text, Path::new(""))).len(), if is_circle { 2 } else { 0 }, "{item}");
    }
}
