//! JSON pointers, with which findings name values.

/// Appends a key to a JSON pointer, escaped as RFC 6901 requires.
///
/// ```
/// # use rqchart_core::internal::diagnostic::pointer;
/// assert_eq!(pointer("/labels", "a/b~c"), "/labels/a~1b~0c");
/// ```
#[must_use]
pub fn pointer(parent: &str, key: &str) -> String {
    format!("{parent}/{}", key.replace('~', "~0").replace('/', "~1"))
}

/// Splits a JSON pointer into its unescaped keys.
pub fn pointer_keys(pointer: &str) -> impl Iterator<Item = String> + '_ {
    pointer.split('/').skip(1).map(|key| key.replace("~1", "/").replace("~0", "~"))
}

/// Whether a JSON pointer names a group or something in it.
///
/// ```
/// # use rqchart_core::internal::diagnostic::is_within;
/// assert!(is_within("/readers/replicas", "/readers") && is_within("/readers", "/readers"));
/// assert!(!is_within("/readersOnly", "/readers"));
/// ```
#[must_use]
pub fn is_within(pointer: &str, group: &str) -> bool {
    pointer.strip_prefix(group).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Converts a JSON pointer to the path that users write.
///
/// ```
/// # use rqchart_core::internal::diagnostic::dotted;
/// assert_eq!(dotted("/tolerations/0/key"), "tolerations[0].key");
/// assert_eq!(dotted("/labels/example.com~1team"), r#"labels["example.com/team"]"#);
/// ```
#[must_use]
pub fn dotted(pointer: &str) -> String {
    let mut path = String::new();
    for key in pointer_keys(pointer) {
        if !key.is_empty() && key.bytes().all(|b| b.is_ascii_digit()) {
            path.extend(["[", &key, "]"]);
        } else if key.is_empty() || key.contains(['.', '/', ' ', '"', '[', '=']) {
            path.extend(["[", &format!("{key:?}"), "]"]);
        } else {
            if !path.is_empty() {
                path.push('.');
            }
            path.push_str(&key);
        }
    }
    path
}
