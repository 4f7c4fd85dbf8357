//! Placeholders in settings that differ from pod to pod: `{ordinal}` is the pod's number, `{pod}` its name.

use super::Member;

/// All placeholders.
pub(crate) const PLACEHOLDERS: &[&str] = &["{ordinal}", "{pod}"];

/// Replaces the placeholders in a text by the values for one pod.
///
/// Other braces stay, because annotations may contain JSON. Inserted text is not searched for placeholders again.
pub(crate) fn filled(text: &str, member: &Member) -> String {
    // A pod's number has no braces, so it can't complete the other placeholder.
    text.replace("{ordinal}", &member.ordinal.to_string()).replace("{pod}", &member.pod)
}

/// Finds words in braces that are not placeholders, such as `{pod_name}`.
pub(crate) fn unknown(text: &str) -> impl Iterator<Item = &str> {
    let words = text.match_indices('{').filter_map(|(at, _)| {
        let inner = &text[at + 1..];
        let end = inner.find(|c: char| !c.is_ascii_alphanumeric() && c != '_' && c != '-')?;
        (end > 0 && inner[end..].starts_with('}')).then(|| &text[at..at + end + 2])
    });
    words.filter(|word| !PLACEHOLDERS.contains(word))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::topology::Role;

    #[test]
    fn placeholders_are_replaced_and_other_braces_stay() {
        let member = Member {
            ordinal: 2,
            pod: "db-2".to_owned(),
            address: String::new(),
            role: Role::Seed,
            claim: String::new(),
        };
        let filled = |text| filled(text, &member);
        assert_eq!(filled("n{ordinal}.{pod}.example.com"), "n2.db-2.example.com");
        assert_eq!(filled(r#"{"a": "{pod}", "b": {}}"#), r#"{"a": "db-2", "b": {}}"#);
        assert_eq!(filled("{{ordinal}} {ordinal"), "{2} {ordinal");
    }

    #[test]
    fn a_word_in_braces_that_is_no_placeholder_is_found() {
        let found = |text| unknown(text).collect::<Vec<_>>();
        assert_eq!(found("{ordinal}{pod}"), [""; 0]);
        assert_eq!(found("{Pod} {pod_name} {ordinal }"), ["{Pod}", "{pod_name}"]);
        assert_eq!(found(r#"{"pod": {}} {{ .Name }} {é}"#), [""; 0]);
    }
}
