//! The values for rqchart while they are written.

use std::collections::BTreeMap;

use rqchart_core::internal::diagnostic::{dotted, is_within};
use rqchart_core::internal::schema::Reference;
use serde_json::{Map, Value, json};

use crate::import::loss::{HIDDEN, Harm, Loss};
use crate::objects::list;

/// The official chart's defaults, by the paths of their keys.
pub(super) type Defaults = BTreeMap<&'static str, Value>;

/// The new values so far, and what users must know about them.
#[derive(Debug)]
pub(super) struct Draft<'a> {
    /// The values of the official chart, as the user wrote them.
    old: Value,
    /// What the names of new Secrets begin with.
    pub(super) release: String,
    /// The namespace of the old release, if the file has it.
    pub(super) namespace: Option<String>,
    /// The JSON pointers of the old values that a conversion has read.
    read: Vec<String>,
    defaults: &'a Defaults,
    /// Whether `old` is what `readonly` overrides, which goes to `readers`.
    pub(super) for_readers: bool,
    pub(super) new: Map<String, Value>,
    /// Settings for the time when the old release no longer needs them, such as host names.
    pub(super) later: Map<String, Value>,
    /// Where new values come from: JSON pointers in the new and the old values.
    pub(super) origins: Vec<(String, String)>,
    /// Explanations, each with the top-level setting that it is about.
    pub(super) comments: Vec<(String, String)>,
    /// What to do before the install.
    pub(super) notes: Vec<String>,
    pub(super) losses: Vec<Loss>,
    /// How many of the losses are keys that the official chart doesn't have.
    pub(super) ignored_keys: usize,
    pub(super) secrets: Vec<Secret>,
}

/// A Secret that the new release needs.
#[derive(Debug)]
pub(super) struct Secret {
    pub(super) name: String,
    /// What the Secret has, for a comment.
    pub(super) about: &'static str,
    pub(super) content: Content,
}

/// The content of a Secret.
#[derive(Debug)]
pub(super) enum Content {
    /// Texts from the old values.
    Texts(BTreeMap<String, String>),
    /// Users, as `auth` has them. The pods' own users are added later.
    Users(Value),
}

impl<'a> Draft<'a> {
    pub(super) fn new(old: Value, defaults: &'a Defaults, release: &str) -> Self {
        Self {
            old,
            release: release.to_owned(),
            defaults,
            for_readers: false,
            new: Map::new(),
            later: Map::new(),
            origins: Vec::new(),
            comments: Vec::new(),
            namespace: None,
            read: Vec::new(),
            notes: Vec::new(),
            losses: Vec::new(),
            ignored_keys: 0,
            secrets: Vec::new(),
        }
    }

    /// Runs a conversion on the values in `readonly`. What it sets goes to `readers`.
    pub(super) fn convert_readers(&mut self, convert: impl FnOnce(&mut Self)) {
        let readers = self.user_value("readonly").cloned().unwrap_or_default();
        let all = std::mem::replace(&mut self.old, readers);
        self.for_readers = true;
        convert(self);
        (self.old, self.for_readers) = (all, false);
    }

    /// Returns the value of a key, and notes that it was read. Without one, it is the official chart's default.
    pub(super) fn get(&mut self, path: &str) -> Value {
        self.mark_read(path);
        self.user_value(path).or_else(|| self.defaults.get(path)).cloned().unwrap_or_default()
    }

    pub(super) fn user_value(&self, path: &str) -> Option<&Value> {
        self.old.pointer(&to_pointer(path))
    }

    /// Whether the user has set a key to something else than its default.
    pub(super) fn is_changed(&self, path: &str) -> bool {
        self.user_value(path).is_some_and(|value| !value.is_null() && Some(value) != self.defaults.get(path))
    }

    pub(super) fn mark_read(&mut self, path: &str) {
        self.read.push(self.old_pointer(path));
    }

    pub(super) fn was_read(&self, path: &str) -> bool {
        let path = self.old_pointer(path);
        self.read.iter().any(|read| is_within(&path, read))
    }

    pub(super) fn is_enabled(&mut self, path: &str) -> bool {
        self.get(path) == true
    }

    /// Returns the text of a key; `None` if it is empty or null.
    pub(super) fn text(&mut self, path: &str) -> Option<String> {
        self.get(path).as_str().filter(|text| !text.is_empty()).map(str::to_owned)
    }

    /// Sets a value that comes from an old key. Both are paths such as `storage.size`.
    pub(super) fn set(&mut self, path: &str, old: &str, value: Value) {
        match self.place(path, old) {
            Some(path) => insert(&mut self.new, &path, value),
            None => self.leave_out(Harm::Operation, old, "readers share this setting with the other pods"),
        }
    }

    /// Sets a value for the time when the old release no longer needs it.
    pub(super) fn set_later(&mut self, path: &str, old: &str, value: Value) {
        match self.place(path, old) {
            Some(path) => insert(&mut self.later, &path, value),
            None => self.leave_out(Harm::Operation, old, "see extraObjects for an Ingress of the readers"),
        }
    }

    /// Returns the setting to write, and notes its origin. `None` if readers can't override it.
    fn place(&mut self, path: &str, old: &str) -> Option<String> {
        let path = if self.for_readers { reader_setting(path)? } else { path.to_owned() };
        self.origins.push((to_pointer(&path), self.old_pointer(old)));
        Some(path)
    }

    /// Copies a key to the setting with the same meaning.
    pub(super) fn copy(&mut self, old: &str) {
        self.copy_to(&counterpart(old).unwrap_or_default(), old);
    }

    pub(super) fn copy_to(&mut self, path: &str, old: &str) {
        let value = self.get(old);
        self.set(path, old, value);
    }

    /// Copies a key as [`Draft::set_later`] does.
    pub(super) fn copy_later(&mut self, old: &str) {
        let value = self.get(old);
        self.set_later(&counterpart(old).unwrap_or_default(), old, value);
    }

    /// Explains something about a top-level setting.
    pub(super) fn comment(&mut self, setting: &str, text: impl Into<String>) {
        let setting = if self.for_readers { "readers" } else { setting };
        self.comments.push((setting.to_owned(), text.into()));
    }

    /// Lists a key with its value, and the reason or what to do instead.
    pub(super) fn leave_out(&mut self, harm: Harm, old: &str, reason: impl Into<String>) {
        let (mut value, place) = (self.get(old), to_pointer(old));
        for secret in secret_pointers(&self.old) {
            if let Some(secret) = secret.strip_prefix(&place).and_then(|rest| value.pointer_mut(rest)) {
                *secret = HIDDEN.into();
            }
        }
        self.losses.push(Loss::field(harm, &dotted(&self.old_pointer(old)), &value, reason));
    }

    fn old_pointer(&self, path: &str) -> String {
        format!("{}{}", if self.for_readers { "/readonly" } else { "" }, to_pointer(path))
    }

    /// Returns the name of a new Secret. Each release needs its own.
    pub(super) fn secret_name(&self, ending: &str) -> String {
        format!("{}-{ending}", self.release)
    }

    pub(super) fn add_secret(&mut self, name: String, about: &'static str, content: Content) {
        self.secrets.push(Secret { name, about, content });
    }
}

/// Returns the JSON pointers of all secrets in old values, whatever their type is.
pub(super) fn secret_pointers(values: &Value) -> Vec<String> {
    let users = list(values, "/config/users").len();
    let passwords = (0..users).map(|at| format!("/config/users/{at}/password"));
    let others = ["backup/storage/accessKeyId", "backup/storage/secretAccessKey", "tls/client/key", "tls/node/key"];
    let others = others.iter().map(|path| format!("/config/{path}")).chain(["/extraFiles".to_owned()]);
    passwords.chain(others).filter(|path| values.pointer(path).is_some()).collect()
}

/// Returns the setting with the same meaning as a key of the official chart: it has the same name, or the schema says that it
/// is known by this one.
pub(super) fn counterpart(old: &str) -> Option<String> {
    let reference = Reference::built_in();
    let ends = old.match_indices('.').map(|(at, _)| at).chain([old.len()]);
    let renamed = ends.rev().find_map(|end| match &reference.known_as(&old[..end])[..] {
        [new] => Some(format!("{new}{}", &old[end..])),
        _ => None,
    });
    [Some(old.to_owned()), renamed].into_iter().flatten().find(|path| reference.find(path).is_ok())
}

/// Returns the setting of readers that overrides a setting of all pods.
fn reader_setting(path: &str) -> Option<String> {
    let path = format!("readers.{}", path.replace("services.client", "service"));
    Reference::built_in().find(&path).is_ok().then_some(path)
}

/// Returns the JSON pointer for a path without quotes or lists, such as `storage.size`.
fn to_pointer(path: &str) -> String {
    format!("/{}", path.replace('.', "/"))
}

fn insert(map: &mut Map<String, Value>, path: &str, value: Value) {
    let (first, rest) = path.split_once('.').unwrap_or((path, ""));
    let mut place = map.entry(first).or_insert_with(|| json!({}));
    for key in rest.split('.').filter(|key| !key.is_empty()) {
        place = &mut place[key];
    }
    *place = value;
}

/// Returns where a new value comes from, as a JSON pointer in the old values. Both begin to differ at some parent.
pub(super) fn origin(origins: &[(String, String)], new: &str) -> String {
    let rest = |known: &str| new.strip_prefix(known).filter(|rest| rest.is_empty() || rest.starts_with('/'));
    let found = origins.iter().filter_map(|(known, old)| Some((rest(known)?, old))).min_by_key(|(rest, _)| rest.len());
    found.map_or_else(String::new, |(rest, old)| format!("{old}{rest}"))
}
