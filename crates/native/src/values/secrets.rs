//! Finds secrets in values: settings that the schema marks as secret, and free text that looks like one.

use std::cell::LazyCell;

use rqchart_core::internal::diagnostic::pointer;
use rqchart_core::internal::rules::is_secret_option;
use rqchart_core::internal::schema::{Reference, Setting};
use rqchart_core::internal::{CHART_KEY, after_schemes};
use serde_json::{Map, Value, json};

use super::Layer;

/// The fields with the content of a Kubernetes Secret, or of a patch for one.
const SECRET_CONTENT: [&str; 4] = ["data", "stringData", "merge", "json"];

/// Returns the JSON pointers of the secrets in values. The values needn't be valid.
pub(crate) fn find(values: &Value, reference: &Reference) -> Vec<String> {
    Search::Wide.remove(Some(reference.root()), &mut values.clone())
}

/// How much counts as a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Search {
    /// For commands that programs run. These need a variable for each secret, so this must not grow.
    Narrow,
    /// Also short names such as `DB_PASS`, and `name=value` in the middle of a connection string or URL.
    Wide,
}

impl Search {
    /// Whether a layer contains secrets.
    pub fn finds_in(self, layer: Layer<'_>) -> bool {
        !self.remove(Some(Reference::built_in().root()), &mut super::merge(&[layer]).into_values()).is_empty()
    }

    fn remove(self, setting: Option<Setting<'_>>, value: &mut Value) -> Vec<String> {
        let mut found = Vec::new();
        remove_below(self, setting, value, "", &mut found);
        found
    }

    fn is_secret_name(self, name: &str) -> bool {
        if self == Self::Wide { is_secret_name(name) } else { has_secret_word(name) }
    }

    fn contains_secret(self, text: &str) -> bool {
        if self == Self::Wide { contains_secret(text) } else { has_plain_secret(text) }
    }
}

/// Returns a field of an object without its secrets, or `None` if the field itself is a secret.
///
/// `name` is that of the object: the value of an environment variable is a secret if the variable's name says so.
pub(crate) fn strip_field(name: Option<&str>, key: &str, value: &Value) -> Option<Value> {
    let mut object = json!({ "name": name, key: value });
    Search::Wide.remove(None, &mut object);
    object.as_object_mut()?.remove(key)
}

/// Removes the secrets below a value. `setting` is the value's schema, where it has one.
fn remove_below(search: Search, setting: Option<Setting<'_>>, value: &mut Value, path: &str, found: &mut Vec<String>) {
    // In SQL and PromQL, `token=…` compares or sets a column.
    let search = if ["/initSql", "/metrics/alerts/extraRules"].contains(&path) { Search::Narrow } else { search };
    match value {
        Value::Object(map) => remove_from_object(search, setting, map, path, found),
        Value::Array(items) => remove_from_list(search, setting, items, path, found),
        _ => {}
    }
}

fn remove_from_object(
    search: Search,
    setting: Option<Setting<'_>>,
    map: &mut Map<String, Value>,
    path: &str,
    found: &mut Vec<String>,
) {
    let known: Vec<_> = setting.iter().flat_map(Setting::names).collect();
    let is_kubernetes_secret = map.get("kind").is_some_and(|kind| kind == "Secret");
    let name = ["name", "path"].iter().find_map(|key| map.get(*key)?.as_str());
    let is_value_secret = name.is_some_and(|name| search.is_secret_name(name));
    let is_beside_secrets = LazyCell::new(|| setting.is_some_and(has_secrets));
    map.retain(|key, value| {
        let child = setting.and_then(|setting| setting.child(key));
        let is_unknown = !known.contains(&key.as_str());
        let is_secret = !value.is_null()
            // An unknown key beside secrets may be the misspelt key of a secret.
            && (is_unknown && *is_beside_secrets
                || is_instead_of_secrets(child, value)
                || child.is_some_and(|child| child.is_secret())
                || path == "/backup/scheduled/remote/options" && is_secret_option(key)
                || is_kubernetes_secret && SECRET_CONTENT.contains(&key.as_str())
                || value.is_string() && (is_unknown && search.is_secret_name(key) || is_value_secret && key == "value")
                || path.is_empty() && key == CHART_KEY && value.as_str().is_some_and(has_login)
                || value.as_str().is_some_and(|text| search.contains_secret(text)));
        if is_secret {
            found.push(pointer(path, key));
        } else {
            remove_below(search, child, value, &pointer(path, key), found);
        }
        !is_secret
    });
}

fn remove_from_list(
    search: Search,
    setting: Option<Setting<'_>>,
    items: &mut Vec<Value>,
    path: &str,
    found: &mut Vec<String>,
) {
    let mut secrets = are_secret(search, items).into_iter();
    let mut index = 0;
    items.retain_mut(|item| {
        let key = index.to_string();
        index += 1;
        let child = setting.and_then(|setting| setting.child(&key));
        let is_secret = secrets.next().unwrap_or_default() || is_instead_of_secrets(child, item);
        if is_secret {
            found.push(pointer(path, &key));
        } else {
            remove_below(search, child, item, &pointer(path, &key), found);
        }
        !is_secret
    });
}

/// Whether a setting has a field that is a secret.
fn has_secrets(setting: Setting<'_>) -> bool {
    setting.names().any(|name| setting.child(name).is_some_and(|child| child.is_secret()))
}

/// Whether a value of another type stands where a mapping with secrets belongs, such as `ada:password` for a user.
fn is_instead_of_secrets(setting: Option<Setting<'_>>, value: &Value) -> bool {
    let is_list = |setting: Setting<'_>| setting.child("0").is_some();
    setting.is_some_and(|setting| {
        let is_other_type = value.is_string() || value.is_number() || value.is_array() && !is_list(setting);
        is_other_type && has_secrets(setting)
    })
}

/// Whether a name says that its value is a secret: `API_TOKEN`, but not `tokenFile` or `secretName`.
pub(crate) fn is_secret_name(name: &str) -> bool {
    let lower = name.trim_end_matches([':', '=']).to_ascii_lowercase();
    let last = lower.rsplit(|c: char| !c.is_ascii_alphanumeric()).next().unwrap_or_default();
    let is_other_word = ["bypass", "compass", "proxy_pass", "proxy-pass"].iter().any(|word| lower.ends_with(word));
    let is_short = last.ends_with("pass") || last.ends_with("pwd") || ["pw", "sig", "accountkey"].contains(&last);
    is_short && !is_other_word || has_secret_word(name)
}

fn has_secret_word(name: &str) -> bool {
    const WORDS: [&str; 10] = [
        "password",
        "passwd",
        "passphrase",
        "secret",
        "token",
        "credential",
        "apikey",
        "accesskey",
        "privatekey",
        "authorization",
    ];
    let name: String = name.chars().filter(char::is_ascii_alphanumeric).collect::<String>().to_ascii_lowercase();
    let is_reference = ["name", "ref", "namespace", "path", "file"].iter().any(|suffix| name.ends_with(suffix));
    !is_reference && WORDS.iter().any(|word| name.contains(word))
}

/// Replaces the text after the first secret name by asterisks. For lines that can't be parsed.
pub(crate) fn mask_after_name(line: &mut String) {
    let is_delimiter = |c: char| !(c.is_alphanumeric() || matches!(c, '_' | '-'));
    let mut start = 0;
    for word in line.split_inclusive(is_delimiter) {
        start += word.len();
        if is_secret_name(word.trim_end_matches(is_delimiter)) {
            break;
        }
    }
    let rest = &line[start..];
    let value = start + rest.len() - rest.trim_start_matches([' ', ':', '=', '"', '\'', '[', '{']).len();
    let mask = "*".repeat(line[value..].chars().count());
    line.replace_range(value.., &mask);
}

/// Returns a line of a log without what may be secret: all of a URL but its host, and all after a name such as `password:`.
pub fn mask_secrets(line: &str) -> String {
    let mut words = Vec::new();
    for word in line.split(' ') {
        let (before, url) = word.split_once("://").map_or((word, None), |(before, url)| (before, Some(url)));
        let mut names = before.match_indices([':', '=']).map(|(end, _)| &before[..=end]);
        let option = Some(word).filter(|word| word.starts_with('-') && is_secret_name(word));
        if let Some(name) = names.find(|name| is_secret_name(name)).or(option) {
            words.push(format!("{name} ***"));
            break;
        }
        words.push(url.map_or_else(
            || word.to_owned(),
            |url| {
                let host = url.rsplit('@').next().and_then(|rest| rest.split(['/', '?', '#']).next());
                format!("{before}://{}/***", host.unwrap_or_default())
            },
        ));
    }
    words.join(" ")
}

/// Whether text contains a secret: a private key, or a password in a URL or in `name=value`.
pub(crate) fn contains_secret(text: &str) -> bool {
    let is_secret = |pair: &str| {
        let Some((names, value)) = pair.trim_end_matches('=').rsplit_once('=') else { return false };
        let value = value.trim_start_matches(['"', '\'']);
        let mut names = names.split('=').filter_map(|name| name.rsplit(['/', '"', '\'', ':']).next());
        !value.is_empty() && !value.starts_with('$') && names.any(is_secret_name)
    };
    // Plans search whole scripts, in which few lines have a pair.
    let lines = text.lines().filter(|line| line.contains('='));
    let mut words =
        lines.flat_map(|line| line.split(|c: char| c.is_whitespace() || matches!(c, ';' | '&' | '?' | ',')));
    has_plain_secret(text) || words.any(is_secret)
}

/// Whether the address of a chart has a user or a token before its host. The `@` before a digest doesn't count.
pub(crate) fn has_login(address: &str) -> bool {
    let is_before_host = |rest: &str| !rest.starts_with("sha") || rest.contains('/');
    // A path can have an `@`, too. One letter before the colon is a drive.
    let has_password =
        address.split_once(':').is_some_and(|(user, rest)| user.len() > 1 && !user.contains('/') && rest.contains('@'));
    (address.contains("://") || has_password) && address.split('@').skip(1).any(is_before_host)
}

fn has_plain_secret(text: &str) -> bool {
    let has_password = |after_scheme: &str| {
        let authority = after_scheme.split(['/', '?', '#', ' ']).next().unwrap_or_default();
        authority.split_once('@').is_some_and(|(user, _)| user.contains(':'))
    };
    text.contains("PRIVATE KEY-----")
        || after_schemes(text).any(has_password)
        || text.split_once('=').is_some_and(|(name, value)| {
            !value.is_empty() && !name.contains(char::is_whitespace) && has_secret_word(name)
        })
}

/// Returns for each element of a list whether it is a secret: by its own text, or by the option before it, as in
/// `["--password", "x"]`.
pub(crate) fn are_secret(search: Search, list: &[Value]) -> Vec<bool> {
    let mut follows_secret_option = false;
    let is_secret = |value: &Value| {
        let Some(text) = value.as_str() else {
            follows_secret_option = false;
            return false;
        };
        let is_option = text.starts_with('-');
        let is_secret = search.contains_secret(text) || follows_secret_option && !is_option;
        follows_secret_option = is_option && search.is_secret_name(text) && !text.contains('=');
        is_secret
    };
    list.iter().map(is_secret).collect()
}
