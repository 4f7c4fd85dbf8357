//! Whether a copy of the database is intact, and how a pod checks its own.

use rqchart::internal::views::items;
use serde_json::Value;

use crate::connect::rqlite::{Node, SqlBody};
use crate::observe::extensions::quoted;

/// A connection keeps the pages that it has read until the next write. Without this, the check would miss damage that has come since.
const FORGET_PAGES: &str = "PRAGMA shrink_memory";
const CHECK: &str = "PRAGMA integrity_check(1)";
const FULL_TEXT_TABLES: &str = "SELECT name FROM sqlite_master WHERE sql LIKE 'CREATE VIRTUAL TABLE%fts5%'";
/// Parts of the errors that SQLite returns instead of a finding if a file is damaged.
const DAMAGE: [&str; 4] = ["malformed", "file is not a database", "unsupported file format", "disk I/O error"];
/// The start of a finding with which a virtual table says that it can't check itself.
const UNABLE: &str = "unable to validate";

/// The state of a copy, with its evidence.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) enum Integrity {
    #[default]
    Intact,
    /// The text completes a sentence that begins with the copy's name.
    Damaged(String),
    /// The text says why it is unknown.
    Unknown(String),
}

impl Integrity {
    /// Lets rqlited check its own database, because it has the extensions that the schema needs. A download must
    /// confirm a finding.
    pub(crate) async fn ask(node: &Node) -> Self {
        let answer = async {
            let mut connection = node.connect().await?;
            // The check itself says why this fails.
            let tables = connection.query(FULL_TEXT_TABLES).await.unwrap_or_default();
            // FTS5 keeps the structure of its index from the last read. After a write, the check would report that as damage.
            let reads = items(&tables).filter_map(|row| row[0].as_str());
            let reads = reads.map(|table| format!("SELECT 1 FROM {} LIMIT 1", quoted(table)));
            let statements: Vec<_> =
                [FORGET_PAGES.to_owned()].into_iter().chain(reads).chain([CHECK.to_owned()]).collect();
            let limit = node.api.connection.timeout;
            connection.post_sql("/db/query?level=none&transaction", "query", SqlBody::new(&statements), limit).await
        };
        match Box::pin(answer).await {
            Ok(answer) => Self::from_answer(&answer),
            Err(error) => Self::Unknown(error.reason().to_owned()),
        }
    }

    fn from_answer(answer: &Value) -> Self {
        let result = items(&answer["results"]).last().unwrap_or(&Value::Null);
        let error = result["error"].as_str().or(answer["error"].as_str());
        match (result["values"][0][0].as_str(), error) {
            (_, Some(error)) if is_damage(error) => Self::Damaged(describe(error)),
            (Some("ok"), None) => Self::Intact,
            (Some(finding), None) if !finding.starts_with(UNABLE) => Self::Damaged(describe(finding)),
            (finding, error) => Self::Unknown(format!("rqlited answers: {}", error.or(finding).unwrap_or("no result"))),
        }
    }

    /// Returns the evidence of damage.
    pub(crate) fn damage(&self) -> Option<&str> {
        match self {
            Self::Damaged(evidence) => Some(evidence),
            _ => None,
        }
    }

    pub(crate) fn is_intact(&self) -> bool {
        *self == Self::Intact
    }

    pub(crate) fn is_damaged(&self) -> bool {
        matches!(self, Self::Damaged(_))
    }

    pub(crate) fn is_unknown(&self) -> bool {
        matches!(self, Self::Unknown(_))
    }
}

/// Whether a text has an error of SQLite about a damaged file.
pub(super) fn is_damage(error: &str) -> bool {
    DAMAGE.iter().any(|text| error.contains(text))
}

/// Returns the evidence for an error or a finding of SQLite. A finding about pages has a heading, and up to 100 more lines.
pub(super) fn describe(finding: &str) -> String {
    format!("is damaged: {}", finding.lines().find(|line| !line.starts_with("***")).unwrap_or(finding))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_the_word_ok_means_intact_and_only_a_finding_means_damaged() {
        let row = |text: &str| json!({ "values": [[text]] });
        let error = |text: &str| json!({ "error": text });
        for (result, expected) in [
            (row("ok"), "Intact"),
            (row("*** in database main ***\nPage 4: never used"), r#"Damaged("is damaged: Page 4: never used")"#),
            (row("row 1 missing from index i"), "Damaged"),
            (error("database disk image is malformed"), "Damaged"),
            (error("file is not a database"), "Damaged"),
            (error("no such collation sequence: french"), "Unknown"),
            (row("unable to validate the inverted index for FTS5 table main.f"), "Unknown"),
            (json!({}), "Unknown"),
        ] {
            let found = format!("{:?}", Integrity::from_answer(&json!({ "results": [{}, result] })));
            assert!(found.starts_with(expected), "{result}: {found}");
        }
    }
}
