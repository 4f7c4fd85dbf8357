//! Keeps passwords away from terminals, and from other users of the machine.

use std::io::{self, IsTerminal as _};
use std::path::Path;

use crate::failure::Failure;

/// Writes new Secrets to a new file, or with `-` to standard output.
pub(crate) fn write_secrets(file: &str, text: &str) -> Result<(), Failure> {
    if file == "-" {
        if io::stdout().is_terminal() {
            return Err(Failure::new(
                "a terminal shows passwords to others: write to a file, or add `| kubectl create -f -`",
            ));
        }
        return super::print(text);
    }
    let path = Path::new(file);
    if path.exists() {
        let message = format!("{file} exists already, and its passwords would be lost: write to another file");
        return Err(Failure::new(message));
    }
    let name = path.file_name().and_then(|name| name.to_str());
    let name = name.ok_or_else(|| Failure::new(format!("{file} can't be the name of a file")))?;
    let dir = path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
    super::write_files(dir, vec![(name.to_owned(), text)])
}

/// Whether a file has the manifest of a Secret. A template has only its kind, and no content.
pub(super) fn has_secret(name: &str, bytes: &[u8]) -> bool {
    let Some(text) = str::from_utf8(bytes).ok().filter(|_| Path::new(name).extension().is_none_or(|it| it != "tera"))
    else {
        return false;
    };
    text.match_indices("Secret").any(|(at, word)| {
        let is_whole = !text[at + word.len()..].starts_with(char::is_alphanumeric);
        let key = text[..at].trim_end_matches(['"', '\'']).trim_end().strip_suffix(':');
        is_whole && key.is_some_and(|key| key.trim_end_matches([' ', '"', '\'']).ends_with("kind"))
    })
}

#[cfg(test)]
mod tests {
    use super::has_secret;

    #[test]
    fn a_secret_is_found_in_each_style() {
        for (name, text, expected) in [
            ("a.yaml", "apiVersion: v1\nkind: Secret\n", true),
            ("a.yaml", "{kind:   'Secret', data: {}}", true),
            ("a", r#"{"kind": "Secret"}"#, true),
            ("a.yaml", "kind: SecretStore\n# Secret\n", false),
            ("a.yaml", "kind: SealedSecret\n", false),
            ("a.yaml.tera", "kind: Secret\n", false),
        ] {
            assert_eq!(has_secret(name, text.as_bytes()), expected, "{text}");
        }
    }
}
