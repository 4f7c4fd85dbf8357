//! Finds the defaults and triggers that each node evaluates by itself, so that their rows differ.

use std::fmt;

use super::tokens::{Token, begins_with, tokens};
use super::volatile::{Form, Volatile, calls};

/// A default or a trigger that uses the time or chance.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Hazard {
    pub source: Volatile,
    /// The table that gets the value. Empty for a condition of a trigger.
    pub table: String,
    /// Its column, if that is known.
    pub column: Option<String>,
    /// `None` for a default.
    pub trigger: Option<String>,
}

impl fmt::Display for Hazard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.trigger, self.column.as_deref()) {
            (Some(trigger), None) => write!(f, "the trigger {trigger}"),
            (Some(trigger), Some(column)) => write!(f, "the trigger {trigger} for {}.{column}", self.table),
            (None, column) => write!(f, "the default of {}.{}", self.table, column.unwrap_or_default()),
        }
    }
}

impl Volatile {
    /// Returns what to write instead of a [`Hazard`].
    pub fn advice(self) -> &'static str {
        match self {
            Self::Time => "let each INSERT or UPDATE pass the time itself, such as datetime('now')",
            Self::Random => "let each INSERT pass the value itself, such as VALUES (hex(randomblob(16)))",
        }
    }
}

/// Returns one sentence about all hazards with a source, if there are any.
pub fn summarize(hazards: &[Hazard], source: Volatile) -> Option<String> {
    const NAMED: usize = 5;
    let mut names: Vec<_> = hazards.iter().filter(|it| it.source == source).map(Hazard::to_string).collect();
    if names.len() > NAMED + 1 {
        names[NAMED] = format!("and {} more", names.len() - NAMED);
        names.truncate(NAMED + 1);
    }
    let effect = match source {
        Volatile::Time => "each node reads its own clock, so the time can differ between nodes and after a restart",
        Volatile::Random => "each node draws its own random values, so rows differ between nodes and after a restart",
    };
    (!names.is_empty()).then(|| format!("{}: {effect}", names.join(", ")))
}

/// Returns the index of a name that may follow a schema and a dot.
fn unqualified(tokens: &[Token<'_>], index: usize) -> usize {
    if Token::at(tokens, index + 1).text == "." { index + 2 } else { index }
}

/// Returns the type of object of a CREATE or ALTER statement, and the index of its name.
pub fn created<'a>(tokens: &[Token<'a>]) -> Option<(Token<'a>, usize)> {
    tokens.first().filter(|token| token.is("create alter"))?;
    let kind = tokens.iter().take(3).position(|token| token.is("table view trigger index"))?;
    let name = unqualified(tokens, kind + if Token::at(tokens, kind + 2).is("not") { 4 } else { 1 });
    (name < tokens.len()).then_some((tokens[kind], name))
}

/// Returns the verb of an INSERT, REPLACE, UPDATE or DELETE, and the index of its table.
pub fn written_table<'a>(tokens: &[Token<'a>]) -> Option<(Token<'a>, usize)> {
    tokens.first().filter(|token| token.is("with insert replace update delete"))?;
    let verb = tokens.iter().position(|it| it.depth == 0 && it.is("insert replace update delete select values"))?;
    let conflict = if Token::at(tokens, verb + 1).is("or") { 2 } else { 0 };
    let name = unqualified(tokens, verb + conflict + if tokens[verb].is("update") { 1 } else { 2 });
    (name < tokens.len() && !tokens[verb].is("select values")).then_some((tokens[verb], name))
}

/// Returns the hazards that a statement adds to the schema.
pub fn hazards(statement: &str) -> Vec<Hazard> {
    let tokens: Vec<_> = if begins_with(statement, "create alter") { tokens(statement).collect() } else { Vec::new() };
    let mut hazards = Vec::new();
    let Some((kind, name)) = created(&tokens) else { return hazards };
    for call in calls(&tokens) {
        let source = if call.form == Form::Random { Volatile::Random } else { Volatile::Time };
        let (before, name) = (tokens.get(name + 1..call.first).unwrap_or_default(), tokens[name].name());
        let hazard = if kind.is("trigger") {
            let step = before.rsplit(|token| token.is("begin ;")).next().unwrap_or_default();
            let table = written_table(step).map_or_default(|(_, table)| step[table].name());
            Hazard { source, table, column: assigned_column(step), trigger: Some(name) }
        } else if let Some(column) = column_with_default(before, usize::from(tokens[0].is("create"))) {
            Hazard { source, table: name, column: Some(column), trigger: None }
        } else {
            continue;
        };
        if !hazards.contains(&hazard) {
            hazards.push(hazard);
        }
    }
    hazards
}

/// Returns the column in whose default some tokens end. Definitions of columns have this `depth`.
fn column_with_default(tokens: &[Token<'_>], depth: usize) -> Option<String> {
    let definition = tokens.rsplit(|it| it.depth < depth || it.depth == depth && it.text == ",").next()?;
    definition.iter().rfind(|it| it.depth == depth && it.text != "(").filter(|it| it.is("default"))?;
    definition.iter().find(|it| depth > 0 || !it.is("add column")).map(Token::name)
}

/// Returns the column in whose `SET column = …` some tokens end.
fn assigned_column(tokens: &[Token<'_>]) -> Option<String> {
    let start = tokens.iter().rposition(|it| it.depth == 0 && it.is("set , where from select"))?;
    (tokens[start].is("set ,") && Token::at(tokens, start + 2).text == "=").then(|| tokens[start + 1].name())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn defaults_and_triggers_are_named() {
        for (sql, expected) in [
            (
                "CREATE TABLE IF NOT EXISTS main.\"ä\"\"b\" (id DEFAULT (random() + random()), [c d] NUMERIC(1, 2) DEFAULT current_date)",
                "Random the default of ä\"b.id; Time the default of ä\"b.c d",
            ),
            ("ALTER TABLE t ADD COLUMN a DEFAULT (strftime('%s'))", "Time the default of t.a"),
            ("CREATE TABLE t (a DEFAULT (unixepoch('subsec')))", "Time the default of t.a"),
            (
                "CREATE TRIGGER g AFTER UPDATE ON t BEGIN UPDATE OR IGNORE t SET a = 1, b = date('NOW'); INSERT INTO u VALUES (randomblob (4)); END",
                "Time the trigger g for t.b; Random the trigger g",
            ),
            ("CREATE TABLE random (a DEFAULT 'now', current_time, b DEFAULT (date('2020-01-01')) /* random() */)", ""),
            ("CREATE TABLE t (a DEFAULT (1) CHECK (a < CURRENT_DATE), b AS (date(a)))", ""),
            ("CREATE VIEW v AS SELECT random(), date('now')", ""),
            ("INSERT INTO t VALUES (random())", ""),
        ] {
            let found: Vec<_> = hazards(sql).iter().map(|it| format!("{:?} {it}", it.source)).collect();
            assert_eq!(found.join("; "), expected, "{sql}");
            // SQL that is cut off causes no panic.
            sql.char_indices().for_each(|(end, _)| drop(hazards(&sql[..end])));
        }
    }
}
