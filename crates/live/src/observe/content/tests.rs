use std::fs;

use super::*;

const ROWS: &str = "CREATE TABLE t (a, b); CREATE INDEX i ON t (a);
    WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 500) INSERT INTO t SELECT i, zeroblob(100) FROM n;";

fn database(sql: &str) -> Vec<u8> {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("db");
    Connection::open(&path).unwrap().execute_batch(&format!("PRAGMA journal_mode = WAL; {sql}")).unwrap();
    fs::read(path).unwrap()
}

fn examined(bytes: &[u8]) -> Examined {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("a?b#c %41.sqlite");
    fs::write(&path, bytes).unwrap();
    let examined = examine(&path).unwrap();
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1, "it has left a file");
    examined
}

/// Reads a file for a release without extensions.
fn content(bytes: &[u8]) -> Result<Content, String> {
    let content = examined(bytes).judge(false, None).unless_damaged();
    content.map_err(|bad| if let BadFile::Damaged(reason) = bad { reason } else { panic!("{bad:?}") })
}

fn differences(one: &str, other: &str) -> Vec<String> {
    let [one, other] = [one, other].map(|sql| content(&database(&format!("{ROWS} {sql}"))).unwrap());
    one.differences(&other)
}

#[test]
fn bad_files_are_refused_with_their_cause() {
    let good = database(ROWS);
    let mut overwritten = good.clone();
    overwritten[5 * 4096..6 * 4096].fill(0xff);
    for (bytes, cause) in [
        (&b""[..], "is empty"),
        (b"<html>", "is no SQLite database"),
        (b"PRAGMA foreign_keys=OFF;", "but SQL"),
        (&good[..10], "is cut off"),
        (&good[..8192], "is cut off: it has 8192 of"),
        (&[&good[..], b"backup failed"].concat(), "has text at its end"),
        (&overwritten, "is damaged"),
    ] {
        let error = content(bytes).unwrap_err();
        assert!(error.contains(cause), "{cause}: {error}");
    }
    assert_eq!(content(&good).unwrap().rows(), 500);
}

#[test]
fn a_failure_of_the_local_disk_is_no_damage() {
    let error = rusqlite::Error::SqliteFailure(rusqlite::ffi::Error::new(10), Some("disk I/O error".to_owned()));
    assert!(matches!(finding_of(&error), Err(BadFile::Unreadable(_))));
    assert!(matches!(examine("no/such/file".as_ref()), Err(BadFile::Unreadable(_))));
}

#[test]
fn the_rows_of_a_damaged_file_are_counted_as_far_as_possible() {
    let sql = format!("{ROWS} CREATE TABLE u AS SELECT 1");
    let without_page = |page: usize| {
        let mut bytes = database(&sql);
        bytes[page * 4096..][..4096].fill(0);
        examined(&bytes).content
    };
    let (partial, without_root, without_schema) = (without_page(12), without_page(1), without_page(0));
    assert!((1..500).contains(&partial.tables["t"].rows) && !partial.is_counted("t") && partial.is_counted("u"));
    assert!(!without_schema.is_counted("u"));
    for (change, expected) in [
        ("", [false; 3]),
        ("DELETE FROM t WHERE a > 10", [true, false, false]),
        ("DELETE FROM u", [true, true, false]),
        ("DELETE FROM t; DELETE FROM u", [true; 3]),
    ] {
        let intact = content(&database(&format!("{sql}; {change}"))).unwrap();
        assert_eq!(
            [&partial, &without_root, &without_schema].map(|it| it.has_more_than(&intact)),
            expected,
            "{change}"
        );
    }
}

#[test]
fn each_change_of_a_row_is_a_difference() {
    for change in [
        "DELETE FROM t WHERE a = 7",
        "UPDATE t SET b = NULL WHERE a = 7",
        "UPDATE t SET a = '7' WHERE a = 7",
        "UPDATE t SET a = 7.0 WHERE a = 7",
        "INSERT INTO t SELECT * FROM t WHERE a = 7",
    ] {
        assert_eq!(differences("", change), ["t"], "{change}");
    }
    assert_eq!(differences("INSERT INTO t VALUES ('ab', 'c')", "INSERT INTO t VALUES ('a', 'bc')"), ["t"]);
    let [one, other] = [1, 2].map(|last| format!("INSERT INTO t VALUES (0, printf('%900d', {last}))"));
    assert_eq!(differences(&one, &other), ["t"]);
    assert_eq!(differences("", "DROP INDEX i"), ["sqlite_schema"]);
}

#[test]
fn the_upkeep_of_one_node_is_no_difference() {
    assert_eq!(differences("DELETE FROM t WHERE a < 99", "DELETE FROM t WHERE a < 99; VACUUM; ANALYZE"), [""; 0]);
}

#[test]
fn names_stay_text_and_all_kinds_of_tables_are_read() {
    let sql = r#"CREATE TABLE "a""; DROP TABLE t; --" ("x""y" PRIMARY KEY, z AS (1)) WITHOUT ROWID;
        INSERT INTO "a""; DROP TABLE t; --" VALUES (1);
        CREATE VIRTUAL TABLE words USING fts5(text); INSERT INTO words VALUES ('a');"#;
    let content = content(&database(sql)).unwrap();
    assert_eq!((content.tables[r#"a"; DROP TABLE t; --"#].rows, content.tables["words_content"].rows), (1, 1));
}

#[test]
fn a_database_that_needs_an_extension_is_read() {
    let sql = "CREATE TABLE t (a, b AS (abs(a))); CREATE INDEX i ON t (abs(a)); INSERT INTO t VALUES (1);
        CREATE VIRTUAL TABLE v USING fts5(a);
        PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(replace(sql, 'abs', 'other'), 'fts5', 'vec0')";
    assert_eq!(content(&database(sql)).unwrap().tables["t"].rows, 1);
}

/// Each database is written with one function or collation, and then claims to have used another.
#[test]
fn only_a_loaded_extension_excuses_rows_that_do_not_fit_their_index() {
    let state = |examined: &Examined, has_extensions, in_pod| match examined.finding.judge(has_extensions, in_pod) {
        Integrity::Intact => "intact",
        Integrity::Damaged(_) => "damaged",
        Integrity::Unknown(_) => "unknown",
    };
    let others = "CREATE TABLE u (a COLLATE NOCASE UNIQUE); CREATE INDEX j ON u (upper(a))";
    // Without extensions, with extensions, and if the pod finds nothing.
    for (schema, used, claimed, expected) in [
        ("CREATE TABLE t (a); CREATE INDEX i ON t (hex(a))", "hex", "lower", ["damaged", "unknown", "intact"]),
        ("CREATE TABLE t (a, b AS (hex(a)) UNIQUE)", "hex", "lower", ["damaged", "unknown", "intact"]),
        ("CREATE TABLE t (a COLLATE rtrim UNIQUE)", "rtrim", "nocase", ["damaged", "unknown", "intact"]),
        (
            "CREATE TABLE t (a COLLATE nocase PRIMARY KEY) WITHOUT ROWID",
            "nocase",
            "french",
            ["intact", "unknown", "intact"],
        ),
        ("CREATE TABLE t (a); CREATE INDEX followers_likes ON t (hex(a))", "hex", "trim", ["damaged"; 3]),
        ("CREATE TABLE t (a, b COLLATE NOCASE UNIQUE); CREATE INDEX i ON t (hex(a))", "hex", "trim", ["damaged"; 3]),
    ] {
        let mut bytes = database(&format!(
            "{others}; {schema}; INSERT INTO t (a) VALUES ('Émile'), ('a'), ('B');
            PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, '{used}', '{claimed}')"
        ));
        let file = examined(&bytes);
        let found = [state(&file, false, None), state(&file, true, None), state(&file, true, Some(&Integrity::Intact))];
        assert_eq!(found, expected, "{schema}");
        let last_page = bytes.len() - 4096;
        bytes[last_page..].fill(0xff);
        assert_eq!(state(&examined(&bytes), true, None), "damaged", "{schema}");
    }
}

#[test]
fn many_findings_that_an_extension_explains_hide_no_other() {
    let sql = format!(
        "{ROWS} CREATE INDEX j ON t (hex(a)); CREATE INDEX k ON t (nullif(a, 500)); PRAGMA writable_schema = ON;
        UPDATE sqlite_schema SET sql = replace(replace(sql, 'hex', 'lower'), '500', '501')"
    );
    assert_eq!(
        examined(&database(&sql)).finding,
        Finding::Index("is damaged: row 500 missing from index k".to_owned())
    );
}

/// Returns a database that was written with parts of SQLite, and claims to have used those of an application.
fn of_an_application(schema: &str) -> Vec<u8> {
    let renamed = [("abs(", "score("), ("hex(", "slug("), ("nocase", "french"), ("porter", "stem"), ("rtree", "vec0")]
        .iter()
        .fold("sql".to_owned(), |sql, (own, other)| format!("replace({sql}, '{own}', '{other}')"));
    database(&format!("{schema}; PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = {renamed}"))
}

#[test]
fn what_a_schema_needs_from_its_application_is_named_with_its_tables() {
    for (schema, expected) in [
        ("CREATE TABLE t (a COLLATE rtrim, b DEFAULT (lower(1))); CREATE VIRTUAL TABLE v USING fts4(a)", ""),
        ("CREATE TABLE t (a COLLATE nocase); CREATE TABLE u (a COLLATE nocase UNIQUE)", "collation french: t, u"),
        ("CREATE TABLE t (a); CREATE INDEX i ON t (a COLLATE nocase)", "collation french: t"),
        ("CREATE TABLE t (a COLLATE nocase PRIMARY KEY) WITHOUT ROWID", "collation french: t"),
        ("CREATE TABLE t (a DEFAULT (hex(1)), b CHECK (abs(b)))", "function score: t; function slug: t"),
        ("CREATE TABLE t (a); CREATE INDEX i ON t (abs(a)); CREATE TABLE u (a, b AS (abs(a)))", "function score: t, u"),
        ("CREATE TABLE t (a, b); CREATE TRIGGER g UPDATE OF b ON t BEGIN SELECT abs(1); END", "function score: t"),
        ("CREATE TABLE t (a); CREATE VIEW v AS SELECT a REGEXP 'b' FROM t", "function REGEXP: v"),
        ("CREATE VIRTUAL TABLE v USING rtree(id, a, b)", "module vec0: v"),
        ("CREATE VIRTUAL TABLE v USING fts4(a, tokenize=porter); INSERT INTO v VALUES ('a')", "tokenizer stem: v"),
        ("CREATE VIRTUAL TABLE v USING fts5(a, tokenize=porter); INSERT INTO v VALUES ('a')", "tokenizer stem: v"),
    ] {
        let warnings = content(&of_an_application(schema)).unwrap_or_else(|it| panic!("{schema}: {it}")).warnings();
        let short = |it: &String| it["the ".len()..it.find(", but").unwrap()].replace(" is needed for", ":");
        assert_eq!(warnings.iter().map(short).collect::<Vec<_>>().join("; "), expected, "{schema}");
    }
}

#[test]
fn a_table_that_needs_an_extension_hides_no_damage_of_another() {
    let schema = "CREATE VIRTUAL TABLE v USING fts4(a, tokenize=porter); CREATE TABLE t (a, b); CREATE INDEX i ON t (a);
        INSERT INTO t VALUES (1, 2); PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 't (a)', 't (b)')";
    assert!(content(&of_an_application(schema)).unwrap_err().contains("missing from index i"));
}

#[test]
fn a_pod_alone_decides_only_about_tables_that_cannot_be_checked_here() {
    let alarm = Integrity::Damaged("fts5: checksum mismatch".to_owned());
    let own = database("CREATE VIRTUAL TABLE v USING fts5(a); INSERT INTO v VALUES ('a')");
    let foreign = of_an_application("CREATE VIRTUAL TABLE v USING fts5(a, tokenize=porter)");
    assert_eq!(
        [own, foreign].map(|bytes| examined(&bytes).finding.judge(true, Some(&alarm)).is_damaged()),
        [false, true]
    );
}

#[tokio::test]
async fn rows_that_disagree_with_their_index_are_named_with_both_values() {
    for (table, expected) in [
        ("(id INTEGER PRIMARY KEY, code)", "row 7 of p has 'CODE-1' in the table, and 'XODE-1' in the index i"),
        ("(id PRIMARY KEY, code) WITHOUT ROWID", "row 7 of p has 'CODE-1' in the table, and 'XODE-1' in the index i"),
    ] {
        let rows = "INSERT INTO p VALUES (3, 'A'), (7, 'CODE-1')";
        let mut bytes = database(&format!("CREATE TABLE p {table}; CREATE INDEX i ON p (code); {rows}"));
        let at = bytes.windows(6).rposition(|window| window == b"CODE-1").unwrap();
        bytes[at] = b'X';
        let file = tempfile::NamedTempFile::new().unwrap();
        fs::write(&file, &bytes).unwrap();
        assert!(matches!(examined(&bytes).finding, Finding::Index(_)), "{table}");
        assert_eq!(indexes::list_mismatches(file.path()).await, [expected]);
    }
}

#[tokio::test]
async fn new_indexes_repair_a_page_of_an_index_but_not_of_a_table() {
    let good = database(&format!("{ROWS} CREATE TABLE u (a UNIQUE); INSERT INTO u VALUES (1)"));
    let last = good.len() / 4096 - 1;
    // The pages are counted from 0: the root of t, that of its index, and the index of u.
    for (page, is_repaired) in [(1, false), (2, true), (last, true)] {
        let mut bytes = good.clone();
        bytes[page * 4096..][..4096].fill(0);
        let file = tempfile::NamedTempFile::new().unwrap();
        fs::write(&file, &bytes).unwrap();
        let rebuilt = indexes::rebuild(file.path(), &examined(&bytes).content).await;
        assert_eq!(rebuilt.map(|it| it.rows()), is_repaired.then_some(501), "page {page}");
    }
}
