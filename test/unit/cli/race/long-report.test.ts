/** The report of a large run that its time budget ended. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { formatMarkdown } from '../../../../cli/src/format/markdown';
import { findingsFrom } from '../../../../cli/src/lab/findings';
import { sharedLabFlags } from '../../../../cli/src/lab/flags';
import { paint } from '../../../../cli/src/lab/paint';
import { openWorkspace } from '../../../../cli/src/lint/open-workspace';
import { parseArguments } from '../../../../cli/src/options/arguments';
import type { Report } from '../../../../cli/src/output/report';
import { occurrencesOf } from '../../../../cli/src/race/findings';
import { createFindingMerger } from '../../../../cli/src/race/fold';
import { keepFullReport } from '../../../../cli/src/race/full-report';
import { summarise } from '../../../../cli/src/race/summary';
import { unfinishedOf } from '../../../../cli/src/race/unfinished';
import { raceView } from '../../../../cli/src/race/view';
import { openLintWarnings } from '../../../../cli/src/race/warnings';
import { noColours } from '../../../../cli/src/terminal/text';
import { labOptions } from '../../../../core/lab/options';
import type { RaceFailure, RaceReport, ScenarioResult } from '../../../../lab/race/result';
import { withSentences, wordingOf } from '../../../../lab/race/wording';
import { saidTo } from '../../../support/audience';
import { mixExs, writeProject } from '../../../support/lab';

const root = writeProject({ 'mix.exs': mixExs('shop') });
const host = { cwd: root, env: {}, stdout: process.stdout, note: assert.fail };
const call = { kind: 'source', text: 'Shop.Orders.pay/1' } as const;
const failureAt = (line: number): RaceFailure => ({
  ...{ rule: 'race-not-serializable', severity: 'error', kind: 'state', nodes: 2, differences: [], rank: -line },
  ...wordingOf(
    `${call.text} races with itself: two \`orders\` rows where any serial order creates one`,
    `${call.text} twice: two \`orders\` rows instead of one`,
  ),
  place: { path: 'lib/shop.ex', line },
  calls: { a: call.text, b: call.text },
  steps: Array(20).fill({ side: 'a', node: 'a', label: 'SELECT orders' }),
});
const results = Array.from(
  { length: 850 },
  (_, at): ScenarioResult => ({
    scenario: { id: `${at}`, name: `race ${at}`, a: call, b: call, optional: true },
    status: at < 55 ? 'failed' : at < 306 ? 'passed' : 'not-run',
    failures: at < 55 ? [failureAt(1 + (at % 16))] : [],
    ...{ accepted: [], notes: [], schedules: 6, switches: 1, nodes: [2], durationMs: 1 },
  }),
);
const checked = { functions: [], writers: { raced: 7, total: 69 }, writes: { total: 1, raced: 1, leftOut: [], fixtures: [] } };
const race: RaceReport = { root, results, notes: [], checked, stopped: 'time-budget' };
const unfinishedAfter = (args: string, run = race) =>
  unfinishedOf(run, { parsed: parseArguments(args.split(' '), { ...labOptions.race, ...sharedLabFlags }), host, root });

test('a long report starts with the coverage, ends with a line for each error, and keeps the steps in a file', async () => {
  const all = await findingsFrom(
    { root, occurrences: occurrencesOf(race) },
    await openWorkspace(root, [root]),
    { levels: new Map() },
    root,
  );
  const fold = await createFindingMerger(race, openLintWarnings(undefined, host), root);
  const report = { ...fold(all), notes: [], summary: {}, conclusion: 'Verdict.', howToGoOn: 'Go on.' } as unknown as Report;
  const screen = { report, colours: noColours, width: 120 };
  const textWith = (cache: string) => {
    const view = raceView(summarise(race, report), String, (full) => keepFullReport(paint(full, screen), { XDG_CACHE_HOME: cache }));
    return paint({ ...view, verdict: 'Verdict.' }, screen);
  };
  const text = textWith(root);
  assert.match(text, /^Raced 7 of 69 functions before/);
  assert.doesNotMatch(text, /^ +failed/m);
  assert.deepEqual(text.replace(/ +/g, ' ').split('\n').slice(-20, -1), [
    ...Array.from({ length: 16 }, (_, at) => ` error lib/shop.ex:${16 - at} Orders.pay/1 twice: two \`orders\` rows instead of one`),
    ...['', 'Verdict.', 'Go on.'],
  ]);
  const [kept, withoutCache] = [readFileSync(/are in (.+)/.exec(text)?.[1] ?? '', 'utf8'), textWith(`${root}/mix.exs`)];
  assert.deepEqual(
    [text, kept, withoutCache].map((each) => each.match(/^error\[/gm)?.length),
    [3, 16, 16],
  );
  assert.match(formatMarkdown(report), /^## Netsplit\n\nVerdict\.\n\n.+\n.+\n.+shop\.ex:16:[\s\S]+\nGo on\.\n$/);
});

test('an unfinished run names a command without the budget, and the parameter for an assistant', () => {
  const unfinished = unfinishedAfter('--from-tests test/a_test.exs --time-budget=10m --offline --shard 1/2 --format json');
  assert.match(unfinished?.next ?? '', /544 races .* `netsplit race test\/a_test.exs --from-tests --shard 1\/2 --offline`.* 28 minutes/);
  assert.match(unfinishedAfter('--call secret')?.next ?? '', /run the same command,/);
  assert.equal(unfinishedAfter('--from-tests --fix', { ...race, results: results.slice(0, 306) }), undefined);
  const forAssistant = saidTo('assistant', 'race', () => unfinishedAfter('--from-tests --time-budget=10m'));
  assert.match(
    `${forAssistant?.coverage} ${forAssistant?.next}`,
    /^Raced 7 of 69 functions .*the same command, with a larger `timeBudget`\./,
  );
});

test('a long headline fits two lines, and the closing list has errors above warnings', async () => {
  const harm = 'one of two updates of `participant_assignments.units_assigned` is lost (3.00 instead of 5.00)';
  const failures: RaceFailure[] = [
    { ...failureAt(2), rule: 'race-call-fails', severity: 'warning' },
    {
      ...failureAt(1),
      ...withSentences(wordingOf(`${call.text} races with itself on a similar row: ${harm}`), 'What is read here is stale.'),
    },
  ];
  const run = { ...race, results: [{ ...results[0]!, failures }] };
  const found = await findingsFrom(
    { root, occurrences: occurrencesOf(run) },
    await openWorkspace(root, [root]),
    { levels: new Map() },
    root,
  );
  const report = { ...found, notes: [], summary: {} } as unknown as Report;
  const text = paint(raceView(summarise(run, report), String), { report, colours: noColours, width: 120 });
  assert.deepEqual(text.split('\n\n')[0]?.split('\n'), [
    `error[race-not-serializable]: ${call.text} races with itself on a similar row:`,
    `  ${harm}.`,
    ' --> lib/shop.ex:1:1',
    '  What is read here is stale.',
  ]);
  assert.match(text, /^2 findings, the most serious first:\n +error +lib\/shop\.ex:1 .+\n +warning +lib\/shop\.ex:2 /m);
});
