//! Reads `0755` as an octal number in the fields of Kubernetes' volumes, as kubectl and Helm do. Nobody means 755 there.

/// The parts of a volume that have files.
const SOURCES: [&str; 4] = ["configMap", "secret", "projected", "downwardAPI"];

/// Returns the mode, if a plain scalar is one at its JSON pointer.
pub(super) fn read(text: &str, pointer: &str) -> Option<u32> {
    let digits = text.strip_prefix('0').filter(|digits| digits.bytes().all(|byte| byte.is_ascii_digit()))?;
    let keys: Vec<_> = pointer.split('/').skip(1).collect();
    match keys[..] {
        // A template can use a chart's own value for anything. An `RqliteCluster` has the values in its `spec`.
        ["custom", ..] | ["spec", "custom", ..] => None,
        [.., source, "defaultMode"] | [.., source, "items", _, "mode"] if SOURCES.contains(&source) => {
            u32::from_str_radix(digits, 8).ok()
        }
        _ => None,
    }
}
