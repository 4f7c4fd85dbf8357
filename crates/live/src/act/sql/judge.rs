//! Decides which statements can't be replicated, before any of them runs.

use std::collections::{BTreeMap, BTreeSet};

use rqchart_core::internal::sql::{self, Form, Hazard, Pragma, Token, Volatile};

use super::batch::only_ends_transaction;
use super::mirror::{Mirror, Reach, copies_rows};
use super::pin::{self, Edit};
use super::repetition::{self, Repetition};
use super::statement::{Kind, Statement};
use crate::error::Result;

const OPEN_TRANSACTION: &str = "another client has left a transaction open. A single write joins it: no read sees that write before a \
    COMMIT, and a ROLLBACK drops it. Several writes in one transaction fail. rqchart status says how to end it";
const SAME_RANDOM_VALUE: &str = "all rows of the statement get the same random value. If it has several, write one statement for each \
    row, with its key in WHERE or with VALUES";

#[derive(Debug, Default)]
pub(super) struct Judgement {
    /// The edits of each statement.
    pub(super) edits: Vec<Vec<Edit>>,
    pub(super) warnings: Vec<String>,
    /// Whether a warning says that the result may not be that of SQLite.
    pub(super) is_doubtful: bool,
    /// The warnings that many rows get one random value, or that each node draws its own.
    pub(super) random_values: Vec<String>,
}

/// What is known about the cluster that runs the statements.
#[derive(Debug, Default)]
pub(super) struct Facts {
    /// The definitions of its schema.
    pub(super) definitions: Vec<String>,
    /// The [flags](super::flags) that are on.
    pub(super) flags: Vec<&'static str>,
    pub(super) has_large_stacks: bool,
    /// Whether another client has left a transaction open.
    pub(super) has_open_transaction: bool,
}

struct Judge {
    mirror: Mirror,
    /// Valid until the schema changes.
    volatile_parts: Option<VolatileParts>,
    /// The hazards that the script adds or meets, with their lines.
    hazards: Vec<(Hazard, usize)>,
    /// The lines of each other doubt.
    doubts: BTreeMap<String, BTreeSet<usize>>,
}

/// The parts of a schema that give each node other values.
struct VolatileParts {
    /// The random defaults and triggers.
    hazards: Vec<Hazard>,
    /// The names of the views that use the time or chance themselves.
    views: Vec<String>,
}

pub(super) fn judge(statements: &[Statement<'_>], facts: &Facts) -> Result<Judgement> {
    let mirror = Mirror::new(&facts.definitions)?;
    facts.flags.iter().for_each(|flag| mirror.turn_on(flag));
    let mut judge = Judge { mirror, volatile_parts: None, hazards: Vec::new(), doubts: BTreeMap::new() };
    let (mut edits, mut warnings) = (Vec::new(), Vec::new());
    if let Some(first) = first_change(statements).filter(|_| facts.has_open_transaction) {
        judge.doubt(first, OPEN_TRANSACTION);
    }
    for statement in statements {
        if let Kind::Set(flag, true) = statement.kind {
            judge.mirror.turn_on(flag);
        }
        edits.push(if statement.kind == Kind::Write { judge.write(statement)? } else { Vec::new() });
        if let Some(risk) = sql::too_deep(statement.text).filter(|_| !facts.has_large_stacks) {
            judge.doubt(
                statement,
                &format!("{risk}. Write rows with VALUES, use fewer terms, or see rqchart explain stack-overflow"),
            );
        }
        if let Some(Pragma { name, .. }) = Pragma::parse(statement.text).filter(|_| statement.kind == Kind::Skipped) {
            warnings.push(format!("line {}: PRAGMA {name} is skipped, because rqlite sets up the file and its connections itself. Remove it", statement.line));
        }
    }
    let [random, time] = [Volatile::Random, Volatile::Time].map(|source| judge.doubt_of_hazards(source));
    let is_random = |doubt: &String| doubt == SAME_RANDOM_VALUE || random.as_ref().is_some_and(|(it, _)| it == doubt);
    judge.doubts.extend(random.clone().into_iter().chain(time));
    let mut random_values = Vec::new();
    for (doubt, lines) in &judge.doubts {
        let first: Vec<_> = lines.iter().take(5).map(|line| format!("line {line}")).collect();
        let more = if lines.len() > first.len() { " and more" } else { "" };
        let warning = format!("{}{more}: {doubt}", first.join(", "));
        random_values.extend(is_random(doubt).then(|| warning.clone()));
        warnings.push(warning);
    }
    Ok(Judgement { edits, warnings, is_doubtful: !judge.doubts.is_empty(), random_values })
}

/// Returns the first statement that would join or end another client's transaction. To end it is the purpose of a single COMMIT or ROLLBACK.
pub(super) fn first_change<'a>(statements: &'a [Statement<'a>]) -> Option<&'a Statement<'a>> {
    let changes = |statement: &&Statement<'_>| {
        matches!(statement.kind, Kind::Write | Kind::Begin | Kind::Commit | Kind::Rollback | Kind::Savepoint)
    };
    statements.iter().find(changes).filter(|_| !only_ends_transaction(statements))
}

impl Judge {
    fn write(&mut self, statement: &Statement<'_>) -> Result<Vec<Edit>> {
        let tokens: Vec<_> = sql::tokens(statement.text).collect();
        let writes_rows = sql::written_table(&tokens).is_some() || copies_rows(&tokens);
        if writes_rows {
            self.check_reach(statement, &tokens);
        }
        if sql::written_table(&tokens).is_none() {
            self.mirror.follow(statement.text);
            self.volatile_parts = None;
        }
        if !writes_rows {
            self.add_hazards(statement, sql::hazards(statement.text));
            return Ok(Vec::new());
        }
        // What RETURNING computes isn't stored.
        let calls = sql::calls(tokens.split(|token| token.is("returning")).next().unwrap_or_default());
        if calls.iter().any(|call| call.form == Form::Random) {
            let repetitions = repetition::of_tokens(&tokens, &self.mirror);
            match calls.iter().filter(|call| call.form == Form::Random).map(|call| repetitions[call.first]).max() {
                Some(Repetition::ChoosesRows) => {
                    return Err(statement.refuse("it chooses rows at random, and each node would choose others. SELECT their keys first, and name them in the statement"));
                }
                Some(Repetition::EachRow) => self.doubt(statement, SAME_RANDOM_VALUE),
                _ => {}
            }
        }
        pin::edits(statement.text, &tokens, &calls).ok_or_else(|| {
            statement.refuse(
                "the length of randomblob() isn't a constant, so each node would draw its own bytes. Write a number",
            )
        })
    }

    fn doubt(&mut self, statement: &Statement<'_>, text: &str) {
        self.doubts.entry(text.to_owned()).or_default().insert(statement.line);
    }

    /// Returns one doubt for all hazards with a source, and their lines.
    fn doubt_of_hazards(&self, source: Volatile) -> Option<(String, BTreeSet<usize>)> {
        let (hazards, lines): (Vec<_>, _) = self.hazards.iter().filter(|(it, _)| it.source == source).cloned().unzip();
        Some((format!("{}. Instead, {}", sql::summarize(&hazards, source)?, source.advice()), lines))
    }

    fn add_hazards(&mut self, statement: &Statement<'_>, hazards: Vec<Hazard>) {
        for hazard in hazards {
            if self.hazards.iter().all(|(known, _)| *known != hazard) {
                self.hazards.push((hazard, statement.line));
            }
        }
    }

    /// Finds the random defaults and triggers that a write uses, and the views with the time or chance.
    fn check_reach(&mut self, statement: &Statement<'_>, tokens: &[Token<'_>]) {
        let mirror = &self.mirror;
        let parts = self.volatile_parts.get_or_insert_with(|| VolatileParts::new(&mirror.doubtful_definitions()));
        if parts.hazards.is_empty() && parts.views.is_empty() {
            return;
        }
        let reach = mirror.reach(statement.text, tokens);
        let used = parts.hazards_of(statement.text, &reach, mirror);
        let view = parts.views.iter().find(|view| reach.runs(view)).cloned();
        self.add_hazards(statement, used);
        if let Some(view) = view {
            let text = format!(
                "the view {view} uses the time or random values, so each node may write other rows. Write its query into the statement"
            );
            self.doubt(statement, &text);
        }
    }
}

impl VolatileParts {
    fn new(definitions: &[String]) -> Self {
        let view = |definition: &String| {
            let tokens: Vec<_> = sql::tokens(definition).collect();
            let (kind, name) = sql::created(&tokens)?;
            (kind.is("view") && !sql::calls(&tokens).is_empty()).then(|| tokens[name].name())
        };
        let hazards = definitions.iter().flat_map(|it| sql::hazards(it)).filter(|it| it.source == Volatile::Random);
        Self { hazards: hazards.collect(), views: definitions.iter().filter_map(view).collect() }
    }

    /// Returns the hazards that a write uses.
    fn hazards_of(&self, statement: &str, reach: &Reach, mirror: &Mirror) -> Vec<Hazard> {
        let uses_default = |hazard: &Hazard| {
            reach.inserts.iter().filter(|(table, _)| table.eq_ignore_ascii_case(&hazard.table)).any(|(_, trigger)| {
                let trigger = trigger.as_deref().and_then(|name| mirror.trigger(name));
                omits_column(trigger.as_deref().unwrap_or(statement), hazard)
            })
        };
        let is_used =
            |hazard: &&Hazard| hazard.trigger.as_ref().map_or_else(|| uses_default(hazard), |it| reach.runs(it));
        self.hazards.iter().filter(is_used).cloned().collect()
    }
}

/// Returns the random defaults and triggers that a write uses.
pub(crate) fn random_hazards(statement: &str, reach: &Reach, mirror: &Mirror) -> Vec<Hazard> {
    VolatileParts::new(&mirror.doubtful_definitions()).hazards_of(statement, reach, mirror)
}

/// Whether an INSERT in a statement or a trigger leaves out the column of a default. SQLite's authorizer names only the table.
fn omits_column(text: &str, default: &Hazard) -> bool {
    let tokens: Vec<_> = sql::tokens(text).collect();
    let is_column = |token: &Token<'_>| default.column.as_ref().is_some_and(|it| token.name().eq_ignore_ascii_case(it));
    tokens.split(|token| token.depth == 0 && token.is("begin ;")).any(|statement| {
        let Some((verb, table)) = sql::written_table(statement) else { return false };
        let is_omitted = match Token::at(statement, table + 1) {
            next if next.text == "(" => !statement[table + 2..].iter().take_while(|it| it.depth > 0).any(is_column),
            next => next.is("default as"),
        };
        verb.is("insert replace") && statement[table].name().eq_ignore_ascii_case(&default.table) && is_omitted
    })
}

#[cfg(test)]
mod tests {
    use super::super::statement::SqlInput;
    use super::*;

    fn judged(sql: &str) -> Result<Judgement> {
        let schema = [
            "CREATE TABLE t (id INTEGER PRIMARY KEY, a, b, c DEFAULT CURRENT_TIME, UNIQUE (a, b))",
            "CREATE TABLE card (id, code DEFAULT (random()))",
            "CREATE TRIGGER g AFTER DELETE ON card BEGIN INSERT INTO t (a) VALUES (random()); END",
            "CREATE VIEW outside AS SELECT * FROM inside",
            "CREATE VIEW inside AS SELECT date()",
            "CREATE TABLE person (id INTEGER PRIMARY KEY, name CHECK (of_an_extension(name)))",
            "CREATE TRIGGER welcome AFTER INSERT ON person BEGIN SELECT 1; INSERT INTO card (id) VALUES (new.id); END",
            "CREATE TRIGGER renew AFTER UPDATE OF name ON person BEGIN INSERT INTO card (id, code) VALUES (1, 2); END",
            "CREATE VIEW guest AS SELECT name FROM person",
            "CREATE TRIGGER invite INSTEAD OF INSERT ON guest BEGIN INSERT INTO person (name) VALUES (new.name); END",
            "CREATE TABLE pet (owner REFERENCES person ON DELETE CASCADE)",
            "CREATE TRIGGER leave AFTER DELETE ON pet BEGIN DELETE FROM card; END",
        ];
        judge(
            &SqlInput::Script.statements(sql),
            &Facts { definitions: schema.map(str::to_owned).into(), ..Facts::default() },
        )
    }

    #[test]
    fn what_works_is_silent() {
        let sql = "INSERT INTO t (a) VALUES (random()), (randomblob(2 * 4)), ((SELECT max(id) FROM t) + random());
            INSERT INTO t (id) VALUES (1) ON CONFLICT DO UPDATE SET a = random(), b = 1;
            UPDATE t SET c = random() WHERE t.id = 1; UPDATE t SET c = random() WHERE b = 'x' AND a = 2;
            CREATE TABLE u (k UNIQUE, v); ALTER TABLE u RENAME TO w; UPDATE w SET v = random() WHERE k = 1;
            UPDATE t SET a = datetime('now') RETURNING random(); SELECT * FROM t ORDER BY random();
            INSERT INTO card VALUES (1, 2); INSERT INTO card (code) SELECT random(); UPDATE card SET id = 1;
            UPDATE person SET name = 'a'; DELETE FROM person; INSERT INTO card SELECT 1, 2 FROM of_an_extension(1)";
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
            ("INSERT INTO t (a) SELECT * FROM outside", "view inside"),
            ("INSERT INTO person (name) VALUES ('a')", "card.code"),
            ("INSERT INTO guest VALUES (of_another_extension())", "card.code"),
            ("CREATE TABLE u AS SELECT 1 a; INSERT INTO person (name) SELECT a FROM u", "card.code"),
            ("PRAGMA foreign_keys = ON; DELETE FROM person", "trigger g"),
            // Only the cluster can compile these.
            ("INSERT INTO person (name) SELECT a FROM of_an_extension(1)", "card.code"),
            ("INSERT INTO t (a) SELECT 1 FROM of_an_extension(1), outside", "view inside"),
        ] {
            let Judgement { warnings, is_doubtful, random_values, .. } = judged(sql).unwrap();
            let is_about_time = ["view inside", "line 1, line 2: "].contains(&text);
            assert_eq!(random_values.is_empty(), is_about_time, "{sql}");
            assert!(is_doubtful && warnings.len() == 1 && warnings[0].contains(text), "{sql}: {warnings:?}");
            // SQL that is cut off causes no panic.
            (0..sql.len()).for_each(|end| drop(judged(&sql[..end])));
        }
    }

    #[test]
    fn the_state_of_the_cluster_can_be_a_doubt() {
        let deep = vec!["SELECT 1"; 200].join(" UNION ALL ");
        let open = || Facts { has_open_transaction: true, ..Facts::default() };
        for (sql, facts, expected) in [
            (&*deep, Facts::default(), true),
            (&deep, Facts { has_large_stacks: true, ..Facts::default() }, false),
            ("DELETE FROM t", open(), true),
            ("SELECT 1; COMMIT", open(), true),
            ("SELECT 1", open(), false),
            ("ROLLBACK", open(), false),
        ] {
            assert_eq!(judge(&SqlInput::Lines.statements(sql), &facts).unwrap().is_doubtful, expected, "{sql}");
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
