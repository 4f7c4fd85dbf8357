//! The comment `{# when: custom.ingress #}`, which renders a template only if a variable is true.

/// Returns the variable in the first such comment, if only comments come before it.
pub(crate) fn find(template: &str) -> Option<&str> {
    // A mistake in this form is an error. Other forms may be prose.
    let exact = || template.lines().next()?.strip_prefix("{#- when: ")?.strip_suffix(" -#}");
    exact().or_else(|| header_comments(template).find_map(|comment| subject(comment).filter(|it| is_path(it))))
}

/// Returns the text after `when:`, if a comment without its delimiters begins with that.
pub(crate) fn subject(comment: &str) -> Option<&str> {
    Some(comment.trim_matches('-').trim().strip_prefix("when")?.trim_start().strip_prefix(':')?.trim())
}

/// Returns what to write for a condition that is more than the name of a variable.
pub(crate) fn hint_for_expression(condition: &str) -> String {
    format!("write {{% if {} %}} instead, and {{% endif %}} at the end of the file", condition.trim())
}

pub(crate) fn is_path(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || "._-".contains(c))
}

/// Returns Tera's comments at the start. Empty lines, separators and YAML's comments may be among them.
fn header_comments(mut rest: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        loop {
            rest = rest.trim_start();
            if let Some(comment) = rest.strip_prefix("{#") {
                let (comment, after) = comment.split_once("#}")?;
                rest = after;
                return Some(comment);
            }
            rest = rest.split_once('\n').filter(|(line, _)| line.starts_with('#') || line.trim_end() == "---")?.1;
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_has_any_spelling_and_may_follow_a_licence() {
        for header in ["", "{# MIT\n licence #}\n\n", "# MIT\n---\n", "{# when: you need it #}"] {
            for comment in ["{#- when: a.b -#}", "{# when: a.b #}", "{#when:a.b-#} ", "  {# when : a.b\n#}"] {
                assert_eq!(find(&format!("{header}{comment}\nkind: A")), Some("a.b"), "{header}{comment}");
            }
        }
        for text in ["kind: A\n{# when: a #}", "# when: a\n", "{# when: not a #}", "{# whenever: a #}", "{# when: a"] {
            assert_eq!(find(text), None, "{text}");
        }
    }
}
