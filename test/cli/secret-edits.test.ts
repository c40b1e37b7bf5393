/** No printed edit quotes a secret of the user's files, and each that a program can apply is still right. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test from 'node:test';
import { editsAroundSecrets } from '../../cli/src/format/secret-edits';
import { documentOf } from '../../cli/src/output/report';
import { jsonFiles } from '../../cli/src/race/fix/text';
import { applyEdits, lineStarts } from '../../core/text/positions';
import { directory, netsplit, read } from './netsplit';

const quorum = 'def quorum?(acks, cluster_size), do: length(acks) >= div(cluster_size, 2)';
const source = (...lines: readonly string[]) => ({ 'a.ex': `defmodule A do\n${lines.map((line) => `  ${line}\n`).join('')}end\n` });
const login = '{:ok, x} = :rpc.call(node, B, :login, [[token: "tell7tale01", password: "postgres"]])';
const inEditedLines = source('def go(node) do', `  ${login}`, '  x', 'end', `${quorum} and ok?(api_key: "tell7tale02")`);
const gitApply = (cwd: string, input: string) => spawnSync('git', ['apply'], { cwd, input }).status;

test('the edits of JSON and SARIF go around a secret, and give what the command line writes', async (t) => {
  const cwd = directory(t, inEditedLines);
  const printed = async (format: string) => (await netsplit(['check', '--format', format], { cwd })).stdout;
  for (const format of ['json', 'jsonl']) assert.doesNotMatch(await printed(format), /tell7tale|postgres/);
  const sarif = JSON.stringify(JSON.parse(await printed('sarif')).runs[0].results);
  assert.match(sarif, /insertedContent/);
  assert.doesNotMatch(sarif, /tell7tale/);

  const starts = lineStarts(inEditedLines['a.ex']);
  const offset = ({ line, column }) => starts[line - 1] + column - 1;
  const { findings } = JSON.parse(await printed('json'));
  for (const line of [3, 6]) {
    const offered = findings.filter(({ range }) => range.start.line === line).flatMap((one) => one.suggestions ?? one.fix ?? []);
    assert.ok(offered.length > 0);
    for (const [index, { edits }] of offered.entries()) {
      const copy = directory(t, inEditedLines);
      await netsplit(['check', '--apply-suggestion', `a.ex:${line}`, '--choice', `${index + 1}`], { cwd: copy });
      const plain = edits.map(({ range, newText }) => ({ range: { start: offset(range.start), end: offset(range.end) }, newText }));
      assert.equal(applyEdits(inEditedLines['a.ex'], plain), read(copy, 'a.ex'));
    }
  }
});

test('an edit that moves or copies a secret is withheld, and one that only has the same word is not', () => {
  const text = 'token = "tell7tale01"\npassword = "postgres"\n';
  const documents = new Map([['a.ex', documentOf(text)]]);
  const append = (newText: string, more = {}) => [{ range: { start: text.length, end: text.length }, newText, ...more }];
  const created = { path: 'b.ex', createsFile: true, range: { start: 0, end: 0 } };
  for (const edits of [append('f("tell7tale01")'), append('password: "postgres"'), append('f("tell7tale01")', created)])
    assert.equal(editsAroundSecrets(edits, 'a.ex', documents), undefined);
  assert.deepEqual(editsAroundSecrets(append('adapter: :postgres'), 'a.ex', documents), append('adapter: :postgres'));
  const whole = { range: { start: 0, end: 21 }, newText: 'token = f("tell7tale01", 5)', tabStops: [{ start: 25, end: 26 }] };
  assert.deepEqual(editsAroundSecrets([whole], 'a.ex', documents)?.[1], {
    range: { start: 20, end: 21 },
    newText: '", 5)',
    tabStops: [{ start: 3, end: 4 }],
  });
});

test('a patch leaves out a secret nearby, and is no patch if it would have to quote one', async (t) => {
  const diff = (cwd: string) => netsplit(['check', '--diff', '--unsafe-fixes'], { cwd });
  const near = directory(t, source('@api_key "tell7tale01"', '@other 1', quorum));
  const patch = await diff(near);
  assert.doesNotMatch(patch.stdout, /tell7tale/);
  assert.equal(gitApply(near, patch.stdout), 0);
  assert.match(read(near, 'a.ex'), /tell7tale01.*\+ 1\n/s);

  const within = directory(t, inEditedLines);
  const shown = await diff(within);
  assert.match(shown.stdout, /^\+.*\+ 1 and ok\?\(api_key: "\*{11}"\)$/m);
  assert.match(shown.stderr, /not a patch/);
  assert.notEqual(gitApply(within, shown.stdout), 0);
});

test("the wizard's patch quotes no secret", async (t) => {
  const cwd = directory(t, {
    'mix.exs':
      'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: deps()]\n\n  @other 1\n  @token "tell7tale01"\n\n  defp deps do\n    [\n      {:jason, "~> 1.4"}\n    ]\n  end\nend\n',
  });
  const { stderr } = await netsplit(['decide', '--kind', 'cart', '--name', 'basket', '--code', '.'], { cwd });
  assert.doesNotMatch(stderr, /tell7tale/);
  assert.equal(gitApply(cwd, stderr), 0);
  assert.match(read(cwd, 'mix.exs'), /tell7tale01.*\{:jason, "~> 1.4"\},/s);
});

test("the lab's JSON has whole files only if they hold no secret, or on request", () => {
  const edited = (before: string) => [{ path: 'a.ex', before, after: `${before}lock()\n` }];
  const [plain, secret] = [edited('token = token()\n'), edited('token = "tell7tale01"\n')];
  assert.deepEqual(jsonFiles('edits', plain, String, false), { edits: plain });
  assert.deepEqual(jsonFiles('edits', secret, String, true), { edits: secret });
  assert.deepEqual(jsonFiles('edits', secret, String, false), {
    edits: [],
    editsWithheld: true,
    hunks: '@@ a.ex:1\n token = "***********"\n+lock()',
  });
});
