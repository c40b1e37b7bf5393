/** Tests how derived pairs get the time that the scenarios leave. The pairs cannot be staged, so no nodes are needed. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { LabError } from '../../../../lab/error';
import { Lanes } from '../../../../lab/race/lanes';
import { runScenarios } from '../../../../lab/race/run-scenarios';
import { type Runner, ScenarioError } from '../../../../lab/race/runner';
import type { Scenario } from '../../../../lab/race/scenario';
import { Screening } from '../../../../lab/race/screen';

const scenario = (id: string, more: Partial<Scenario> = {}) => ({ id, name: id, optional: true, ...more }) as Scenario;

/** A lane on which staging takes `costOf(id)` milliseconds of a clock that nothing else moves. */
function lanesWith(t: TestContext, costOf: (id: string) => number) {
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  const staged: string[] = [];
  const stage = async ({ id }: Scenario) => {
    staged.push(id);
    now += costOf(id);
    throw new ScenarioError('the setup raises.');
  };
  return { staged, lanes: new Lanes({ nodes: [], watchFence: async () => {}, stage } as unknown as Runner) };
}

/** Runs one scenario that takes `raceMs`, and 20 pairs of 10 ms each. */
async function run(t: TestContext, budgetMs: number, raceMs: number) {
  const { staged, lanes } = lanesWith(t, (id) => (id === 'test' ? raceMs : 10));
  const all = [scenario('test'), ...Array.from({ length: 20 }, (_, n) => scenario(`pair ${n}`, { derived: 'copy' }))];
  const screening = new Screening(all, all, lanes, { budgetMs });
  await runScenarios(lanes, await screening.first(), (stage) => stage, { budgetMs, more: (ms) => screening.more(ms) });
  assert.equal(new Set(staged).size, staged.length, 'nothing is tried twice');
  return { before: staged.indexOf('test'), after: staged.length - 1 - staged.indexOf('test'), notes: screening.notes.join(' ') };
}

test('pairs get a quarter of the budget first, and then what the scenarios leave', async (t) => {
  const { before, after, notes } = await run(t, 100, 50);
  assert.deepEqual([before, after], [3, 5]);
  assert.match(notes, /^Of 8 pairs .* Not tried within the time budget: 12 pairs/);
});

test('with enough time left, every pair is tried', async (t) => {
  assert.match((await run(t, 300, 10)).notes, /^Of 20 pairs [^.]*\.$/);
});

test('no pair is tried after scenarios that have spent the budget', async (t) => {
  assert.equal((await run(t, 100, 100)).after, 0);
});

test('scenarios that are added later run too, and an error in the search for more keeps the results', async (t) => {
  const { lanes } = lanesWith(t, () => 1);
  const batches = [[], [scenario('late')]];
  const more = async () => batches.shift() ?? Promise.reject(new LabError('a node went down.'));
  const { results, stopped } = await runScenarios(lanes, [scenario('test')], (stage) => stage, { budgetMs: 100, more });
  assert.deepEqual([results.map((each) => each.scenario.id), stopped], [['test', 'late'], 'error']);
});
