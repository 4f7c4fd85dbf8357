//! The environment variables of a container.

use std::collections::HashMap;

use serde_json::Value;

use crate::Manifest;
use crate::objects::views::{ContainerView, entries, list, text};

/// How many bytes variables may add to one word. The rest stay unexpanded.
const MAX_GROWTH: usize = 8192;

/// Each variable that is set, with its value if that is known.
#[derive(Default)]
pub(super) struct Variables(HashMap<String, Option<String>>);

/// Returns the data of the ConfigMap that a reference names.
pub(super) fn config_map<'a>(objects: &'a [Manifest], reference: &Value) -> Option<&'a Value> {
    let name = text(reference, "/name")?;
    Some(&objects.iter().find(|it| it.is_kind("ConfigMap") && it.name == name)?.object["data"])
}

impl Variables {
    /// Secrets aren't read, because their values would end up in flags and comments.
    pub(super) fn read(container: ContainerView<'_>, objects: &[Manifest], gaps: &mut Vec<String>) -> Self {
        let mut variables = Self::default();
        for source in list(container.json(), "/envFrom") {
            let prefix = text(source, "/prefix").unwrap_or_default();
            if let Some(data) = config_map(objects, &source["configMapRef"]) {
                for (name, value) in entries(data) {
                    variables.set(&format!("{prefix}{name}"), value.as_str().map(str::to_owned));
                }
            } else if let Some(name) = text(source, "/configMapRef/name") {
                gaps.push(format!(
                    "ConfigMap/{name} isn't among the objects, and can set ENABLE_FK or SQLITE_EXTENSIONS"
                ));
            } else if let Some(name) = text(source, "/secretRef/name") {
                gaps.push(format!("Secret/{name} isn't read, and can set ENABLE_FK or SQLITE_EXTENSIONS"));
            }
        }
        for variable in container.env() {
            let reference = &variable["valueFrom"]["configMapKeyRef"];
            let value = if variable["valueFrom"].is_object() {
                config_map(objects, reference)
                    .and_then(|data| data[text(reference, "/key")?].as_str())
                    .map(str::to_owned)
            } else {
                Some(variables.expand_for_kubelet(text(variable, "/value").unwrap_or_default()))
            };
            variables.set(text(variable, "/name").unwrap_or_default(), value);
        }
        variables
    }

    pub(super) fn set(&mut self, name: &str, value: Option<String>) {
        self.0.insert(name.to_owned(), value);
    }

    /// Returns `None` if the variable isn't set.
    pub(super) fn get(&self, name: &str) -> Option<&Option<String>> {
        self.0.get(name)
    }

    /// Replaces `$(NAME)` where its value is known, and `$$` by `$`.
    pub(super) fn expand_for_kubelet(&self, word: &str) -> String {
        expand(word, |rest| {
            if rest.starts_with('$') {
                return Some((1, "$"));
            }
            let name = name_at(rest.strip_prefix('(')?);
            rest[1 + name.len()..].starts_with(')').then_some((name.len() + 2, self.get(name)?.as_deref()?))
        })
    }

    /// Replaces `$NAME` and `${NAME}` where their values are known.
    pub(super) fn expand_for_shell(&self, word: &str) -> String {
        expand(word, |rest| {
            let (name, length) = shell_name(rest)?;
            Some((length, self.get(name)?.as_deref()?))
        })
    }

    /// Returns the flags that the entrypoint of rqlite's image adds.
    pub(super) fn entrypoint_flags(&self, gaps: &mut Vec<String>) -> Vec<String> {
        let mut value = |name: &str| {
            let value = self.get(name)?.as_deref();
            gaps.extend(value.is_none().then(|| format!("the value of {name} isn't among the objects")));
            value.filter(|value| !value.is_empty())
        };
        let names = value("SQLITE_EXTENSIONS").unwrap_or_default().split([',', ' ']).filter(|name| !name.is_empty());
        let mut paths: Vec<_> = names.map(|name| format!("/opt/extensions/{name}.zip")).collect();
        paths.extend(value("CUSTOM_SQLITE_EXTENSIONS_PATH").map(str::to_owned));
        let extensions = (!paths.is_empty()).then(|| format!("-extensions-path={}", paths.join(",")));
        extensions.into_iter().chain(value("ENABLE_FK").map(|_| "-fk".to_owned())).collect()
    }
}

/// Returns the name of a variable at the start of a text.
pub(super) fn name_at(text: &str) -> &str {
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').next().unwrap_or_default()
}

/// Reads `NAME` or `{NAME}` after a `$`. Returns the name, and the length with the braces.
pub(super) fn shell_name(rest: &str) -> Option<(&str, usize)> {
    let Some(name) = rest.strip_prefix('{').map(name_at) else { return Some((name_at(rest), name_at(rest).len())) };
    rest[1 + name.len()..].starts_with('}').then_some((name, name.len() + 2))
}

/// `replace` gets the text after each `$`. It returns how many of these bytes are replaced with the `$`, and by which text.
fn expand<'a>(word: &str, replace: impl Fn(&str) -> Option<(usize, &'a str)>) -> String {
    let (mut expanded, mut rest) = (String::new(), word);
    while let Some((before, after)) = rest.split_once('$') {
        let fits = |(_, value): &(usize, &str)| expanded.len() + value.len() <= word.len() + MAX_GROWTH;
        let (length, value) = replace(after).filter(fits).unwrap_or((0, "$"));
        expanded.extend([before, value]);
        rest = &after[length..];
    }
    expanded + rest
}
