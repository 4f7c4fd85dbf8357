//! Reads the modules of a crate, and the paths that they name.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

type Segments = Vec<String>;

/// For each module, its paths with the names that they are imported as.
pub(super) struct Crate(BTreeMap<Segments, Vec<(Segments, String)>>);

impl Crate {
    /// `folder` has the files of the root's modules.
    pub(super) fn new(root: &str, folder: &Path) -> Self {
        let mut code = Self(BTreeMap::new());
        code.add(&[], root, folder);
        code
    }

    /// Returns the pairs of sibling modules of which the first imports the second, each with an example.
    pub(super) fn imports(&self) -> BTreeMap<(String, String), String> {
        let mut imports = BTreeMap::new();
        for (module, paths) in &self.0 {
            for (path, _) in paths {
                let Some(target) = self.resolve(module, path, module) else { continue };
                let Some(fork) = module.iter().zip(&target).position(|(one, other)| one != other) else { continue };
                let example = format!("{} uses {}", module.join("::"), path.join("::"));
                imports.entry((module[..=fork].join("::"), target[..=fork].join("::"))).or_insert(example);
            }
        }
        imports
    }

    fn add(&mut self, module: &[String], text: &str, folder: &Path) {
        let (mut code, mut lines) = (String::new(), text.lines().filter(|line| !line.trim_start().starts_with("//")));
        while let Some(line) = lines.next() {
            if line.trim() == "#[cfg(test)]" {
                let indent = |line: &str| line.len() - line.trim_start().len();
                lines.find(|next| indent(next) == indent(line) && next.ends_with([';', '}', ',']));
            } else if let Some(name) = declared_module(line) {
                let text = if line.ends_with('{') {
                    let body = lines.by_ref().take_while(|line| *line != "}");
                    body.map(|line| line.strip_prefix("    ").unwrap_or(line)).collect::<Vec<_>>().join("\n")
                } else {
                    let read = |file| fs::read_to_string(folder.join(file));
                    read(format!("{name}.rs")).or_else(|_| read(format!("{name}/mod.rs"))).expect(name)
                };
                self.add(&[module, &[name.to_owned()]].concat(), &text, &folder.join(name));
            } else {
                code.extend([line, "\n"]);
            }
        }
        self.0.insert(module.to_vec(), paths(&code));
    }

    /// Returns the module that a path in `module` leads to. It follows the imports of the ancestors of `user`.
    fn resolve(&self, module: &[String], path: &[String], user: &[String]) -> Option<Segments> {
        let mut target = module.to_vec();
        for (index, segment) in path.iter().enumerate() {
            let child = [&target[..], std::slice::from_ref(segment)].concat();
            match segment.as_str() {
                "crate" => target.clear(),
                "super" => _ = target.pop(),
                "self" => {}
                _ if self.0.contains_key(&child) => target = child,
                _ if index == 0 => return None, // another crate
                _ if user.starts_with(&target) && target != module => {
                    let (import, _) = self.0[&target].iter().find(|(_, name)| name == segment)?;
                    return self.resolve(&target, &[import, &path[index + 1..]].concat(), user);
                }
                _ => break,
            }
        }
        Some(target)
    }
}

/// Returns the name in a line such as `pub mod a;` or `mod a {`.
fn declared_module(line: &str) -> Option<&str> {
    let line = if line.starts_with("pub") { line.split_once(' ')?.1 } else { line };
    line.strip_prefix("mod ")?.strip_suffix([';', '{']).map(str::trim)
}

/// Returns the paths after `use` with their names, and the others that begin with `crate` or `super` without a name.
fn paths(code: &str) -> Vec<(Segments, String)> {
    let is_letter = |it: char| it.is_alphanumeric() || it == '_';
    let spaced: String =
        code.chars().map(|it| if is_letter(it) { it.to_string() } else { format!(" {it} ") }).collect();
    let spaced = spaced.replace(":  :", "::");
    let tokens: Vec<_> = spaced.split_whitespace().collect();
    let (mut rest, mut found) = (&tokens[..], Vec::new());
    loop {
        rest = match rest {
            ["use", tree @ ..] => read_tree(tree, Vec::new(), true, &mut found),
            ["crate" | "super", "::", ..] => read_tree(rest, Vec::new(), false, &mut found),
            [_, rest @ ..] => rest,
            [] => return found,
        };
    }
}

/// Reads a tree such as `a::{b, c as d}`, and returns the tokens after it.
fn read_tree<'a>(
    tokens: &'a [&'a str],
    mut path: Segments,
    is_import: bool,
    found: &mut Vec<(Segments, String)>,
) -> &'a [&'a str] {
    let (last, name, rest) = match tokens {
        ["{", ..] => {
            let mut rest = tokens;
            while matches!(rest, ["{" | ",", next, ..] if *next != "}") {
                rest = read_tree(&rest[1..], path.clone(), is_import, found);
            }
            let rest = rest.strip_prefix(&[","]).unwrap_or(rest);
            return rest.strip_prefix(&["}"]).unwrap_or(rest);
        }
        [segment, "::", rest @ ..] => {
            path.push((*segment).to_owned());
            return read_tree(rest, path, is_import, found);
        }
        [last, "as", name, rest @ ..] => (last, name, rest),
        [last, rest @ ..] => (last, last, rest),
        [] => return tokens,
    };
    path.extend((*last != "self").then(|| (*last).to_owned()));
    let name = if *name == "self" { path.last().map_or("", String::as_str) } else { name };
    let name = if is_import { name.to_owned() } else { String::new() };
    found.push((path, name));
    rest
}
