//! Recognizes the values of a Secret that a chart has generated again: keys and passwords that differ at each rendering.

use rqchart_core::internal::url_passwords;

use crate::Manifest;
use crate::objects::views::{ObjectExt as _, entries};
use crate::values::secrets::is_secret_name;

/// Values with these words in their names change with each version, and protect nothing.
const VERSION_WORDS: [&str; 6] = ["checksum", "commit", "digest", "revision", "sha", "version"];
const PRIVATE_KEY: &str = "PRIVATE KEY-----";

/// Returns the keys of a Secret whose old and new values differ, and both look generated.
pub(crate) fn regenerated_keys<'a>(old: &Manifest, new: &'a Manifest) -> Vec<&'a str> {
    let keys = ["data", "stringData"].into_iter().flat_map(|field| entries(&new.object[field]).keys());
    let is_regenerated = |key: &&str| match (old.data_entry(key), new.data_entry(key)) {
        (Some(old), Some(new)) if old != new => match (str::from_utf8(&old), str::from_utf8(&new)) {
            (Ok(old), Ok(new)) => has_other_secret(key, old.trim(), new.trim()),
            _ => old.len() == new.len(),
        },
        _ => false,
    };
    let mut keys: Vec<_> = keys.map(String::as_str).filter(|_| new.is_kind("Secret")).filter(is_regenerated).collect();
    keys.sort_unstable();
    keys.dedup();
    keys
}

/// Compares two values, which can be files or URLs with a secret in them.
fn has_other_secret(key: &str, old: &str, new: &str) -> bool {
    let private_key = |text: &str| text.split(PRIVATE_KEY).nth(1).map(|key| key.split_whitespace().collect::<String>());
    if let (Some(old), Some(new)) = (private_key(old), private_key(new)) {
        return old != new;
    }
    let (old_parts, new_parts) = (named_secrets(old), named_secrets(new));
    let mut lost = old_parts.iter().filter(|old| !new_parts.contains(old));
    are_random(key, old, new)
        || lost.any(|(name, old)| new_parts.iter().any(|(other, new)| name == other && are_random(name, old, new)))
}

/// Returns the words after secret names in a text, and the passwords of its URLs, each with its name.
fn named_secrets(text: &str) -> Vec<(&str, &str)> {
    /// Limits the comparison of each with each.
    const MAX_FOUND: usize = 100;
    let words = text.split(|it: char| it.is_whitespace() || "\"'=:,;&{}<>".contains(it));
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    let after_names = words.windows(2).filter(|pair| names_secret(pair[0])).map(|pair| (pair[0], pair[1]));
    after_names.chain(url_passwords(text).map(|password| ("password", password))).take(MAX_FOUND).collect()
}

fn names_secret(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    is_secret_name(name) || ["key", "salt", "pepper", "seed", "cookie"].iter().any(|word| lower.ends_with(word))
}

/// Whether two words look like two results of one generator.
fn are_random(name: &str, old: &str, new: &str) -> bool {
    let name_words = name.to_ascii_lowercase();
    let is_version = name_words.split(['_', '-', '.']).any(|word| VERSION_WORDS.contains(&word));
    // A bcrypt hash has a new salt each time, and its password stays valid.
    let is_hash = ["$2a$", "$2b$", "$2y$"].iter().any(|start| old.contains(start));
    let is_structured = |text: &str| text.contains('\n') || text.contains("://") || text.starts_with("{\"");
    // Helm's `randAscii` has spaces, too.
    let is_word = |text: &str| text.len() >= 8 && !is_structured(text) && (names_secret(name) || !text.contains(' '));
    if is_version && !names_secret(name) || is_hash || !is_word(old) || !is_word(new) {
        return false;
    }
    let equal = old.bytes().zip(new.bytes()).filter(|(old, new)| old == new).count();
    let equal_end = old.bytes().rev().zip(new.bytes().rev()).take_while(|(old, new)| old == new).count();
    if equal.max(equal_end) * 3 >= old.len().min(new.len()) {
        return false; // somebody has edited it
    }
    let is_long = |text: &str| text.len() >= 16;
    if old.len() == new.len() {
        let is_plain = |text: &str| is_long(text) && text.bytes().all(|it| it.is_ascii_alphanumeric());
        names_secret(name) || is_mixed(old) || is_mixed(new) || is_plain(old) && is_plain(new)
    } else {
        [old, new].into_iter().all(|text| is_long(text) && is_mixed(text))
    }
}

/// Whether a word often changes between small letters, capitals and digits.
fn is_mixed(text: &str) -> bool {
    let class = |it: u8| (it.is_ascii_digit(), it.is_ascii_uppercase());
    let is_change = |pair: &&[u8]| pair.iter().all(u8::is_ascii_alphanumeric) && class(pair[0]) != class(pair[1]);
    text.as_bytes().windows(2).filter(is_change).count() * 10 >= text.len() * 3
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_values_are_told_from_edited_ones() {
        let pem = |body: &str| format!("-----BEGIN RSA PRIVATE KEY-----\n{body}\n-----END RSA PRIVATE KEY-----");
        for (key, old, new, expected) in [
            ("ENCRYPTION_KEY", "q7RkP2mXv9LbT4nWc8Zd", "Hs3VfY6jKe1NuA5gBt0x", true),
            ("a", "q7RkP2mXv9LbT4nWc8Zd", "Hs3VfY6jKe1NuA5gBt0xm2Qp", true),
            ("admin-password", "kqzrvmwp", "hjdxcybn", true),
            ("password", "k$q z(rv]mwp", "h~j'dx cy@bn", true),
            ("id", "3f2b8c1e-7a4d-4e9b-a1c6-5d8f0e2b7c93", "b91d47a0-c2e5-4f38-86b7-e04a9c3d1f65", true),
            ("APP_KEY", "base64:q7RkP2mXv9LbT4nWc8ZdHs3VfY6j", "base64:Ke1NuA5gBt0xm2QpW8eR4tY7uI9o", true),
            ("url", "postgres://a:q7RkP2mXv9Lb@db:5432/a", "postgres://a:Hs3VfY6jKe1N@db:5432/a", true),
            ("app.ini", "[a]\nSECRET_KEY = q7RkP2mXv9Lb\nb = 1", "[a]\nSECRET_KEY = Hs3VfY6jKe1N\nb = 2", true),
            ("app.json", r#"{"token":"q7RkP2mXv9Lb"}"#, r#"{"token":"Hs3VfY6jKe1N"}"#, true),
            ("tls.key", &pem("MIIa"), &pem("MIIb"), true),
            ("all.pem", &format!("a\n{}", pem("MIIa")), &format!("b\n{}", pem("MIIa")), false),
            ("app.ini", "SECRET_KEY = q7RkP2mXv9Lb\nlevel = info", "SECRET_KEY = q7RkP2mXv9Lb\nlevel = warn", false),
            ("url", "redis://a:q7RkP2mXv9LbT4nWc8Zd@db", "rediss://a:q7RkP2mXv9LbT4nWc8Zd@cache.prod", false),
            ("ENCRYPTION_KEY", "first", "second", false),
            ("password", "password-2026", "password-2027", false),
            ("password", "q7RkP2mXv9LbT4nWc8Zd", "my-own-password", false),
            ("host", "db.example.com", "pg.internal.io", false),
            ("user", "postgres", "rqlitedb", false),
            ("GIT_SHA", "3f2b8c1e7a4d", "b91d47a0c2e5", false),
            ("auth", "a:$2a$10$q7RkP2mXv9LbT4nWc8Zdq7RkP2mX", "a:$2a$10$Hs3VfY6jKe1NuA5gBt0xHs3VfY6j", false),
        ] {
            assert_eq!(has_other_secret(key, old, new), expected, "{key}: {old} to {new}");
        }
    }
}
