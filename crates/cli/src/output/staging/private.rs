//! Keeps files with a Secret away from other users of the machine.

use std::fs;
use std::io::{self, Write as _};
use std::path::Path;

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

/// Writes a file with the mode 600.
pub(super) fn write(file: &Path, bytes: &[u8]) -> io::Result<()> {
    let mut options = fs::File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.write(true).create_new(true).open(file)?.write_all(bytes)
}

/// Whether others than its owner have a permission for a file.
#[cfg(unix)]
pub(super) fn is_shared(file: &Path) -> bool {
    fs::metadata(file).is_ok_and(|it| std::os::unix::fs::MetadataExt::mode(&it) & 0o077 != 0)
}

#[cfg(not(unix))]
pub(super) fn is_shared(_: &Path) -> bool {
    false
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
