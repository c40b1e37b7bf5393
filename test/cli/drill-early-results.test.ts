/** Tests what `netsplit drill` prints when a scenario ends. Histories stand in for the nodes. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { drill } from '../../cli/src/commands/drill';
import { openEarlyResults } from '../../cli/src/drill/early-results';
import { labCommand } from '../../cli/src/lab/command';
import { sharedLabFlags } from '../../cli/src/lab/flags';
import { labOptions } from '../../core/lab/options';
import type { DrillHistory } from '../../lab/history/drill';
import { defaultModelConfig, failureCases } from '../support/drill-headlines';
import { historyOf } from '../support/drill-model';
import { directory, fixture, fixtures, inProcess, mix, read } from './netsplit';

/** Shows the result of each scenario of a history, as a run would. */
const replay = (history: DrillHistory, cwd: string, ...args: readonly string[]) => replayWith({}, history, cwd, args);

function replayWith(env: object, history: DrillHistory, cwd: string, args: readonly string[]) {
  const command = labCommand({
    name: 'drill',
    help: '',
    flags: { ...labOptions.drill, ...sharedLabFlags },
    async run(parsed, host, context) {
      const early = openEarlyResults(parsed, host, context.project.requireRoot(), context);
      for (const [cluster, { events }] of history.clusters.entries())
        for (const event of events) if (event.type === 'scenario-end') early?.show({ history, cluster, scenario: event.scenario });
      await early?.flushed();
      return 0;
    },
  });
  return inProcess(command, args, cwd, false, env);
}

const ledger: DrillHistory = JSON.parse(read(fixtures, 'drill/history-1.json')).drills[0];

test('results go to stderr in every format but events, and --no-progress hides them', async (t) => {
  const cwd = directory(t, { 'mix.exs': mix });
  const twoLeaders = failureCases.overlap!.history();
  for (const format of ['pretty', 'json', 'sarif']) {
    const { stdout, stderr } = await replay(twoLeaders, cwd, '--format', format);
    assert.equal(stdout, '');
    assert.match(stderr, /^cut \(.+\) failed: Two leaders: b and c \(\S+:\d+\)\n$/);
  }
  assert.equal((await replay(twoLeaders, cwd, '--no-progress')).stderr, '');
  const { stdout, stderr } = await replay(twoLeaders, cwd, '--format', 'events');
  const { text: _, ...event } = JSON.parse(stdout);
  assert.deepEqual(
    [event, stderr],
    [{ type: 'result', id: 'model', scenario: 'cut', status: 'failed', preliminary: false, notes: [] }, ''],
  );
});

test('a failure in the baseline is known, and an early result never writes a baseline', async (t) => {
  const cwd = fixture(t, 'drill');
  const failed = /^boot passed \(preliminary\)\n.*^kill failed \(preliminary\): Ledger\.Book has no/ms;
  assert.match((await replay(ledger, cwd, '--write-baseline', 'known.json')).stderr, failed);
  assert.equal(existsSync(path.join(cwd, 'known.json')), false);
  await inProcess(drill, ['--render', 'history-1.json', '--write-baseline', 'known.json'], cwd);
  assert.match((await replay(ledger, cwd, '--baseline', 'known.json')).stderr, /^kill has a known failure/m);
});

test("a drill that watches nothing of the user's says so once, after its first scenario", async (t) => {
  const busy = historyOf(defaultModelConfig, [{}, {}]);
  const withoutState = (key: string, value: unknown) => (key === 'names' || key === 'views' ? [] : key === 'processes' ? {} : value);
  const idle = JSON.parse(JSON.stringify({ ...busy, drill: { ...busy.drill, invariants: [], expressions: {} } }, withoutState));
  const cwd = directory(t, { 'mix.exs': mix });
  const { stderr } = await replay(idle, cwd);
  assert.match(stderr, /^run 1 of 2: cut .+ survived \(preliminary\)\nSo far, no name.+--explore.+--setup.+\nrun .+ survived .+\n$/);
  assert.doesNotMatch((await replay(busy, cwd)).stderr, /So far/);

  const phoenix = directory(t, { 'mix.exs': mix, 'mix.lock': '%{"phoenix": {}}' });
  const inEditor = (await replayWith({ NETSPLIT_FRONT_END: 'editor' }, idle, phoenix, ['--format', 'events'])).stdout;
  assert.match(inEditor, /Run the tests on two nodes/);
  assert.doesNotMatch(inEditor, /--[a-z]/);
});
