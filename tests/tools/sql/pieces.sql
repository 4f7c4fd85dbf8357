-- Each script has the first piece, and some others in any order. ~ is a space or a line break.

CREATE TABLE @shelf (~id INTEGER PRIMARY KEY,~name TEXT~);
CREATE TABLE @book (id INTEGER PRIMARY KEY, shelf REFERENCES @shelf~ON DELETE CASCADE, note, drawn);
INSERT INTO @shelf VALUES (1, 'a'),~(2, 'b');
INSERT INTO @book (shelf, note) VALUES (1, 'x'), (2, 'y'), (1, 'Z');

PRAGMA foreign_keys = OFF;
CREATE TABLE @next (id INTEGER PRIMARY KEY AUTOINCREMENT,~name TEXT NOT NULL);
INSERT INTO @next~SELECT * FROM @shelf;
DROP TABLE @shelf;
ALTER TABLE @next RENAME TO @shelf;
PRAGMA foreign_keys = ON;

pragma main.foreign_keys('no');
BEGIN TRANSACTION;
PRAGMA legacy_alter_table = 1;
ALTER TABLE @shelf RENAME TO @old;
CREATE TABLE @shelf (id INTEGER PRIMARY KEY, name TEXT COLLATE NOCASE);
INSERT INTO @shelf SELECT * FROM @old;
DROP TABLE @old;
PRAGMA foreign_key_check(@book);
COMMIT;

BEGIN TRANSACTION;
PRAGMA foreign_keys = OFF;
DELETE FROM @shelf~WHERE id = 2;
COMMIT;

BEGIN TRANSACTION;
DELETE FROM @book;
ROLLBACK;

SAVEPOINT one;
UPDATE @book SET note = 'kept'~WHERE id = 1;
SAVEPOINT two;
DELETE FROM @book;
ROLLBACK TO two;
RELEASE one;

BEGIN TRANSACTION;
PRAGMA defer_foreign_keys = ON;
INSERT INTO @book (shelf) VALUES (8);
INSERT INTO @shelf VALUES (8, 'late');
COMMIT;

CREATE TABLE @count (n);
CREATE TRIGGER @more AFTER INSERT ON @count WHEN new.n < 4 BEGIN~INSERT INTO @count VALUES (CASE WHEN 1 THEN new.n + 1 END);~SELECT ';';~END;
INSERT INTO @count VALUES (1);

CREATE VIEW @recent AS~SELECT id, date('now') > '2001' AS yes, typeof(random()) FROM @book /* all */ ;
CREATE INDEX @notes ON @book (lower(note) DESC)~WHERE note NOT NULL ;

CREATE TABLE @day (at TEXT PRIMARY KEY, day TEXT AS (date(at)) STORED,~year ANY AS (strftime('%Y', at))) STRICT, WITHOUT ROWID;
INSERT INTO @day VALUES (datetime('2024-02-28 10:00', '+1 day'));

INSERT INTO @book (id, note) VALUES (1, 'new')~ON CONFLICT (id) DO UPDATE SET note = note || excluded.note, drawn = hex(randomblob(3));
INSERT OR IGNORE INTO @shelf (name) VALUES ('returning explain ') RETURNING~id;
INSERT INTO @book (shelf) VALUES (last_insert_rowid());

CREATE VIRTUAL TABLE @words USING fts5(text,~tokenize = 'porter');
INSERT INTO @words VALUES ('running late'), ('on time(ly)');
CREATE VIEW @found AS SELECT text FROM @words('run');

PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
PRAGMA writable_schema=ON;
INSERT INTO sqlite_schema VALUES('table','@dumped','@dumped',0,'CREATE VIRTUAL TABLE @dumped USING fts3(a)');
CREATE TABLE IF NOT EXISTS '@dumped_content'(docid INTEGER PRIMARY KEY, 'c0a');
CREATE TABLE IF NOT EXISTS '@dumped_segments'(blockid INTEGER PRIMARY KEY, block BLOB);
CREATE TABLE IF NOT EXISTS '@dumped_segdir'(level, idx, start_block, leaves_end_block, end_block, root);
INSERT INTO @dumped_content VALUES(1,'one');
PRAGMA writable_schema=OFF;
COMMIT;

UPDATE @book SET note = 'LONG'~WHERE id = 3;
CREATE TABLE "@Größe; ""本""" ([a;b], `€`);
INSERT INTO "@Größe; ""本""" VALUES ('it''s~-- 🙂 /*', x'00ff'), (-9223372036854775808, 0.5);

INSERT INTO @book (drawn) VALUES (randomblob(2 * 4)), (format('%020d', random ())), (CURRENT_TIMESTAMP), (time()), (strftime('%f'));
UPDATE @book SET drawn = lower(hex(randomblob(6)))~WHERE id = 3;

UPDATE @book AS b SET drawn = datetime(coalesce(NULL, 'now'), 'subsec'), note = 'now'~FROM @shelf s WHERE s.id IS NOT DISTINCT FROM b.shelf;

CREATE TABLE @copy AS~SELECT id, strftime('%H:%M:%f', 'now') AS drawn, length(CURRENT_DATE) FROM @book;

WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 5)~INSERT INTO @book (note, drawn) SELECT sum(i) OVER (ORDER BY i), time('subsec') FROM n;
SELECT * FROM @book ORDER BY random();

CREATE TEMP TABLE @scratch AS SELECT id, note FROM @book;
SELECT count(*) FROM @scratch;
ALTER TABLE @book ADD COLUMN~extra TEXT DEFAULT 'now';
UPDATE @book SET extra = (SELECT upper(note) FROM @scratch s WHERE s.id = @book.id);

PRAGMA journal_mode = WAL;
PRAGMA synchronous = NORMAL;
PRAGMA user_version = 7;
PRAGMA case_sensitive_like = true;
DELETE FROM @book WHERE note LIKE 'z';

CREATE TABLE @checked (a CHECK (a > 0));
PRAGMA ignore_check_constraints = 1;
INSERT INTO @checked VALUES (0);

CREATE TABLE @loan (id DEFAULT (hex(randomblob(6))),~since DEFAULT (datetime('now'))) /* doubtful */;

UPDATE @book SET drawn = random() /* doubtful */;

DELETE FROM @book WHERE id > 2 AND random() > 0 /* refused */;
