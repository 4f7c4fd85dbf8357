//! Looks up each path of the templates in the context.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::parse::{Part, Token};

/// The result for all paths.
pub(super) struct Walk<'a> {
    /// Paths that don't exist, each after the names of its template and components.
    pub(super) missing: Vec<String>,
    /// JSON pointers of all paths that exist. `*` is any item of a list.
    pub(super) read: BTreeSet<String>,
    /// Those of them that a template writes as a whole.
    pub(super) written: BTreeSet<String>,
    components: BTreeMap<&'a str, &'a [Part]>,
}

/// A value of the context with its JSON pointer.
#[derive(Debug, Clone)]
struct Found {
    pointer: String,
    value: Value,
}

/// The visible names: those of loops, `set` and parameters, and the context.
type Scope = Vec<(String, Found)>;

impl Found {
    /// Makes a value that is not in the context. Its pointer matches nothing.
    fn nowhere(value: Value) -> Self {
        Self { pointer: "nowhere".to_owned(), value }
    }
}

impl<'a> Walk<'a> {
    pub(super) fn through(templates: &'a [(String, Vec<Part>)], context: &Value) -> Self {
        let components = templates.iter().flat_map(|(_, parts)| components(parts)).collect();
        let mut walk = Self { missing: Vec::new(), read: BTreeSet::new(), written: BTreeSet::new(), components };
        let context = context.as_object().expect("the context is a map");
        let found = |(key, value): (&String, &Value)| Found { pointer: format!("/{key}"), value: value.clone() };
        let scope: Scope = context.iter().map(|entry| (entry.0.clone(), found(entry))).collect();
        for (name, parts) in templates.iter().filter(|(name, _)| !name.starts_with('_')) {
            walk.parts(name, parts, scope.clone());
        }
        walk
    }

    fn parts(&mut self, name: &str, parts: &[Part], mut scope: Scope) {
        let mut loops = Vec::new();
        for part in parts {
            let tokens = match part {
                Part::Interpolation(tokens) if tokens[0].is("<") => {
                    self.component(name, tokens, &scope);
                    continue;
                }
                Part::Interpolation(tokens) | Part::Statement(tokens) => tokens,
            };
            match (tokens[0].path().unwrap_or_default(), part) {
                ("for", Part::Statement(_)) => {
                    loops.push(scope.len());
                    let list = self.follow(name, tokens[3].path().expect("loops run over paths"), &scope);
                    let all = list.value.as_array().into_iter().flatten().cloned().reduce(merge).unwrap_or_default();
                    let any = Found { pointer: format!("{}/*", list.pointer), value: all };
                    scope.push((tokens[1].path().expect("loops have a variable").to_owned(), any));
                }
                ("endfor", Part::Statement(_)) => scope.truncate(loops.pop().expect("loops begin before they end")),
                ("set", Part::Statement(_)) => {
                    let value = self.follow(name, tokens[3].path().expect("names are set to paths"), &scope);
                    scope.push((tokens[1].path().expect("a name is set").to_owned(), value));
                }
                _ => {
                    for path in paths(tokens) {
                        let found = self.follow(name, path, &scope);
                        if matches!(part, Part::Interpolation(_)) {
                            self.written.insert(found.pointer);
                        }
                    }
                }
            }
        }
    }

    /// Walks through a component's body with the arguments of one call.
    fn component(&mut self, name: &str, tokens: &[Token], scope: &Scope) {
        let component = tokens[1].path().expect("a component has a name");
        let parts =
            *self.components.get(component).unwrap_or_else(|| panic!("{name}: there is no component {component}"));
        let mut arguments = Scope::new();
        for (at, _) in tokens.iter().enumerate().filter(|(_, token)| token.is("=")) {
            let parameter = tokens[at - 1].path().expect("a parameter has a name");
            match &tokens[at + 1..] {
                [Token::Sign("{"), Token::Path(path), Token::Sign("}"), ..] => {
                    arguments.push((parameter.to_owned(), self.follow(name, path, scope)));
                }
                _ => arguments.push((parameter.to_owned(), Found::nowhere(Value::from("literal")))),
            }
        }
        self.parts(&format!("{name}: {component}"), parts, arguments);
    }

    /// Looks up a path.
    fn follow(&mut self, name: &str, path: &str, scope: &Scope) -> Found {
        let mut keys = path.split('.');
        let first = keys.next().unwrap_or_default();
        let start = scope.iter().rev().find(|(known, _)| known == first).map(|(_, found)| found.clone());
        let below = |found: Found, key: &str| {
            let value = found.value.get(key)?.clone();
            Some(Found { pointer: format!("{}/{key}", found.pointer), value })
        };
        if let Some(found) = start.and_then(|start| keys.try_fold(start, below)) {
            self.read.insert(found.pointer.clone());
            return found;
        }
        self.missing.push(format!("{name}: {path}"));
        Found::nowhere(Value::Null)
    }
}

/// Returns the components of a template, by name.
fn components(parts: &[Part]) -> BTreeMap<&str, &[Part]> {
    let word = |part: &Part| part.statement().and_then(|tokens| tokens[0].path().map(str::to_owned));
    let begins = parts.iter().enumerate().filter(|(_, part)| word(part).as_deref() == Some("component"));
    begins
        .map(|(at, part)| {
            let name = part.statement().and_then(|tokens| tokens[1].path()).expect("a component has a name");
            let length = parts[at..].iter().position(|part| word(part).as_deref() == Some("endcomponent"));
            (name, &parts[at + 1..at + length.expect("a component ends")])
        })
        .collect()
}

/// Returns the paths in an expression, without filters, names of arguments and keywords.
fn paths(tokens: &[Token]) -> impl Iterator<Item = &str> {
    const WORDS: [&str; 13] =
        ["when", "if", "elif", "else", "endif", "not", "is", "string", "and", "or", "true", "false", "in"];
    tokens.iter().enumerate().filter_map(move |(at, token)| {
        let is_filter = at > 0 && tokens[at - 1].is("|");
        let is_argument = tokens.get(at + 1).is_some_and(|next| next.is("="));
        token.path().filter(|path| !is_filter && !is_argument && !WORDS.contains(path))
    })
}

/// Merges the fields of two items of a list.
fn merge(one: Value, other: Value) -> Value {
    match (one, other) {
        (Value::Object(mut one), Value::Object(other)) => {
            one.extend(other);
            Value::Object(one)
        }
        (one, _) => one,
    }
}
