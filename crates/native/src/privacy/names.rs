//! Tells secrets by their names, where no schema knows the value. It finds each name that the page's form masks.

use serde_json::Value;

use crate::values::secrets::is_secret_name;

/// What a name says about its value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Meaning {
    /// Such as `adminPassword`, `tls.key`, `STRIPE_KEY` or `bindPw`.
    Secret,
    /// Such as `accessCode`. Even a number is free text there.
    PossibleSecret,
    /// The name of a Kubernetes Secret or of one of its keys, such as `existingSecret`.
    Reference,
    Other,
}

/// The ends of words.
const SECRET_ENDS: [&str; 7] = ["password", "passwd", "passphrase", "secret", "token", "credential", "authorization"];
const SECRET_WORDS: [&str; 3] = ["pass", "pwd", "pw"];
const POSSIBLE_SECRET_WORDS: [&str; 6] = ["pin", "otp", "code", "key", "seed", "salt"];
/// Words that may follow the name of a secret.
const FORMATS: [&str; 5] = ["value", "base", "hash", "pem", "data"];
/// The kinds of keys that are secrets, also as the key `key` of a mapping with such a name.
const SECRET_KEYS: &str =
    "api access private secret encryption license signing tls auth ssh gpg pgp rsa host deploy master account";
/// The kinds of keys that are no secrets.
const OTHER_KEYS: &str = "public pub topology label annotation taint sort partition primary routing cache object map ref \
                          name user username password token";
/// The kinds of Kubernetes Secrets.
const SECRET_OBJECTS: [&str; 6] = ["tls", "pull", "from", "vars", "ca", "cert"];

/// Returns the meaning of the last keys that lead to a value.
pub(super) fn meaning(keys: &[&str]) -> Meaning {
    let key = keys.last().copied().unwrap_or_default();
    let (own, all) = (words(key), words(&keys.join(".")));
    if is_reference(&own) {
        return Meaning::Reference;
    }
    let is_named_key = matches!(&own[..], [.., kind, last] if last == "key" && !is_among(kind, OTHER_KEYS));
    if is_named_key || ends_as_secret(&own) || ends_as_secret(&all) && !is_reference(&all) {
        return Meaning::Secret;
    }
    let is_possible = |key: &&str| {
        is_secret_name(key) || words(key).last().is_some_and(|last| POSSIBLE_SECRET_WORDS.contains(&singular(last)))
    };
    if keys.iter().any(is_possible) { Meaning::PossibleSecret } else { Meaning::Other }
}

/// Whether a mapping only says where a secret is, as the volume `secret` of a pod does.
pub(super) fn is_reference_mapping(value: &Value) -> bool {
    ["secretName", "secretKeyRef", "valueFrom", "name", "path"].iter().any(|key| value.get(key).is_some())
}

pub(super) fn has_private_key(text: &str) -> bool {
    text.contains("PRIVATE KEY-----") || text.contains("PRIVATE KEY BLOCK-----")
}

/// Splits a name such as `smtp.bindPw` or `DB_PASS` into its words, in lower case.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::with_capacity(name.len());
    let mut follows_lower_case = false;
    for character in name.chars() {
        spaced.extend((follows_lower_case && character.is_ascii_uppercase()).then_some(' '));
        spaced.push(if character.is_ascii_alphanumeric() { character.to_ascii_lowercase() } else { ' ' });
        follows_lower_case = character.is_ascii_lowercase() || character.is_ascii_digit();
    }
    spaced.split_whitespace().map(str::to_owned).collect()
}

fn singular(word: &str) -> &str {
    word.strip_suffix('s').filter(|rest| !rest.ends_with('s')).unwrap_or(word)
}

fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|known| known == word)
}

fn ends_as_secret(words: &[String]) -> bool {
    let words = match words {
        [_, .., key, value] if key == "key" && value == "value" => return true,
        [rest @ .., format] if FORMATS.contains(&format.as_str()) => rest,
        all => all,
    };
    let Some((last, rest)) = words.split_last() else { return false };
    let last = singular(last);
    let kind = last
        .strip_suffix("key")
        .map(|kind| if kind.is_empty() { rest.last().map_or("", String::as_str) } else { kind });
    SECRET_WORDS.contains(&last)
        || SECRET_ENDS.iter().any(|end| last.ends_with(end))
        || kind.is_some_and(|kind| SECRET_KEYS.split(' ').any(|known| kind.ends_with(known)))
}

fn is_reference(words: &[String]) -> bool {
    words.iter().any(|word| word == "existing")
        || matches!(words, [.., kind, last] if singular(last) == "secret" && SECRET_OBJECTS.contains(&kind.as_str()))
}
