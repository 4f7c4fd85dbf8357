//! Splits SQL into statements. rqlited would run a text with several of them, but answer only for one.

/// Returns the statements without their semicolons. Empty ones and mere comments are left out.
pub(super) fn statements(sql: &str) -> Vec<&str> {
    let (mut statements, mut words) = (Vec::new(), Vec::<&str>::new());
    let (mut start, mut at) = (0, 0);
    while at < sql.len() {
        let token = next_token(&sql[at..]);
        if token == ";" && !is_in_trigger(&words) {
            statements.extend((!words.is_empty()).then(|| sql[start..at].trim_end()));
            words.clear();
        } else if is_word(token) {
            if words.is_empty() {
                start = at;
            }
            words.push(token);
        }
        at += token.len();
    }
    statements.extend((!words.is_empty()).then(|| sql[start..].trim_end()));
    statements
}

/// Returns the words, quoted texts and operators of a statement, without white space and comments.
pub(super) fn words(mut statement: &str) -> impl Iterator<Item = &str> {
    let tokens = std::iter::from_fn(move || {
        let token = next_token(statement);
        statement = &statement[token.len()..];
        (!token.is_empty()).then_some(token)
    });
    tokens.filter(|token| is_word(token))
}

/// Whether a statement has one of some keywords.
pub(super) fn has_word(statement: &str, keywords: &[&str]) -> bool {
    words(statement).any(|word| begins_with(word, keywords))
}

fn is_word(token: &str) -> bool {
    !(token.trim().is_empty() || token.starts_with("--") || token.starts_with("/*"))
}

/// Whether the first word of a statement is one of some keywords.
pub(super) fn begins_with(statement: &str, keywords: &[&str]) -> bool {
    keywords.iter().any(|keyword| next_token(statement).eq_ignore_ascii_case(keyword))
}

/// Returns the comment, quoted text, word or other character at the start of a text.
fn next_token(text: &str) -> &str {
    const PAIRS: [(&str, &str); 6] = [("--", "\n"), ("/*", "*/"), ("'", "'"), ("\"", "\""), ("`", "`"), ("[", "]")];
    let is_letter = |c: char| c.is_alphanumeric() || c == '_' || c == '$';
    let length = match PAIRS.iter().find(|(open, _)| text.starts_with(open)) {
        Some((open, close)) => text[open.len()..].find(close).map(|end| open.len() + end + close.len()),
        None if text.starts_with(is_letter) => text.find(|c| !is_letter(c)),
        None => text.chars().next().map(char::len_utf8),
    };
    &text[..length.unwrap_or(text.len())]
}

/// The body of a trigger has semicolons of its own, and ends with `; END`.
fn is_in_trigger(words: &[&str]) -> bool {
    let mut start = words.iter().filter(|word| !begins_with(word, &["explain", "temp", "temporary"]));
    let is_trigger =
        ["create", "trigger"].iter().all(|keyword| start.next().is_some_and(|word| begins_with(word, &[keyword])));
    is_trigger && !matches!(words, [.., ";", last] if begins_with(last, &["end"]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_semicolons_between_statements_split() {
        let trigger = "CREATE TEMP TRIGGER t AFTER INSERT ON a BEGIN SELECT CASE WHEN 1 THEN 2 END; SELECT 3; END";
        for (sql, expected) in [
            ("select 1;; select 'ä;''b' ;\n", &["select 1", "select 'ä;''b'"][..]),
            ("-- a;\nselect [;], \";\", `;` /* ; */ from a; -- end", &["select [;], \";\", `;` /* ; */ from a"]),
            (&format!("{trigger}; select 4"), &[trigger, "select 4"]),
            ("select 'open; select 2", &["select 'open; select 2"]),
            (" ; /* nothing", &[]),
        ] {
            assert_eq!(statements(sql), expected);
        }
    }
}
