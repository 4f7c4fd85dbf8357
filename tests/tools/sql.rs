//! SQLite is the oracle for SQL: a script leaves the same database there and, in each way of `shell`, on three rqlited.
//!
//! `$RQCHART_SCRIPTS` is the number of scripts. Their seeds count up from `$RQCHART_SEED`.

pub mod cluster;
mod scripts;

use std::collections::BTreeMap;

use rqchart_live::internal::{PipedInput, SqlConsole, SqlInput, SqlPlan, SqlScreen, SqlSession};
use serde_json::json;

use cluster::{Cluster, Endpoint};

/// How many scripts share a database and a restart. Each change of a schema takes longer with its size.
const ROUND: usize = 8;
const WAYS: [&str; 4] = ["command", "file", "pipe", "terminal"];

#[derive(Debug, Default)]
struct Outcome {
    output: String,
    is_doubtful: bool,
    refusal: Option<String>,
}

impl SqlScreen for Outcome {
    fn print(&mut self, text: &str) {
        self.output.push_str(text);
    }

    fn warn(&mut self, _: &str) {}

    fn allows(&mut self, plan: &SqlPlan<'_>) -> bool {
        self.is_doubtful = plan.is_doubtful();
        true
    }
}

fn run(endpoint: Endpoint, way: &str, sql: &str) -> Outcome {
    let mut outcome = Outcome::default();
    let work = async {
        let input = match way {
            "command" => SqlInput::Command,
            "terminal" => SqlInput::Terminal,
            "pipe" if matches!(PipedInput::read(sql.as_bytes()).await?, PipedInput::Lines(_)) => SqlInput::Lines,
            _ => SqlInput::Script,
        };
        if input.is_console() {
            let mut console = SqlConsole::new(endpoint);
            if !console.run(sql, input, &mut outcome).await? {
                outcome.output.push_str("stopped");
            }
            return console.session.close().await;
        }
        let mut session = SqlSession::new(endpoint);
        let plan = session.plan(sql, input).await?;
        outcome.allows(&plan);
        let answer = session.answer(&plan).await?;
        outcome.output = answer.error.map_or(json!(answer.results).to_string(), |error| format!("Error: {error}"));
        Ok(())
    };
    let result = tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(work);
    Outcome { refusal: result.err().map(|error| error.to_string()), ..outcome }
}

/// Returns the schema and the rows of the objects with a prefix. Of a column `drawn`, only type and length count, unless `is_exact`.
fn content(ask: impl Fn(&[String]) -> Vec<Vec<String>>, prefix: &str, is_exact: bool) -> Vec<Vec<String>> {
    let own = format!("FROM sqlite_master m WHERE tbl_name GLOB '{prefix}*'");
    let column = format!(
        "iif(name = 'drawn' AND NOT {is_exact}, 'typeof(drawn) || quote(length(drawn))', format('quote(\"%w\")', name))"
    );
    // How FTS5 lays out its index depends on the transactions. A view searches it instead.
    let queries = format!(
        "SELECT format('SELECT %s FROM \"%w\" ORDER BY 1', (SELECT group_concat({column}, ' || '','' || ')
            FROM pragma_table_xinfo(m.name) WHERE hidden != 1), name)
        {own} AND type IN ('table', 'view') AND name NOT GLOB '*words_*' ORDER BY name"
    );
    let schema = ask(&[format!("SELECT name || quote(sql) {own} ORDER BY 1"), queries]);
    [&schema[..1], &ask(&schema[1])].concat()
}

fn content_in_sqlite(sql: &str, prefix: &str) -> Vec<Vec<String>> {
    let database = rusqlite::Connection::open_in_memory().unwrap();
    database.execute_batch("PRAGMA foreign_keys = ON").unwrap();
    database.execute_batch(sql).unwrap_or_else(|error| panic!("{error}: {sql}"));
    // As if it were opened again.
    database.execute_batch("PRAGMA writable_schema = RESET").unwrap();
    let rows = |query: &String| {
        database.prepare(query).unwrap().query_map([], |row| row.get(0)).unwrap().map(Result::unwrap).collect()
    };
    content(|queries| queries.iter().map(rows).collect(), prefix, false)
}

/// Fails if the connection for writes has a transaction, a changed pragma or a temporary table.
fn assert_clean(node: Endpoint, sql: &str) {
    let state = "SELECT *, 'a' LIKE 'A', (SELECT count(*) FROM sqlite_temp_master) FROM pragma_foreign_keys, pragma_defer_foreign_keys,
        pragma_legacy_alter_table, pragma_recursive_triggers, pragma_ignore_check_constraints, pragma_writable_schema";
    let answer = node.send("/db/request?level=strong&transaction", &[state.to_owned()]);
    assert_eq!(answer["results"][0]["values"], json!([[1, 0, 0, 0, 0, 0, 1, 0]]), "{answer} after {sql}");
}

#[test]
fn scripts_give_the_result_of_sqlite() {
    let setting = |name, default| std::env::var(name).map_or(default, |number| number.parse().unwrap());
    let start = setting("RQCHART_SEED", 0);
    let seeds: Vec<_> = (start..start + setting("RQCHART_SCRIPTS", 24)).collect();
    let mut tally = BTreeMap::<_, u32>::new();
    for round in seeds.chunks(ROUND) {
        let Some(mut cluster) = Cluster::start(3) else { return };
        let (first, mut checks) = (cluster.node(0), Vec::new());
        for (seed, way) in round.iter().flat_map(|seed| WAYS.map(|way| (*seed, way))) {
            let prefix = format!("{way}{seed}_");
            let sql = scripts::script(seed).replace('@', &prefix);
            let Outcome { output, is_doubtful, refusal } = run(first, way, &sql);
            assert!(!output.contains("Error: ") && !output.contains("ERR!"), "{output} for {sql}");
            assert_clean(first, &sql);
            let (verdict, expected) = if let Some(refusal) = refusal {
                let may_refuse =
                    way == "command" && refusal.contains("leave out BEGIN") || refusal.contains("ends with ROLLBACK");
                assert!(may_refuse || sql.contains("/* refused */"), "{refusal} for {sql}");
                ("refused", "")
            } else {
                assert_eq!(is_doubtful, sql.contains("/* doubtful */"), "{sql}");
                (if is_doubtful { "warned" } else { "equal" }, &*sql)
            };
            *tally.entry((way, verdict)).or_default() += 1;
            let (actual, expected) =
                (content(|it| first.texts(it, "weak"), &prefix, false), content_in_sqlite(expected, &prefix));
            assert_eq!(actual[0], expected[0], "the schema of {sql}");
            if !is_doubtful {
                assert_eq!(actual, expected, "{sql}");
                checks.push((content(|it| first.texts(it, "weak"), &prefix, true), prefix));
            }
        }
        for has_restarted in [false, true] {
            if has_restarted {
                cluster.restart();
            }
            cluster.catch_up();
            for (node, (expected, prefix)) in (0..3).flat_map(|node| checks.iter().map(move |check| (node, check))) {
                let actual = content(|it| cluster.node(node).texts(it, "none"), prefix, true);
                assert_eq!(&actual, expected, "{prefix} on node {node}, restarted: {has_restarted}");
            }
        }
    }
    eprintln!("{tally:?}");
}

#[test]
fn errors_and_rows_are_reported_and_leave_the_connection_clean() {
    let Some(cluster) = Cluster::start(1) else { return };
    let node = cluster.node(0);
    let start = "DROP TABLE IF EXISTS c; DROP TABLE IF EXISTS t; CREATE TABLE t (id INTEGER PRIMARY KEY);
        CREATE TABLE c (id REFERENCES t DEFERRABLE INITIALLY DEFERRED); INSERT INTO t VALUES (1)";
    // `+N` inserts a row.
    for (way, sql, output, rows) in [
        ("command", "PRAGMA foreign_keys = 0; +2; +1; +3", "statement 3: UNIQUE", "1"),
        (
            "command",
            "PRAGMA foreign_keys = 0; +2; INSERT OR ROLLBACK INTO t VALUES (1); +3 RETURNING id",
            "statement 3",
            "1",
        ),
        ("command", "PRAGMA foreign_keys = 0; +2; +3 RETURNING\nid", "[[3]]", "1,2,3"),
        ("command", "PRAGMA foreign_keys = 0; PRAGMA foreign_keys", "[[0]]", "1"),
        ("command", "PRAGMA foreign_keys = 0\n+2", "semicolon", "1"),
        ("command", "PRAGMA case_sensitive_like = 1; SELECT 'a' LIKE 'A'", "[[0]]", "1"),
        ("command", "+7; SELECT last_insert_rowid()", "[[7]]", "1,7"),
        ("command", "SELECT * FROM t; ALTER TABLE t ADD a DEFAULT 5; SELECT * FROM t", "[[1,5]]", "1"),
        ("command", "+2; INSERT INTO c VALUES (9)", "statement 2: FOREIGN KEY", "1"),
        ("command", "CREATE TEMP TABLE x (a); SELECT * FROM x; +1", "statement 3: UNIQUE", "1"),
        ("file", "DELETE FROM t \0 WHERE 0", "NUL", "1"),
        (
            "file",
            "PRAGMA foreign_keys = 0; BEGIN; INSERT INTO c VALUES (9); PRAGMA foreign_key_check; END",
            r#"["c",1,"t",0]"#,
            "1",
        ),
        (
            "file",
            "BEGIN; PRAGMA legacy_alter_table = 1; +2; INSERT INTO c VALUES (9); END",
            "statement 5: FOREIGN",
            "1",
        ),
        ("file", "BEGIN; +2; PRAGMA foreign_key_check; DELETE FROM missing; +3; END", "statement 4: no such", "1"),
        ("pipe", "BEGIN\n+2\n.mode csv\nSELECT sum(id) FROM t\nCOMMIT", "sum(id)\n3\n", "1,2"),
        ("pipe", "BEGIN\n+2\nINSERT INTO c VALUES (9)\nCOMMIT\n+3", "FOREIGN KEY", "1"),
        ("pipe", "BEGIN; +2; +1; COMMIT; +3\n+4", "UNIQUE", "1"),
        ("pipe", "+2\nBEGIN\n+3", "no COMMIT", "1"),
        ("pipe", "BEGIN;\nINSERT INTO missing SELECT * FROM t;\nDELETE FROM t;\nCOMMIT;", "stopped", "1"),
        ("pipe", "BEGIN\n+2\nINSERT OR ROLLBACK INTO t VALUES (1)\n+3\nCOMMIT", "UNIQUE", "1"),
        ("pipe", "SAVEPOINT a\n+2\nROLLBACK TO a\n+3\nRELEASE a\nBEGIN\n+4\nROLLBACK", "", "1,3"),
        ("pipe", "+2\nBEGIN;\n+3;\n.mode csv\n+1;\nDROP TABLE t;\nCOMMIT;\n+4", "stopped", "1,2"),
        ("pipe", "+2\nSELECT 1\n+3\n+1\n+4", "stopped", "1,2"),
        ("pipe", "+2\n.nothing\n+3", "stopped", "1,2"),
        ("command", "+2; INSERT INTO c VALUES (randomblob(100000000))", "takes 201 MB", "1"),
        ("command", "COMMIT", "no transaction is active", "1"),
        ("terminal", "BEGIN;\n+2;\n+1;\nCOMMIT;", "UNIQUE", "1"),
    ] {
        let sql = (1..8)
            .fold(sql.to_owned(), |sql, id| sql.replace(&format!("+{id}"), &format!("INSERT INTO t VALUES ({id})")));
        run(node, "command", start);
        let outcome = run(node, way, &sql);
        assert!(outcome.refusal.as_ref().unwrap_or(&outcome.output).contains(output), "{sql}: {outcome:?}");
        assert_eq!(node.texts(&["SELECT group_concat(id) FROM t".to_owned()], "weak"), [[rows]], "{sql}");
        assert_clean(node, &sql);
    }
}

#[test]
fn only_a_single_commit_or_rollback_ends_the_transaction_of_another_client() {
    let Some(cluster) = Cluster::start(1) else { return };
    let node = cluster.node(0);
    run(node, "command", "CREATE TABLE t (id)");
    for (end, rows) in [("ROLLBACK", ""), ("COMMIT;", "theirs,single")] {
        node.send("/db/execute", &["BEGIN".to_owned(), "INSERT INTO t VALUES ('theirs')".to_owned()]);
        for (way, sql) in [
            ("pipe", "BEGIN\n+\nCOMMIT"),
            ("pipe", "BEGIN\n+ RETURNING id\nROLLBACK"),
            ("pipe", "SAVEPOINT a\n+\nRELEASE a"),
            ("pipe", "SAVEPOINT a\n+\nCOMMIT"),
            ("pipe", "BEGIN\n+\nROLLBACK"),
            ("terminal", "BEGIN;\n+;\nSELECT 1;\nCOMMIT;"),
            ("file", "PRAGMA foreign_keys = 0; BEGIN; +; COMMIT"),
            ("command", "+; +"),
        ] {
            let outcome = run(node, way, &sql.replace('+', "INSERT INTO t VALUES ('own')"));
            assert!(outcome.is_doubtful && outcome.output.contains("another client"), "{sql}: {outcome:?}");
        }
        assert!(run(node, "command", "INSERT INTO t VALUES ('single')").is_doubtful);
        let outcome = run(node, "command", end);
        assert!(!outcome.is_doubtful && outcome.output == "[]", "{end}: {outcome:?}");
        assert_eq!(node.texts(&["SELECT ifnull(group_concat(id), '') FROM t".to_owned()], "weak"), [[rows]]);
        assert_clean(node, end);
    }
}
