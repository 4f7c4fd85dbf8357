//! Finds the statements that can overflow rqlited's stack. SQLite recurses for each term of a compound SELECT.

use super::tokens::tokens;

/// On musl, 190 terms have crashed rqlited. Other compilers and processors need other amounts of stack, so this leaves a margin.
const SAFE_TERMS: usize = 100;

/// Returns a sentence about a statement that has too many terms for the stacks of musl.
pub fn too_deep(statement: &str) -> Option<String> {
    (compound_terms(statement) > SAFE_TERMS).then(|| {
        format!(
            "a SELECT with more than {SAFE_TERMS} terms of UNION, INTERSECT or EXCEPT can crash rqlited, whose threads have small \
             stacks in the official image"
        )
    })
}

/// Returns the most terms that SQLite compiles inside each other. Those of a subquery add to those around it.
fn compound_terms(statement: &str) -> usize {
    // For the statement and each open parenthesis: its own operators, and the most of any closed parenthesis in it.
    let (mut outer, mut own, mut inner, mut most) = (Vec::new(), 0, 0, 0);
    for token in tokens(statement) {
        match token.text {
            "(" => outer.push((std::mem::take(&mut own), std::mem::take(&mut inner))),
            ")" => {
                let (own_around, inner_around) = outer.pop().unwrap_or_default();
                (own, inner) = (own_around, usize::max(inner_around, own + inner));
            }
            ";" => (own, inner) = (0, 0), // the next statement of a trigger
            _ => own += usize::from(token.is("union intersect except")),
        }
        most = most.max(own + inner);
    }
    most + 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terms_count_if_they_are_compiled_inside_each_other() {
        for (sql, expected) in [
            ("INSERT INTO t VALUES (1), (2), ('union') -- union", 1),
            ("INSERT INTO t SELECT 1 union all SELECT abs(2) EXCEPT SELECT 3", 3),
            ("SELECT (SELECT 1 UNION SELECT 2), (SELECT 1 UNION SELECT 2)", 2),
            ("SELECT * FROM (SELECT 1 UNION SELECT 2) UNION SELECT 3", 3),
            ("CREATE TRIGGER g INSERT ON t BEGIN SELECT 1 UNION SELECT 2; SELECT 1 UNION SELECT 2; END", 2),
            (") SELECT 1 UNION (", 2),
        ] {
            assert_eq!(compound_terms(sql), expected, "{sql}");
        }
        let is_deep = |terms| too_deep(&vec!["SELECT 1"; terms].join(" UNION ALL ")).is_some();
        assert_eq!([100, 101].map(is_deep), [false, true]);
    }
}
