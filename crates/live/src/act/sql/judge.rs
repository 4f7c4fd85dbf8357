//! Decides which statements can't be replicated, before any of them runs.

use std::collections::{BTreeMap, BTreeSet};

use rqchart_core::sql::{self, Form, Hazard, Pragma, Token, Volatile};

use super::mirror::{Mirror, copies_rows};
use super::pin::{self, Edit};
use super::repetition::{self, Repetition};
use super::step::{Kind, Step};
use crate::error::Result;

#[derive(Debug, Default)]
pub(super) struct Judgement {
    /// The edits of each step.
    pub(super) edits: Vec<Vec<Edit>>,
    pub(super) warnings: Vec<String>,
    /// Whether a warning says that the result may not be that of SQLite.
    pub(super) is_doubtful: bool,
}

struct Judge {
    mirror: Mirror,
    /// The random defaults and triggers of tables, with the verb that fires each. Valid until the schema changes.
    random_parts: BTreeMap<String, Vec<(Hazard, String)>>,
    /// The names of the views that use the time or chance. Valid until the schema changes.
    volatile_views: Option<Vec<String>>,
    /// The hazards that the script adds or meets, with their lines.
    hazards: Vec<(Hazard, usize)>,
    /// The lines of each other doubt.
    doubts: BTreeMap<String, BTreeSet<usize>>,
}

/// Judges some steps in a database with these definitions.
pub(super) fn judge(steps: &[Step<'_>], definitions: &[String]) -> Result<Judgement> {
    let mut judge = Judge {
        mirror: Mirror::new(definitions)?,
        random_parts: BTreeMap::new(),
        volatile_views: None,
        hazards: Vec::new(),
        doubts: BTreeMap::new(),
    };
    let (mut edits, mut warnings) = (Vec::new(), Vec::new());
    for step in steps {
        edits.push(if step.kind == Kind::Write { judge.write(step)? } else { Vec::new() });
        if let Some(Pragma { name, .. }) = Pragma::parse(step.text).filter(|_| step.kind == Kind::Skipped) {
            warnings.push(format!("line {}: PRAGMA {name} is skipped, because rqlite sets up the file and its connections itself. Remove it", step.line));
        }
    }
    for source in [Volatile::Random, Volatile::Time] {
        let (hazards, lines): (Vec<_>, _) = judge.hazards.iter().filter(|(it, _)| it.source == source).cloned().unzip();
        judge
            .doubts
            .extend(sql::summarize(&hazards, source).map(|it| (format!("{it}. Instead, {}", source.advice()), lines)));
    }
    for (doubt, lines) in &judge.doubts {
        let first: Vec<_> = lines.iter().take(5).map(|line| format!("line {line}")).collect();
        warnings.push(format!(
            "{}{}: {doubt}",
            first.join(", "),
            if lines.len() > first.len() { " and more" } else { "" }
        ));
    }
    Ok(Judgement { edits, warnings, is_doubtful: !judge.doubts.is_empty() })
}

impl Judge {
    fn write(&mut self, step: &Step<'_>) -> Result<Vec<Edit>> {
        let tokens: Vec<_> = sql::tokens(step.text).collect();
        if let Some((verb, table)) = sql::written_table(&tokens) {
            self.check_table(step, verb, &tokens[table..]);
        } else if !copies_rows(&tokens) {
            self.mirror.follow(step.text);
            (self.random_parts, self.volatile_views) = (BTreeMap::new(), None);
            self.add_hazards(step, sql::hazards(step.text));
            return Ok(Vec::new());
        }
        self.check_views(step, &tokens);
        // What RETURNING computes isn't stored.
        let calls = sql::calls(tokens.split(|token| token.is("returning")).next().unwrap_or_default());
        if calls.iter().any(|call| call.form == Form::Random) {
            let repetitions = repetition::of_tokens(&tokens, &self.mirror);
            match calls.iter().filter(|call| call.form == Form::Random).map(|call| repetitions[call.first]).max() {
                Some(Repetition::ChoosesRows) => {
                    return Err(step.refuse("it chooses rows at random, and each node would choose others. SELECT their keys first, and name them in the statement"));
                }
                Some(Repetition::EachRow) => self.doubt(step, "all rows of the statement get the same random value. If it has several, write one statement for each row, with its key in WHERE or with VALUES"),
                _ => {}
            }
        }
        pin::edits(step.text, &tokens, &calls).ok_or_else(|| {
            step.refuse(
                "the length of randomblob() isn't a constant, so each node would draw its own bytes. Write a number",
            )
        })
    }

    fn doubt(&mut self, step: &Step<'_>, text: &str) {
        self.doubts.entry(text.to_owned()).or_default().insert(step.line);
    }

    fn add_hazards(&mut self, step: &Step<'_>, hazards: Vec<Hazard>) {
        for hazard in hazards {
            if self.hazards.iter().all(|(known, _)| *known != hazard) {
                self.hazards.push((hazard, step.line));
            }
        }
    }

    /// Finds the random defaults and triggers that a write uses. The tokens begin with its table.
    fn check_table(&mut self, step: &Step<'_>, verb: Token<'_>, tokens: &[Token<'_>]) {
        let parts = self.random_parts.entry(tokens[0].name());
        let parts = parts.or_insert_with_key(|table| {
            self.mirror.definitions(table).iter().flat_map(|it| random_parts(it)).collect()
        });
        let is_omitted = |column: &String| match Token::at(tokens, 1) {
            next if next.text == "(" => {
                !tokens[2..].iter().take_while(|it| it.depth > 0).any(|it| it.name().eq_ignore_ascii_case(column))
            }
            next => next.is("default as"),
        };
        let used = parts.iter().filter(|(hazard, verbs)| match hazard.trigger {
            Some(_) => verb.is(verbs) || tokens.iter().any(|token| token.is("update") && token.is(verbs)),
            None => verb.is(verbs) && hazard.column.iter().any(is_omitted),
        });
        let used = used.map(|(hazard, _)| hazard.clone()).collect();
        self.add_hazards(step, used);
    }

    fn check_views(&mut self, step: &Step<'_>, tokens: &[Token<'_>]) {
        let views = self.volatile_views.get_or_insert_with(|| volatile_views(&self.mirror.views()));
        if let Some(view) = views.iter().find(|view| reads(tokens, view)) {
            let text = format!(
                "the view {view} uses the time or random values, so each node may write other rows. Write its query into the statement"
            );
            self.doubt(step, &text);
        }
    }
}

fn random_parts(definition: &str) -> Vec<(Hazard, String)> {
    let event = sql::tokens(definition).find(|token| token.depth == 0 && token.is("insert update delete"));
    let verbs = event.filter(|event| !event.is("insert")).map_or("insert replace", |event| event.text);
    sql::hazards(definition)
        .into_iter()
        .filter(|it| it.source == Volatile::Random)
        .map(|it| (it, verbs.to_owned()))
        .collect()
}

fn reads(tokens: &[Token<'_>], view: &str) -> bool {
    let rest = &tokens[tokens.iter().position(|token| token.is("from")).unwrap_or(tokens.len())..];
    rest.windows(2).any(|pair| pair[0].is("from join in , .") && pair[1].name().eq_ignore_ascii_case(view))
}

/// Returns the names of the views that use the time or chance, also through other views.
fn volatile_views(definitions: &[String]) -> Vec<String> {
    let mut others: Vec<Vec<_>> = definitions.iter().map(|view| sql::tokens(view).collect()).collect();
    let mut names = Vec::<String>::new();
    while let Some(index) =
        others.iter().position(|it| !sql::calls(it).is_empty() || names.iter().any(|name| reads(it, name)))
    {
        let view = others.swap_remove(index);
        names.extend(sql::created(&view).map(|(_, name)| view[name].name()));
    }
    names
}

#[cfg(test)]
mod tests {
    use super::super::step::SqlInput;
    use super::*;

    fn judged(sql: &str) -> Result<Judgement> {
        let schema = [
            "CREATE TABLE t (id INTEGER PRIMARY KEY, a, b, c DEFAULT CURRENT_TIME, UNIQUE (a, b))",
            "CREATE TABLE card (id, code DEFAULT (random()))",
            "CREATE TRIGGER g AFTER DELETE ON card BEGIN INSERT INTO t (a) VALUES (random()); END",
            "CREATE VIEW outside AS SELECT * FROM inside",
            "CREATE VIEW inside AS SELECT date()",
        ];
        judge(&SqlInput::Script.steps(sql), &schema.map(str::to_owned))
    }

    #[test]
    fn what_works_is_silent() {
        let sql = "INSERT INTO t (a) VALUES (random()), (randomblob(2 * 4)), ((SELECT max(id) FROM t) + random());
            INSERT INTO t (id) VALUES (1) ON CONFLICT DO UPDATE SET a = random(), b = 1;
            UPDATE t SET c = random() WHERE t.id = 1; UPDATE t SET c = random() WHERE b = 'x' AND a = 2;
            CREATE TABLE u (k UNIQUE, v); ALTER TABLE u RENAME TO w; UPDATE w SET v = random() WHERE k = 1;
            UPDATE t SET a = datetime('now') RETURNING random(); SELECT * FROM t ORDER BY random();
            INSERT INTO card VALUES (1, 2); INSERT INTO card (code) SELECT random(); UPDATE card SET id = 1";
        assert_eq!(judged(sql).unwrap().warnings, [""; 0]);
    }

    #[test]
    fn what_depends_on_the_rows_has_one_warning() {
        for (sql, text) in [
            ("SELECT 1;\nUPDATE t SET c = random()", "line 2: all rows"),
            ("UPDATE t SET c = random() WHERE a = 1", "same random"),
            ("UPDATE t SET c = random() WHERE id = a", "same random"),
            ("UPDATE t SET c = random() WHERE id = 1 AND a OR b", "same random"),
            ("INSERT INTO t (id) VALUES (1), (2) ON CONFLICT DO UPDATE SET a = random()", "same random"),
            ("CREATE TABLE u AS SELECT hex(randomblob(4)) FROM t", "same random"),
            ("CREATE TABLE u (a DEFAULT CURRENT_DATE);\nCREATE TABLE w (a DEFAULT (date()))", "line 1, line 2: "),
            ("INSERT INTO card (id) VALUES (1); INSERT INTO card DEFAULT VALUES", "card.code"),
            ("DELETE FROM card", "trigger g"),
            ("INSERT INTO t (a) SELECT * FROM outside", "view outside"),
        ] {
            let Judgement { warnings, is_doubtful, .. } = judged(sql).unwrap();
            assert!(is_doubtful && warnings.len() == 1 && warnings[0].contains(text), "{sql}: {warnings:?}");
            // SQL that is cut off causes no panic.
            (0..sql.len()).for_each(|end| drop(judged(&sql[..end])));
        }
    }

    #[test]
    fn what_no_literal_can_replace_is_refused() {
        for sql in [
            "DELETE FROM t WHERE abs(random()) % 2",
            "INSERT INTO t (a) VALUES ((SELECT id FROM t ORDER BY random() LIMIT 1))",
            "UPDATE t SET a = randomblob(\"b\") WHERE id = 1",
        ] {
            assert!(judged(sql).is_err(), "{sql}");
        }
    }

    #[test]
    fn only_the_time_of_a_write_is_replaced() {
        for (sql, expected) in [
            ("UPDATE t SET a = date(ifnull(b, 'now')), b = 'now'", "UPDATE t SET a = date(ifnull(b, 'T')), b = 'now'"),
            ("REPLACE INTO t (current_time) VALUES (current_time)", "REPLACE INTO t (current_time) VALUES (time('T'))"),
            (
                "UPDATE t SET a = strftime('%s') + time('subsec')",
                "UPDATE t SET a = strftime('%s', 'T') + time('T', 'subsec')",
            ),
            (
                "CREATE TABLE u AS SELECT date(), date() d",
                "CREATE TABLE u AS SELECT date('T') AS \"date()\", date('T') d",
            ),
            ("CREATE VIEW u AS SELECT date('now')", "CREATE VIEW u AS SELECT date('now')"),
        ] {
            assert_eq!(pin::apply(sql, &judged(sql).unwrap().edits[0], "T").unwrap(), expected);
        }
    }
}
