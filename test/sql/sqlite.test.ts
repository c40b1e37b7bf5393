/** The SQL that the lab generates for SQLite. The tests that run it need the program `sqlite3`. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { planDatabases, type Repo } from '../../lab/database/plan';
import { ScratchFile } from '../../lab/database/sqlite/scratch';
import type { FileContents } from '../../lab/database/sqlite/sql';
import { literalsOf, literalToRowValue } from '../../lab/database/sqlite/values';
import { isStoredAsText, recordedRows, setupSource } from '../../lab/race/from-tests/setup-source';
import { relativeTimes } from '../../lab/race/from-tests/times';
import { sqliteMissing } from '../support/machine/sqlite';

const withSqlite = { skip: sqliteMissing() ?? false };

async function migrated(t: TestContext, schema: string) {
  const directory = mkdtempSync(path.join(tmpdir(), 'netsplit-sqlite-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const name = path.join(directory, 'scratch.db');
  const sql = (input: string) => execFileSync('sqlite3', ['-bail', '-init', '/dev/null', name], { input, encoding: 'utf8' }).trim();
  sql(schema);
  const file = await ScratchFile.open({
    id: 'Repo',
    repos: ['Repo'],
    name,
    versionsTables: ['schema_migrations'],
    fields: [{ table: 'items', column: 'listed', type: 'boolean' }],
    query: async (query) => sql(query),
    execute: async (script) => sql(`BEGIN; ${script}; COMMIT`),
  });
  await file.moveIds('migrated', 0);
  return { file, sql, rows: async () => Object.fromEntries(await file.rows()) };
}

test('a restore brings back each value and counter, and fires no trigger', withSqlite, async (t) => {
  const { file, sql } = await migrated(
    t,
    `CREATE TABLE "it's ""@%s" (id INTEGER PRIMARY KEY AUTOINCREMENT, "a, @'b", twice AS (id * 2));
    CREATE TABLE log (count PRIMARY KEY) WITHOUT ROWID;
    CREATE TRIGGER logged AFTER INSERT ON "it's ""@%s" BEGIN INSERT INTO log VALUES (new.id); END`,
  );
  const values = [
    "'a,''b'",
    "''",
    "x''",
    "x'00ff'",
    "CAST(x'6100ff' AS TEXT)",
    "'é' || char(10)",
    '0.1 + 0.2',
    '9007199254740993',
    'NULL',
    "'1'",
  ];
  sql(`INSERT INTO "it's ""@%s" ("a, @'b") VALUES (${values.join('), (')})`);
  const read = `SELECT id, typeof("a, @'b"), hex("a, @'b"), "a, @'b" = 0.1 + 0.2 FROM "it's ""@%s"; SELECT * FROM log; SELECT * FROM sqlite_sequence`;
  const [snapshot, before] = [await file.snapshot(), sql(read)];
  sql(`DELETE FROM log; INSERT INTO "it's ""@%s" DEFAULT VALUES`);
  await file.restore(snapshot);
  assert.equal(sql(read), before);
  assert.equal(sql(`INSERT INTO "it's ""@%s" DEFAULT VALUES; SELECT max(count) FROM log`), '700000011');
});

test('each table gets its own id range, with or without AUTOINCREMENT, and a constrained id still works', withSqlite, async (t) => {
  const { file, sql, rows } = await migrated(
    t,
    `CREATE TABLE schema_migrations (version INTEGER PRIMARY KEY); INSERT INTO schema_migrations VALUES (1);
    CREATE TABLE items (id INTEGER PRIMARY KEY AUTOINCREMENT, listed INTEGER);
    CREATE TABLE plain (id INTEGER PRIMARY KEY, item_id REFERENCES ITEMS, parent REFERENCES plain);
    CREATE TABLE settings (id INTEGER PRIMARY KEY AUTOINCREMENT CHECK (id = 1))`,
  );
  sql('INSERT INTO items (listed) VALUES (1); INSERT INTO plain VALUES (NULL, 700000001, 1); INSERT INTO settings DEFAULT VALUES');
  assert.deepEqual(await rows(), {
    items: [{ id: '700000001', listed: 'true' }],
    plain: [{ id: '1999000001', item_id: '700000001', parent: '1999000001' }],
    settings: [{ id: '1998000001' }],
  });
  const references = file.tables.find(({ name }) => name === 'plain')?.foreignKeys.map(({ columns, table }) => `${columns} ${table}`);
  assert.deepEqual(references?.sort(), ['item_id items', 'parent plain']);
});

test('a restore drops or recreates schema objects that were created after the migrations', withSqlite, async (t) => {
  const { file, sql, rows } = await migrated(t, '');
  const empty = await file.snapshot();
  sql(`CREATE TABLE added (id INTEGER PRIMARY KEY AUTOINCREMENT, n); CREATE INDEX by_n ON added (n); CREATE VIEW shown AS SELECT n FROM added;
    CREATE TRIGGER doubled AFTER INSERT ON added BEGIN UPDATE added SET n = n * 2; END; INSERT INTO added (n) VALUES (1)`);
  const [snapshot, before] = [await file.snapshot(), await rows()];
  await file.restore(empty);
  assert.deepEqual([file.created, await rows()], [[], {}]);
  await file.restore(snapshot);
  assert.deepEqual([file.created, await rows(), sql('SELECT * FROM shown')], [[{ schema: 'main', table: 'added' }], before, '2']);
});

test('a full-text index is restored or rebuilt, and a contentless one is not compared', withSqlite, async (t) => {
  const { file, sql, rows } = await migrated(
    t,
    `CREATE TABLE posts (slug TEXT PRIMARY KEY, body); CREATE VIRTUAL TABLE derived USING fts5(body, content = 'posts');
    CREATE VIRTUAL TABLE stored USING fts5(content); CREATE VIRTUAL TABLE bare USING fts5(body, content='');
    CREATE VIRTUAL TABLE places USING rtree(id, x1, x2)`,
  );
  sql(`INSERT INTO posts (rowid, slug, body) VALUES (7, 's', 'red'); INSERT INTO stored (rowid, content) VALUES (9, 'blue');
    INSERT INTO places VALUES (3, 1, 2)`);
  const snapshot = await file.snapshot();
  sql("INSERT INTO stored VALUES ('blue'); DELETE FROM places");
  await file.restore(snapshot);
  assert.equal(sql("SELECT rowid FROM derived('red'); SELECT rowid FROM stored('blue')"), '7\n9');
  assert.deepEqual(await rows(), {
    posts: [{ slug: 's', body: 'red' }],
    stored: [{ content: 'blue' }],
    places: [{ id: '3', x1: '1.0', x2: '2.0' }],
  });
  assert.deepEqual(
    (await file.uncompared()).map(({ name }) => name),
    ['bare'],
  );
});

test('SQLite literals are converted to the text form that the oracles compare', () => {
  const id = "X'00112233445566778899AABBCCDDEEFF'";
  const uuid = '00112233-4455-6677-8899-aabbccddeeff';
  assert.deepEqual(
    literalsOf(`'a,''b',NULL,CAST(X'C3A9' AS TEXT),${id},-1.5`).map((value) => literalToRowValue(value)),
    ["a,'b", null, 'é', uuid, '-1.5'],
  );
  assert.deepEqual(
    [literalToRowValue(id, 'binary'), literalToRowValue(`CAST(${id} AS TEXT)`, 'binary_id'), literalToRowValue('0', 'boolean')],
    [id.toLowerCase(), uuid, 'false'],
  );
});

test('a saved setup makes times relative, and keeps text and blobs unchanged', () => {
  const initial: FileContents = {
    dialect: 'sqlite',
    tables: {},
    columns: {},
    virtual: {},
    versionsTables: ['schema_migrations'],
    hasTriggers: false,
    added: [],
  };
  const recorded: FileContents = {
    ...initial,
    tables: { items: [`'2030-01-02','2030-01-02','2030-01-01T00:01:07Z',X'00FF','"""#{1}',1`], schema_migrations: ['1'] },
    columns: { items: ['label', 'day', 'at', 'bytes', 'note', 'listed'], schema_migrations: ['version'] },
  };
  const columns = {
    Repo: { items: Object.entries({ label: 'string', day: 'date', listed: 'boolean' }).map(([name, type]) => ({ name, type })) },
  };
  const snapshot = { Repo: JSON.stringify(recorded) };
  const isText = (text: string) => isStoredAsText(text, snapshot, columns);
  assert.deepEqual(['2030-01-02', '2030-01-01T00:01:07Z'].map(isText), [true, false]);
  assert.deepEqual(recordedRows(snapshot, columns)[0]?.fields.at(-1), ['listed', 't']);
  const source = relativeTimes(
    setupSource(snapshot, { Repo: JSON.stringify(initial) }, columns, ''),
    Date.parse('2030-01-01T00:00:00Z'),
    isText,
  );
  const values = [
    "'2030-01-02'",
    `'#{Calendar.strftime(Date.add(DateTime.to_date(now), 1), "%Y-%m-%d")}'`,
    `'#{Calendar.strftime(DateTime.add(now, 67), "%Y-%m-%dT%H:%M:%SZ")}'`,
    "x'00ff'",
    String.raw`json_extract('"\\"\\"\\"\#{1}"', '$')`,
    '1',
  ];
  assert.ok(source.includes(`(${values.join(', ')})`), source);
  assert.match(source, /^Repo\.transaction\(fn ->\n {2}Repo\.query!\("PRAGMA defer_foreign_keys = ON"\)/);
  assert.doesNotMatch(source, /schema_migrations|TRIGGER/);
});

test('Repos on one file share a scratch file, in-memory Repos do not, and mixing with PostgreSQL is refused', () => {
  const repo = (name: string, database: string, adapter = 'SQLite3'): Repo => ({
    name,
    adapter: `Ecto.Adapters.${adapter}`,
    listed: true,
    listedBy: [],
    target: { addresses: [], database },
  });
  const repos = [repo('A', '/a.db'), repo('B', '/a.db'), repo('C', ':memory:'), repo('D', ':memory:')];
  assert.deepEqual(
    planDatabases(repos, []).map((group) => group.map(({ name }) => name).join()),
    ['A,B', 'C', 'D'],
  );
  assert.throws(() => planDatabases([...repos, repo('Main', 'shop', 'Postgres')], []), /Main uses PostgreSQL and A uses SQLite/);
});
