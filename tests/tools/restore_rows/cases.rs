//! One mistake at a time, with what clients do around it.

use rqchart_live::RowRestore;
use rusqlite::Connection;

use super::database::{Database, Engine, LITTLE_MEMORY};
use crate::sql::cluster::Cluster;

const SHOP: &str = "
CREATE TABLE orders (id INTEGER PRIMARY KEY, customer, note, code UNIQUE ON CONFLICT REPLACE);
CREATE TABLE products (id INTEGER PRIMARY KEY, stock);
CREATE TABLE items (id INTEGER PRIMARY KEY, order_id REFERENCES orders ON DELETE CASCADE, product REFERENCES products ON DELETE CASCADE);
CREATE TABLE invoices (id INTEGER PRIMARY KEY, order_id REFERENCES orders ON DELETE SET NULL, amount);
INSERT INTO orders VALUES (1, 8, 'a', 'A'), (2, 7, 'b', 'B'), (3, 7, 'c', 'C');
INSERT INTO products VALUES (1, 10), (2, 20);
INSERT INTO items VALUES (1, 1, 1), (2, 2, 1), (3, 3, 2);
INSERT INTO invoices VALUES (1, 2, 5), (2, 3, 6);";
const DELETE: &str = "DELETE FROM orders WHERE customer = 7;";

fn shop(after_backup: &str) -> Database {
    Database::after(SHOP, after_backup)
}

/// Returns a statement that inserts the rows that a query makes of the numbers `i` from 1 to `count`.
fn fill(table: &str, values: &str, count: u32) -> String {
    format!(
        "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT {count}) INSERT INTO {table} SELECT {values} FROM n;"
    )
}

fn assert_left_out(restore: &RowRestore, expected: &[(&str, u64, &str)]) {
    let mut pairs = restore.left_out.iter().zip(expected);
    let is_alike =
        pairs.all(|(it, (table, rows, text))| it.table == *table && it.rows == *rows && it.reason.contains(text));
    assert!(is_alike && restore.left_out.len() == expected.len(), "{:#?}", restore.left_out);
}

#[test]
fn the_comparison_counts_each_kind_of_row() {
    let database = Database::after(
        &format!(
            "{SHOP} CREATE TABLE log (line); INSERT INTO log VALUES ('a'), ('a'), ('a'), ('b'), (1); CREATE TABLE gone (a);
             INSERT INTO gone VALUES (1); CREATE VIRTUAL TABLE words USING fts5(a); INSERT INTO words VALUES ('a'), ('b');
             CREATE TABLE rekeyed (a PRIMARY KEY, b);"
        ),
        "DELETE FROM orders WHERE id = 2; INSERT INTO orders (id) VALUES (9), (10); UPDATE products SET stock = 10.0 WHERE id = 1;
         DELETE FROM log WHERE rowid < 3; VACUUM; DROP TABLE gone; CREATE TABLE added (a); ALTER TABLE items ADD price;
         DELETE FROM words WHERE rowid = 1; DROP TABLE rekeyed; CREATE TABLE rekeyed (a, b PRIMARY KEY)",
    );
    let comparison = database.compare();
    let counts = comparison.tables.iter().map(|it| format!("{} {} {} {}", it.name, it.missing, it.changed, it.newer));
    let expected = [
        "added 0 0 0",
        "gone 1 0 0",
        "invoices 0 1 0",
        "items 1 0 0",
        "log 2 0 0",
        "orders 1 0 2",
        "products 0 1 0",
        "words 1 0 0",
    ];
    assert_eq!(Vec::from_iter(counts), expected);
    assert!(comparison.tables[0].is_new && comparison.tables[1].is_dropped);
    assert_eq!(comparison.tables[3].column_changes, ["price is new"]);
    assert!(
        matches!(&comparison.warnings[..], [warning] if warning.contains("rekeyed") && warning.contains("primary key"))
    );
}

#[test]
fn children_return_only_with_their_parent() {
    let mut database = shop(&format!("DELETE FROM items WHERE id = 1; {DELETE}"));
    assert_left_out(&database.plan("items --where id > 1").unwrap(), &[("items", 2, "--table orders")]);
    let restore = database.restore("ORDERS");
    let counts = restore.tables.iter().map(|it| (it.name.as_str(), it.inserted, it.updated));
    assert_eq!(Vec::from_iter(counts), [("orders", 2, 0), ("items", 2, 0), ("invoices", 0, 2)]);
    assert_eq!(restore.tables[2].sample[0], "id = 1: order_id is NULL, and was 2");
    assert_eq!(database.ask("SELECT id FROM items"), "2; 3");
    database.restore("items --where order_id IN (SELECT id FROM orders WHERE note = 'a')");
    database.assert_is_like_backup();
}

#[test]
fn a_child_stays_out_under_a_missing_or_changed_parent() {
    let mut database = shop(&format!("{DELETE} DELETE FROM products WHERE id = 2; UPDATE products SET stock = 9"));
    let restore = database.plan("orders").unwrap();
    assert_left_out(&restore, &[("items", 1, "--allow reused-keys"), ("items", 1, "--table products")]);
    database.allow("reused-keys");
    database.restore("orders");
    assert_eq!(database.ask("SELECT * FROM items"), "1 1 1; 2 2 1");
}

#[test]
fn a_reused_id_is_named_and_keeps_its_newer_row() {
    let newer = "INSERT INTO orders VALUES (NULL, 9, 'newer', 'C2'); INSERT INTO items VALUES (3, 1, 1);
        DELETE FROM invoices WHERE id = 2; INSERT INTO invoices VALUES (NULL, NULL, 99)";
    let mut database = shop(&format!("{DELETE} {newer}"));
    assert!(database.plan("orders").unwrap().warnings[0].contains("SQLite reuses rowids"));
    assert_left_out(&database.plan("items").unwrap(), &[("items", 1, "The parent in orders has changed")]);
    let restore = database.restore("orders --column note");
    let expected =
        [("orders", 1, "Other columns"), ("items", 1, "another parent has the key"), ("invoices", 1, "Other columns")];
    assert_left_out(&restore, &expected);
    assert_eq!(database.ask("SELECT id, note FROM orders"), "1 'a'; 2 'newer'; 3 'c'");
    assert_eq!(database.ask("SELECT * FROM invoices"), "1 NULL 5; 2 NULL 99");
}

#[test]
fn the_manual_gives_lost_rows_free_keys() {
    let mut database = shop(&format!("{DELETE} INSERT INTO orders VALUES (NULL, 9, 'newer', 'N')"));
    let recipe = rqchart_tests::manual::documented("backups.md", "### Edit the backup", "sql").remove(0);
    Connection::open(database.backup())
        .unwrap()
        .execute_batch(&format!("PRAGMA foreign_keys = OFF; {recipe}"))
        .unwrap();
    database.restore("orders --where customer = 7");
    assert_eq!(database.ask("SELECT note FROM orders ORDER BY 1"), "'a'; 'b'; 'c'; 'newer'");
    assert_eq!(
        database.ask("SELECT items.id, note FROM items JOIN orders ON orders.id = order_id"),
        "1 'a'; 2 'b'; 3 'c'"
    );
    assert_eq!(database.ask("SELECT amount, note FROM invoices JOIN orders ON orders.id = order_id"), "5 'b'; 6 'c'");
}

#[test]
fn a_taken_key_stops_the_restore_before_it_writes() {
    let mut database = shop(&format!("{DELETE} INSERT INTO orders VALUES (8, 9, 'newer', 'B'), (9, 9, 'newer', 'C')"));
    database.assert_refuses(
        "orders",
        &["2 rows of orders", "orders.code", "id = 2,", "id = 3,", "--where", "Nothing was changed"],
    );
    database.run("UPDATE orders SET code = 'X' WHERE id = 8");
    let restore = database.plan("orders --where id = 2").unwrap();
    database.run("INSERT INTO orders VALUES (10, 9, 'meanwhile', 'B')");
    let error = database.send(&restore).unwrap_err().to_string();
    assert!(error.contains("UNIQUE") && error.contains("Nothing was changed"), "{error}");
    assert_eq!(database.ask("SELECT id FROM orders ORDER BY 1"), "1; 8; 9; 10");
}

#[test]
fn a_value_that_a_client_changes_after_the_comparison_stays() {
    let setup = "CREATE TABLE t (id INTEGER PRIMARY KEY, a COLLATE NOCASE, b, c);";
    let mut database = Database::after(
        &(setup.to_owned() + &fill("t", "i, 'old', 'old', 0", 5)),
        "UPDATE t SET a = 'oops', b = 1; UPDATE t SET c = 1 WHERE id = 1; CREATE TABLE u (a)",
    );
    database.allow("reused-keys");
    let restore = database.plan("t --column a --column b").unwrap();
    database.run("UPDATE t SET a = 'OOPS' WHERE id = 2; UPDATE t SET a = 'new', b = 1.0 WHERE id = 3; DELETE FROM t WHERE id = 4");
    let restored = database.send(&restore).unwrap();
    assert_eq!((restored.updated, restored.kept), (3, 2));
    assert_eq!(database.ask("SELECT * FROM t"), "1 'old' 'old' 1; 2 'OOPS' 'old' 0; 3 'new' 1.0 0; 5 'old' 'old' 0");
}

#[test]
fn an_edited_row_below_an_untouched_one_is_set_back() {
    let mut database = shop("UPDATE orders SET note = 'oops'; UPDATE orders SET customer = 1 WHERE id = 1");
    database.restore("orders --column note");
    assert_eq!(database.ask("SELECT customer, note FROM orders"), "1 'a'; 7 'b'; 7 'c'");
}

#[test]
fn unique_values_and_references_are_set_back() {
    let schema = "CREATE TABLE t (id INTEGER PRIMARY KEY, place UNIQUE);
        CREATE TABLE follows (id INTEGER PRIMARY KEY, place REFERENCES t (place) ON UPDATE CASCADE);
        CREATE TABLE loses (id INTEGER PRIMARY KEY, place REFERENCES t (place) ON UPDATE SET NULL);";
    let rows = [fill("t", "i, i", 50), fill("follows", "i, i", 5), fill("loses", "i, i", 5)].concat();
    let mut database = Database::after(&format!("{schema}{rows}"), "UPDATE t SET place = place - 1");
    database.restore("t --column place");
    database.assert_is_like_backup();
    database.run("UPDATE t SET place = 99 WHERE id = 9; INSERT INTO loses VALUES (9, 99)");
    database.assert_refuses("t --column place", &["1 row of loses", "ON UPDATE"]);
}

#[test]
fn changed_columns_need_a_decision() {
    let mut database = shop(&format!("{DELETE} ALTER TABLE orders RENAME note TO remark"));
    database.assert_refuses("orders", &["[changed-columns]", "note is gone, remark is new"]);
    database.assert_refuses("orders --column note", &["ALTER TABLE"]);
    assert_eq!(database.plan("orders").unwrap_err().obstacles()[0].id, "changed-columns");
    database.allow("changed-columns");
    let restore = database.plan("orders").unwrap();
    database.run("ALTER TABLE items ADD price");
    assert!(database.send(&restore).unwrap_err().to_string().contains("a table or a trigger has changed"));
    database.restore("orders");
    assert_eq!(database.ask("SELECT id, remark FROM orders"), "1 'a'; 2 NULL; 3 NULL");
}

#[test]
fn all_mistakes_in_the_flags_are_reported() {
    let database = shop("CREATE TABLE later (a)");
    let expected = ["Did you mean orders?", "newer than this backup", "no such column: \"custmer\"", "no trigger x"];
    database.assert_refuses("order later items --skip-trigger x --where \"custmer\" = 7", &expected);
    database.assert_refuses("orders --column id --column notes", &["primary key", "Did you mean note?"]);
    for condition in ["1); DELETE FROM orders; SELECT (1", "id = ?", "", "abs(-9223372036854775807 - id)", "'\0'"] {
        database.assert_refuses(&format!("orders --where {condition}"), &["--where"]);
    }
    assert!(database.plan("orders --where id = 77 -- none").unwrap().warnings[0].contains("selects no row"));
}

#[test]
fn a_dropped_table_returns_whole_without_running_its_triggers() {
    let setup = r#"CREATE TABLE "a""b" (id INTEGER PRIMARY KEY AUTOINCREMENT, "it's", rowid, twice AS (id * 2)); CREATE TABLE log (a);
        CREATE INDEX by_name ON "a""b" ("it's") WHERE id > 1;
        CREATE TRIGGER note AFTER INSERT ON "a""b" BEGIN INSERT INTO log VALUES (new.id); END;
        INSERT INTO "a""b" VALUES (1, 2, 3), (1000, 2, 3); DELETE FROM "a""b" WHERE id = 1000"#;
    let mut database = Database::after(setup, r#"DROP TABLE "a""b""#);
    let restore = database.restore("a\"b");
    assert_eq!((restore.triggers.len(), &restore.skipped_triggers[..]), (0, &["note".to_owned()][..]));
    database.assert_is_like_backup();

    let mut database = Database::after("CREATE TABLE t (a); CREATE INDEX i ON t (a)", "ALTER TABLE t RENAME TO u");
    database.assert_refuses("t", &["index i already exists"]);
    database.run("DROP TABLE u");
    database.restore("t");
    database.assert_is_like_backup();
}

#[test]
fn a_table_that_its_application_has_created_again_gets_its_sequence() {
    let create = "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT);";
    let rows = "INSERT INTO t VALUES (5), (90); DELETE FROM t WHERE id = 90";
    let mut database = Database::after(&format!("{create}{rows}"), &format!("DROP TABLE t; {create}"));
    database.restore("t");
    database.assert_is_like_backup();
}

#[test]
fn triggers_are_named_and_keep_their_order_after_a_skip() {
    let trigger = |name: &str| {
        format!("CREATE TRIGGER {name} AFTER INSERT ON items BEGIN INSERT INTO log VALUES ('{name}'); END;")
    };
    let setup = format!("{SHOP} CREATE TABLE log (a); {}", ["first", "second", "third"].map(trigger).concat());
    let mut database = Database::after(&setup, "DELETE FROM orders WHERE id = 2");
    assert_eq!(database.plan("orders").unwrap().triggers, ["first", "second", "third"]);
    assert_eq!(database.restore("orders --skip-trigger Second").triggers, ["first", "third"]);
    database.run("INSERT INTO items (id) VALUES (9)");
    assert_eq!(database.ask("SELECT * FROM log"), "'third'; 'first'; 'third'; 'second'; 'first'");
}

#[test]
fn a_trigger_may_change_neither_the_rows_nor_newer_ones() {
    let newer = format!("{DELETE} INSERT INTO products VALUES (3, 30)");
    for (body, text) in [
        ("UPDATE orders SET note = 'touched' WHERE id = new.id", "wouldn't have the values of the backup"),
        ("SELECT RAISE(IGNORE)", "FOREIGN KEY"),
        ("SELECT RAISE(ABORT, 'the shop is closed')", "the shop is closed"),
        ("SELECT RAISE(ROLLBACK, 'the shop is closed')", "the shop is closed"),
        ("DELETE FROM products WHERE id > 2", "1 row of products that clients wrote"),
        ("UPDATE products SET stock = 0", "1 row of products that clients wrote"),
        ("INSERT OR REPLACE INTO products VALUES (3, 0)", "UNIQUE"),
        ("INSERT INTO products (stock) VALUES (random())", "[random-values]"),
    ] {
        let time = if body.contains("RAISE") { "BEFORE" } else { "AFTER" };
        let mut database = shop(&format!("{newer}; CREATE TRIGGER bad {time} INSERT ON orders BEGIN {body}; END"));
        database.assert_refuses("orders", &[text, "--skip-trigger"]);
        database.restore("orders --skip-trigger bad");
        database.run("DROP TRIGGER bad; DELETE FROM products WHERE stock = 30");
        database.assert_is_like_backup();
    }
}

#[test]
fn a_counter_that_triggers_keep_is_no_change_of_the_parent() {
    let setup =
        "CREATE TABLE person (id INTEGER PRIMARY KEY, name, posts); CREATE TABLE post (person REFERENCES person, text);
        CREATE TRIGGER more AFTER INSERT ON post BEGIN UPDATE person SET posts = posts + 1 WHERE id = new.person; END;
        CREATE TRIGGER fewer AFTER DELETE ON post BEGIN UPDATE person SET posts = posts - 1 WHERE id = old.person; END;
        INSERT INTO person VALUES (1, 'a', 0); INSERT INTO post VALUES (1, 'x'), (1, 'x')";
    let mut database = Database::after(setup, "DELETE FROM post");
    database.restore("post");
    database.assert_is_like_backup();
    database.run("DELETE FROM post; DELETE FROM person");
    database.assert_refuses("person post", &["1 row of person", "--skip-trigger: more"]);
    assert_left_out(&database.plan("person").unwrap(), &[("post", 2, "--table post")]);
    database.restore("person post --skip-trigger more");
    database.assert_is_like_backup();
}

#[test]
fn full_text_indexes_are_right_afterwards() {
    let table = "CREATE TABLE post (id INTEGER PRIMARY KEY, text);";
    let rows = "INSERT INTO post VALUES (1, 'red'), (2, 'green');";
    let add =
        "CREATE TRIGGER up AFTER INSERT ON post BEGIN INSERT INTO words (rowid, text) VALUES (new.id, new.text); END;";
    let remove = |how: &str| format!("CREATE TRIGGER down BEFORE DELETE ON post BEGIN {how}; END;");
    let by_command = remove("INSERT INTO words (words, rowid, text) VALUES ('delete', old.id, old.text)");
    let by_rowid = remove("DELETE FROM words WHERE rowid = old.id");
    let (external, lose) = ("fts5(text, content = post, content_rowid = id)", "DELETE FROM post WHERE id = 2");
    let by_hand = format!("{lose}; INSERT INTO words (words) VALUES ('rebuild')");
    for (module, triggers, mistake, flags, expected) in [
        (external, &by_command, lose, "post", Ok(0)),
        (external, &by_command, lose, "post --skip-trigger up", Ok(1)),
        (external, &by_command, "INSERT INTO post VALUES (3, 'green'); DROP TABLE post", "post", Ok(1)),
        (external, &by_command, "DROP TABLE words", "words", Ok(1)),
        (external, &by_command, "DROP TABLE words; DROP TABLE post", "words post", Ok(1)),
        (external, &String::new(), &by_hand, "post --skip-trigger up", Ok(1)),
        ("fts4(text, content=\"post\")", &by_rowid, lose, "post --skip-trigger up", Ok(1)),
        ("fts5(text)", &by_rowid, lose, "post", Ok(0)),
        ("fts5(text)", &by_rowid, lose, "post --skip-trigger up", Err("or add --table words")),
        ("fts5(text)", &by_rowid, lose, "post words --skip-trigger up", Ok(0)),
        ("fts5(text)", &by_rowid, "DROP TABLE post", "post", Ok(0)),
        ("fts5(text)", &by_rowid, "DROP TABLE words", "words", Ok(0)),
        ("fts3(text)", &by_rowid, "UPDATE words SET text = 'oops'", "words --column text", Ok(0)),
        ("fts5(text, content = '')", &by_command, lose, "post", Ok(0)),
        ("fts5(text, content = '')", &by_command, lose, "post --skip-trigger up", Err("Let that trigger run")),
        ("fts5(text, content = '')", &by_command, lose, "words", Err("stores no texts")),
    ] {
        let setup = format!("{table} CREATE VIRTUAL TABLE words USING {module}; {add}{triggers}{rows} VACUUM");
        let mut database = Database::after(&setup, mistake);
        let Ok(rebuilt) = expected else {
            database.assert_refuses(flags, &[expected.unwrap_err()]);
            continue;
        };
        assert_eq!(database.restore(flags).rebuilt_indexes.len(), rebuilt, "{module}: {flags}");
        assert_eq!(database.ask("SELECT rowid FROM words WHERE words MATCH 'green'"), "2", "{module}: {flags}");
        database.assert_is_like_backup();
    }
}

#[test]
fn an_index_with_newer_texts_of_a_dropped_table_gets_a_warning() {
    let setup = "CREATE TABLE post (text); CREATE VIRTUAL TABLE words USING fts5(text);
        CREATE TRIGGER up AFTER INSERT ON post BEGIN INSERT INTO words VALUES (new.text); END; INSERT INTO post VALUES ('old')";
    let database = Database::after(setup, "INSERT INTO post VALUES ('newer'); DROP TABLE post");
    assert!(database.plan("post").unwrap().warnings[0].contains("words stays as it was"));
}

#[test]
fn an_index_of_some_rows_is_not_rebuilt() {
    let setup = "CREATE TABLE post (text); CREATE VIRTUAL TABLE words USING fts5(text, content = post);
        INSERT INTO post VALUES ('public'), ('private'); INSERT INTO words (rowid, text) VALUES (1, 'public')";
    let mut database = Database::after(setup, "DELETE FROM post");
    assert!(database.restore("post").warnings[0].contains("only some rows"));
    assert_eq!(database.ask("SELECT rowid FROM words('private')"), "");
}

#[test]
fn rows_without_a_key_return_once() {
    let setup = "CREATE TABLE log (line); INSERT INTO log VALUES ('a'), ('a'), ('b'), ('a'), ('c');
        CREATE TABLE nulls (id TEXT PRIMARY KEY, a); INSERT INTO nulls VALUES (NULL, 1), (NULL, 2), ('x', 3);
        CREATE VIRTUAL TABLE boxes USING rtree(id, a, b); INSERT INTO boxes VALUES (1, 0.1, 0.7), (2, 1, 2)";
    let mistake =
        "DELETE FROM log WHERE rowid < 3; DELETE FROM nulls WHERE a = 2; DELETE FROM boxes WHERE id = 1; VACUUM";
    let mut database = Database::after(setup, mistake);
    let restore = database.restore("log nulls boxes");
    assert_eq!(database.ask("SELECT * FROM log ORDER BY 1"), "'a'; 'a'; 'a'; 'b'; 'c'");
    assert!(database.compare().tables.iter().all(|it| it.missing + it.changed + it.newer == 0));
    assert!(database.send(&restore).unwrap_err().to_string().contains("rows have arrived"));
}

#[test]
fn a_child_without_a_key_returns_although_its_rowid_is_reused() {
    let tags = "CREATE TABLE tags (order_id REFERENCES orders ON DELETE CASCADE, product REFERENCES products ON DELETE CASCADE);
        INSERT INTO tags VALUES (2, 1), (3, 2)";
    let mut database = Database::after(&format!("{SHOP}{tags}"), &format!("{DELETE} INSERT INTO tags VALUES (1, 2)"));
    assert_left_out(&database.restore("orders"), &[]);
    assert_eq!(database.ask("SELECT * FROM tags ORDER BY 1"), "1 2; 2 1; 3 2");
}

#[test]
fn a_foreign_key_that_is_newer_than_the_backup_counts() {
    let setup = "CREATE TABLE a (id INTEGER PRIMARY KEY); CREATE TABLE b (a); INSERT INTO a VALUES (1); INSERT INTO b VALUES (1)";
    let migration = "DROP TABLE b; CREATE TABLE b (a REFERENCES a ON DELETE CASCADE); INSERT INTO b VALUES (1)";
    let mut database = Database::after(setup, &format!("{migration}; DELETE FROM a"));
    database.restore("a");
    assert_eq!(database.ask("SELECT * FROM b"), "1");
}

#[test]
fn a_client_may_take_a_hidden_rowid() {
    let setup = "CREATE TABLE t (id TEXT PRIMARY KEY); INSERT INTO t VALUES ('a'), ('b'), ('c')";
    let mut database = Database::after(setup, "DELETE FROM t; INSERT INTO t VALUES ('newer')");
    let restore = database.plan("t").unwrap();
    database.run("INSERT INTO t VALUES ('meanwhile')");
    database.send(&restore).unwrap();
    assert_eq!(database.ask("SELECT * FROM t ORDER BY 1"), "'a'; 'b'; 'c'; 'meanwhile'; 'newer'");
}

#[test]
fn without_enforcement_orphans_return_as_they_were() {
    let mut database = Database::local(false);
    let wrong_keys = "CREATE TABLE loose (a REFERENCES orders (no_column) ON DELETE CASCADE, b REFERENCES no_table)";
    database.run(&format!("{SHOP} INSERT INTO items VALUES (4, 77, 1); {wrong_keys}; INSERT INTO loose VALUES (2, 2)"));
    database.back_up();
    database.run(&format!("DELETE FROM items; DELETE FROM loose; {DELETE}"));
    database.restore("orders items loose");
    database.assert_is_like_backup();

    database.run("DELETE FROM items");
    database.checks_foreign_keys = true;
    assert_left_out(&database.plan("items").unwrap(), &[("items", 1, "Even the backup lacks")]);
}

#[test]
fn a_second_run_finishes_the_children_of_one_parent() {
    let setup = format!("{SHOP} {} {}", fill("items", "i + 10, 2, 1", 2000), fill("invoices", "i + 10, 2, 0", 60));
    let mut database = Database::after(&setup, &format!("DELETE FROM items WHERE id = 1; {DELETE}"));
    (database.memory, database.fails_after) = (LITTLE_MEMORY, Some(2));
    let restore = database.plan("orders").unwrap();
    let error = database.send(&restore).unwrap_err().to_string();
    assert!(error.contains(&format!("2 of {} transactions are written", restore.transactions)), "{error}");
    assert!(database.compare().warnings[0].contains("hasn't finished"));
    database.restore("orders");
    database.run("INSERT INTO items VALUES (1, 1, 1)");
    database.assert_is_like_backup();
}

#[test]
fn a_circle_of_rows_stays_in_one_transaction() {
    let schema = "CREATE TABLE team (id INTEGER PRIMARY KEY, owner REFERENCES person ON DELETE CASCADE, filler);
        CREATE TABLE person (id INTEGER PRIMARY KEY, team REFERENCES team ON DELETE CASCADE);
        CREATE TABLE chain (id INTEGER PRIMARY KEY, next REFERENCES chain);";
    let rows = [
        fill("team", "i, i, zeroblob(100)", 100),
        fill("person", "i, i", 100),
        fill("chain", "i, nullif(i + 1, 3001)", 3000),
    ];
    let setup = format!("{schema} BEGIN; PRAGMA defer_foreign_keys = ON; {} COMMIT", rows.concat());
    let mut database = Database::after(&setup, "DELETE FROM team; DELETE FROM chain");
    database.memory = LITTLE_MEMORY;
    assert!(database.restore("team chain").transactions > 5);
    database.assert_is_like_backup();

    let mut database = Database::after("CREATE TABLE t (a); INSERT INTO t VALUES (zeroblob(9000))", "DELETE FROM t");
    database.memory = LITTLE_MEMORY;
    database.assert_refuses("t", &["resources.limits.memory"]);
}

#[test]
fn a_schema_that_needs_an_extension_is_written_without_a_rehearsal() {
    let mut database = Database::local(true);
    let Engine::File(connection) = &database.engine else { unreachable!() };
    connection.create_collation("backwards", |one, other| other.cmp(one)).unwrap();
    database.run(
        "CREATE TABLE t (id INTEGER PRIMARY KEY, a COLLATE backwards UNIQUE); INSERT INTO t VALUES (1, 'a'), (2, 'b');
         CREATE TABLE u (a COLLATE backwards PRIMARY KEY); INSERT INTO u VALUES ('a')",
    );
    database.back_up();
    database.run("DELETE FROM t WHERE id = 1");
    assert!(database.restore("t").warnings[0].contains("lacks the collation backwards"));
    assert_eq!(database.compare().tables[0].missing, 0);
    database.assert_refuses("u", &["the table u can't be compared", "backwards"]);
}

#[test]
fn a_table_with_many_columns_returns() {
    let columns = Vec::from_iter((1..1990).map(|number| format!(", c{number} DEFAULT {number}"))).concat();
    let setup = format!("CREATE TABLE t (id INTEGER PRIMARY KEY{columns}); INSERT INTO t (id) VALUES (1), (2)");
    let mut database = Database::after(&setup, "DELETE FROM t WHERE id = 1; UPDATE t SET c1989 = 0");
    database.restore("t --column c1989");
    database.assert_is_like_backup();
}

#[test]
fn a_backup_in_utf_16_is_refused() {
    let database = Database::after("PRAGMA encoding = 'UTF-16'; CREATE TABLE t (a)", "");
    database.assert_refuses("t", &["UTF-16"]);
}

#[test]
fn rqlited_rolls_back_if_a_client_has_deleted_a_parent() {
    let Some(cluster) = Cluster::start(1) else { return };
    let mut database = Database::on(cluster.node(0));
    database.run(SHOP);
    database.back_up();
    database.run(DELETE);
    let restore = database.plan("orders").unwrap();
    database.run("DELETE FROM products WHERE id = 2");
    let error = database.send(&restore).unwrap_err().to_string();
    assert!(error.contains("a parent of these rows is missing") && error.contains("Nothing was changed"), "{error}");
    assert_eq!(database.ask("SELECT id FROM orders"), "1");
    // This fails if the transaction is still open.
    database.restore("orders");
}

/// rqlited has small stacks here, and would rewrite the time in a definition.
#[test]
fn rqlited_takes_long_statements_and_keeps_definitions() {
    let Some(cluster) = Cluster::start(1) else { return };
    let mut database = Database::on(cluster.node(0));
    database.run("CREATE TABLE t (id TEXT PRIMARY KEY, a, b DEFAULT (datetime('now'))); CREATE INDEX i ON t (a)");
    database.run(&fill("t", "i, iif(i % 2, i / 7.0, char(13)), 5e-324 * i", 1000));
    database.back_up();
    database.run("DROP TABLE t");
    let restore = database.plan("t").unwrap();
    database.run("BEGIN");
    assert!(database.send(&restore).unwrap_err().to_string().contains("left a transaction open"));
    database.run("ROLLBACK");
    database.send(&restore).unwrap();
    database.assert_is_like_backup();
}
