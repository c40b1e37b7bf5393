/** Tests the GitHub Action's input parsing and its handling of GitHub's output limits. test/action runs its steps. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { annotationsOf } from '../../../../cli/src/action/annotations';
import type { CommandResult } from '../../../../cli/src/action/execute';
import { type CommandName, readInputs } from '../../../../cli/src/action/inputs';
import { summaryOf } from '../../../../cli/src/action/summary';
import { splitShellWords } from '../../../../cli/src/action/words';
import { defaults, type StringMap } from '../../../action/definition';

test('arguments are quoted as in a shell, and nothing is expanded', () => {
  assert.deepEqual(splitShellWords(` --call='A.b("c d")' \\\n ''\n"\\"\\n" a\\ b $HOME *;`), [
    '--call=A.b("c d")',
    '',
    '"\\n',
    'a b',
    '$HOME',
    '*;',
  ]);
});

test('an invalid action input throws an error that explains the problem', () => {
  const cases: readonly (readonly [StringMap, RegExp])[] = [
    [{ race: 'yes' }, /`race`: it must be one of true, false; got `yes`/],
    [{ cache: 'on' }, /`cache`/],
    [{ check: 'False' }, /Nothing to run/],
    [{ shard: '1/2' }, /Set `race` or `drill`/],
    [{ race: 'true', shard: '0/2' }, /`shard`: .*such as 2\/4/],
    [{ 'check-args': '--strct' }, /`check-args`: unknown flag.*--strict/],
    [{ 'check-args': "'lib" }, /the quote ' is not closed/],
    [{ drill: 'true', 'drill-args': '--html a.html' }, /Use the output `picture`/],
  ];
  for (const [given, message] of cases) assert.throws(() => readInputs((name) => given[name] ?? defaults[name]!), message);
});

const resultOf = (name: CommandName, text: string): CommandResult => ({
  command: { name, args: [], env: {}, since: undefined, shard: '', category: '' },
  status: 1,
  problem: '',
  report: () => text,
});

test('ten annotations of each level are shown, and no command crowds out another', () => {
  const results = [resultOf('check', '::error a\n::warning b\n'.repeat(30)), resultOf('drill', '::error c\n')];
  const { shown, leftOut } = annotationsOf(results, undefined);
  assert.deepEqual([shown.length, leftOut, shown.includes('::error c')], [20, 41, true]);
});

test('the job summary stays below 1 MiB, keeps the totals and notes what was omitted', () => {
  const results = (['check', 'race', 'drill'] as const).map((name) =>
    resultOf(name, `${`| ${'語'.repeat(99)} |\n`.repeat(9000)}9000 errors.\n`),
  );
  const summary = summaryOf(results, { folder: '', warning: undefined }, 41);
  assert.ok(Buffer.byteLength(summary) < 1024 * 1024);
  assert.equal(summary.match(/lines left out.*\n\n9000 errors\./g)?.length, 5);
  assert.match(summary, /41 annotations left out/);
});

test('a long `check` report is truncated at the start, because its errors come last', () => {
  const report = `${'info[a] lib/a.ex:1:1\n'.repeat(9000)}warning[b]\nerror[c]\n1 error.\n`;
  const summary = summaryOf([resultOf('check', report)], { folder: '', warning: undefined }, 0);
  assert.match(summary, /```text\s+\S+ lines left out[^`]+warning\[b\]\nerror\[c\]\n1 error\.\n```/);
});
