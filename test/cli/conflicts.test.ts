/** Tests how the command line shows and applies edits with conflicts, and says why a finding has no edit. */
import assert from 'node:assert/strict';
import { existsSync, renameSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { applySuggestion } from '../../cli/src/check/apply-suggestion';
import { explainLine } from '../../cli/src/check/explain-line';
import { jsonFinding } from '../../cli/src/format/json';
import { formatPretty } from '../../cli/src/format/pretty';
import { findTargets } from '../../cli/src/lint/find-targets';
import { lintTargets } from '../../cli/src/lint/lint-targets';
import { openWorkspace } from '../../cli/src/lint/open-workspace';
import { findingsOf, type Region, type Report } from '../../cli/src/output/report';
import { noColours } from '../../cli/src/terminal/text';
import { conflictingFiles, conflictingRule, newStore } from '../support/conflicting-rule';
import { call } from './in-process';
import { directory, mix, netsplit, read } from './netsplit';

async function open(t: TestContext, others: Readonly<Record<string, string>> = {}) {
  const cwd = directory(t, { 'mix.exs': mix, ...conflictingFiles, ...others });
  const opened = await openWorkspace(cwd, ['lib']);
  const { targets } = await findTargets(['lib/a.ex'], opened.workspace, { levels: new Map() }, cwd);
  const request = { ...opened, targets, rules: [conflictingRule], cwd };
  const apply = (line: number, options = {}) =>
    call(
      async (_, host) =>
        applySuggestion(request, { line, choice: undefined, diff: false, acceptsConflicts: false, ...options }, host).then(
          () => 0 as const,
        ),
      [],
      { cwd, env: {} },
    );
  async function report() {
    const { before } = await lintTargets({ ...request, suggesting: true });
    return { ...before, notes: [], conclusion: 'Done.', tool: { pageOf: () => '' } } as unknown as Report;
  }
  const json = async () => {
    const all = await report();
    return findingsOf(all).map(({ path, finding }) => JSON.parse(JSON.stringify(jsonFinding(all, path, finding))));
  };
  const isUnchanged = () => read(cwd, 'lib/a.ex') === conflictingFiles['lib/a.ex'] && !existsSync(path.join(cwd, 'lib/new'));
  return { cwd, request, apply, report, json, isUnchanged };
}

const placed = ({ path, range, message }: { path: string; range: Region; message: string }) => `${path}:${range.start.line}: ${message}`;
const conflicts = ['lib/a.ex:5: Check what this prints.', 'lib/report.ex:2: Read the `Store` here.'];
const assertHas = (text: string, parts: readonly string[]) =>
  assert.ok(
    parts.every((part) => text.includes(part)),
    text,
  );

test('JSON keeps an edit with conflicts apart from the suggestions', async (t) => {
  const [{ suggestions, suggestionsWithConflicts, whyNoEdit }] = await (await open(t)).json();
  assert.deepEqual([suggestions, whyNoEdit], [undefined, undefined]);
  assert.deepEqual(suggestionsWithConflicts[0].conflicts.map(placed), conflicts);
  const created = suggestionsWithConflicts[0].edits.filter((edit: object) => 'createsFile' in edit);
  assert.deepEqual(
    created.map(({ path, newText }: Record<string, string>) => [path, newText]),
    [['lib/new/store.ex', newStore]],
  );
});

test('the same edit is an ordinary suggestion once its conflicts are dealt with', async (t) => {
  const { json, apply } = await open(t, { 'lib/a.ex': conflictingFiles['lib/a.ex'].replace(/.*IO.*\n/, ''), 'lib/report.ex': '' });
  const [{ suggestions, suggestionsWithConflicts }] = await json();
  assert.deepEqual([suggestions.length, suggestions[0].conflicts, suggestionsWithConflicts], [1, undefined, undefined]);
  assert.equal((await apply(2)).status, 0);
});

test('--apply-suggestion prints the conflicts, and applies the edit only if they are accepted', async (t) => {
  const { cwd, apply, isUnchanged } = await open(t);
  const refused = await apply(2);
  assert.deepEqual([refused.status, refused.stdout, isUnchanged()], [2, '', true]);
  assertHas(refused.stderr, [...conflicts, '`--accept-conflicts`']);

  const shown = await apply(2, { diff: true });
  assertHas(shown.stdout, ['+  def a(id), do: Store.get(id)', '+defmodule Store do']);
  assert.doesNotMatch(shown.stdout, /^\+\+\+ /m, 'a script could apply a patch');
  assert.match((await apply(2, { diff: true, acceptsConflicts: true })).stdout, /^--- \/dev\/null\n\+\+\+ b\/lib\/new\/store\.ex$/m);
  assert.ok(isUnchanged());

  const applied = await apply(2, { acceptsConflicts: true });
  assert.equal(applied.status, 0);
  assertHas(applied.stderr, conflicts);
  assert.match(read(cwd, 'lib/a.ex'), /Store\.get\(id\)/);
  assert.equal(read(cwd, 'lib/new/store.ex'), newStore);
});

test('an edit never replaces a file, whether or not the project includes it', async (t) => {
  for (const ignored of ['', 'lib/new\n']) {
    const { cwd, apply } = await open(t, { 'lib/new/store.ex': '# Mine.\n', '.gitignore': ignored });
    const { status, stderr } = await apply(2, { acceptsConflicts: true });
    assert.equal(status, 2);
    assert.match(stderr, /would replace `lib\/new\/store\.ex`|store\.ex` cannot be written: the path already exists/);
    assert.deepEqual([read(cwd, 'lib/a.ex'), read(cwd, 'lib/new/store.ex')], [conflictingFiles['lib/a.ex'], '# Mine.\n']);
  }
});

test('an edit changes no file if it cannot change them all', async (t) => {
  const { cwd, apply, isUnchanged } = await open(t);
  const [inside, outside] = [path.join(cwd, 'lib/a.ex'), path.join(directory(t, {}), 'a.ex')];
  renameSync(inside, outside);
  symlinkSync(outside, inside);
  const { status, stderr } = await apply(2, { acceptsConflicts: true });
  assert.match(stderr, /a symbolic link points outside the project/);
  assert.deepEqual([status, isUnchanged()], [2, true]);
});

test('the report and --why list the conflicts', async (t) => {
  const { request, report } = await open(t);
  assertHas(formatPretty(await report(), noColours), [...conflicts, '1 has a suggestion with conflicts.']);
  assertHas(await explainLine(request, 2, assert.fail), conflicts);
});

test('a finding without an edit has the same sentence everywhere', async (t) => {
  const { request, apply, report, json } = await open(t);
  const [, general, specific] = (await json()).map(({ whyNoEdit }) => whyNoEdit);
  assert.deepEqual(general, { message: conflictingRule.whyNoEdit });
  assert.equal(placed(specific), conflicts[1]);
  for (const [line, sentence] of [
    [3, String(general.message)],
    [4, `because of ${conflicts[1]}`],
  ] as const) {
    assertHas(await explainLine(request, line, assert.fail), [sentence]);
    assertHas((await apply(line)).stderr, [sentence]);
    assertHas(formatPretty(await report(), noColours), [sentence]);
  }
});

test('--accept-conflicts goes only with --apply-suggestion', async (t) => {
  const { status, stderr } = await netsplit(['check', '--fix', '--accept-conflicts'], { cwd: directory(t, conflictingFiles) });
  assert.equal(status, 2);
  assert.match(stderr, /--apply-suggestion/);
});
