/** Drills Netsplit's own suggested and generated code on real nodes: the election of examples/election, and the inventory on `:ra`. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, test } from 'node:test';
import { scenarios } from '../../lab/drill/scenarios/index';
import type { DrillEvent, HistoryFile, Label, ScenarioName } from '../../lab/history/drill';
import { bundle, outcomeOf, netsplit as runCommand } from '../cli/netsplit';
import { labEnv, mixExs, openTestLab, temporaryDirectory, writeProject } from '../support/lab';
import { mixNew } from '../support/mix-new';
import { fetchRa, raPath, withRa } from '../support/ra';
import { fetchStandIn } from '../support/stand-ins';

/** A project into which `fetchRa` has copied `:ra` runs on the Elixir that can load it. */
async function netsplit(cwd: string, status: number, ...args: readonly string[]): Promise<string> {
  const env = existsSync(path.join(cwd, 'vendor')) ? { ...labEnv, PATH: raPath } : labEnv;
  const outcome = await (args[0] === 'drill'
    ? outcomeOf(spawn(process.execPath, [bundle, ...args], { cwd, env }))
    : runCommand(args, { cwd }));
  assert.equal(outcome.status, status, outcome.stdout + outcome.stderr);
  return outcome.stdout;
}

/** The JSON report of the project's first drill, and the events of each scenario. */
async function drill(cwd: string, status: number, ...flags: readonly string[]) {
  const file = path.join(cwd, 'history.json');
  const { findings, drills } = JSON.parse(await netsplit(cwd, status, 'drill', '--format', 'json', '--history', file, ...flags));
  const history: HistoryFile = JSON.parse(readFileSync(file, 'utf8'));
  const events = new Map<ScenarioName, DrillEvent[]>();
  for (const timeline of history.drills.flatMap(({ clusters }) => clusters)) {
    let current: DrillEvent[] = [];
    for (const event of timeline.events) {
      if (event.type === 'scenario') {
        current = [];
        events.set(event.scenario, current);
      }
      current.push(event);
    }
  }
  const statuses = drills.map(({ name, status }: Record<string, string>) => `${name}: ${status}`);
  const outcomes: Record<string, string>[] = drills.flatMap((each: { scenarios: unknown[] }) => each.scenarios);
  return { findings, statuses, outcomes, result: drills[0], events, timelines: history.drills.flatMap(({ clusters }) => clusters) };
}

/** The leaders just before each heal and each kill, and at the end, with the sides of the last cut. */
function leadersOver(events: readonly DrillEvent[]) {
  const leads = new Set<Label>();
  const moments: { readonly before: string; readonly leaders: readonly Label[]; readonly sides: readonly (readonly Label[])[] }[] = [];
  let sides: readonly (readonly Label[])[] = [];
  const note = (before: string) => moments.push({ before, leaders: [...leads], sides });
  for (const event of events) {
    if (event.type === 'links' && event.state === 'open') note('heal');
    else if (event.type === 'links') sides = event.sides;
    else if (event.type === 'node' && event.state === 'killed') {
      note('kill');
      leads.delete(event.node);
    } else if (event.type === 'look') {
      for (const [label, { names }] of Object.entries(event.changed))
        leads[names.some(({ registry }) => registry === 'role') ? 'add' : 'delete'](label);
    }
  }
  note('end');
  return moments;
}

describe('drills of suggested and generated code', { concurrency: 2 }, () => {
  test('the election has one leader in a 3 | 2 split after the suggestion is applied', async () => {
    const cwd = temporaryDirectory();
    cpSync('examples/election', cwd, { recursive: true });

    // mcp.test.ts drills the unedited example.
    const checked = await netsplit(cwd, 1, 'check');
    const [, place = ''] = /^(\S+:\d+):\d+: warning\[election-without-quorum\].*\n$/.exec(checked) ?? assert.fail(checked);
    assert.ok(readFileSync('README.md', 'utf8').includes(`netsplit check --apply-suggestion ${place} `));
    await netsplit(cwd, 0, 'check', '--apply-suggestion', place);
    await netsplit(cwd, 0, 'check', '--fail-on', 'info');

    const { result, timelines, statuses } = await drill(cwd, 0);
    assert.deepEqual(statuses, ['one leader in a 3 | 2 split: passed', 'only a majority has a leader: passed']);
    assert.deepEqual(
      result.scenarios.map(({ scenario, status }: { scenario: string; status: string }) => `${scenario} ${status}`),
      ['cut passed', 'kill-in-cut passed'],
    );
    // The side with three nodes elects a leader. After it is killed, two of five remain, so there is no leader until the heal.
    const sizesOfLeadersSides = leadersOver(timelines[0]?.events ?? []).map(({ before, leaders, sides }) => [
      before,
      before === 'end' ? leaders.length : leaders.map((label) => sides.find((side) => side.includes(label))?.length),
    ]);
    assert.deepEqual(sizesOfLeadersSides, [
      ['heal', [3]],
      ['kill', [3]],
      ['heal', []],
      ['end', 1],
    ]);
  });

  test('without any configuration, the edited election passes its drill, and mix test on one node', async () => {
    const cwd = temporaryDirectory();
    cpSync('test/fixtures/election-without-size', cwd, { recursive: true });
    await netsplit(cwd, 0, 'check', '--apply-suggestion', 'lib/depot.ex:18');
    assert.match(await netsplit(cwd, 0, 'drill'), /The lab sets CLUSTER_SIZE/);
    const { status, stdout, stderr } = await outcomeOf(spawn('mix', ['test'], { cwd, env: labEnv }));
    assert.equal(status, 0, stdout + stderr);
  });

  test('the lab sets CLUSTER_SIZE to the number of connected nodes, unless the user has set it', async () => {
    const cwd = writeProject({ 'mix.exs': mixExs('sized') });
    for (const [given, expected] of [
      [undefined, '"2" "1"'],
      ['7', '"7" "7"'],
    ]) {
      const lab = await openTestLab(cwd, { env: { CLUSTER_SIZE: given } });
      try {
        const nodes = await lab.boot(2);
        const size = () => nodes[0]?.eval('System.get_env("CLUSTER_SIZE")');
        const atBoot = await size();
        await lab.connect(nodes.slice(0, 1));
        assert.equal(`${atBoot} ${await size()}`, expected);
        assert.deepEqual(lab.notices, []);
      } finally {
        await lab.close();
      }
    }
  });

  test('the generated inventory on :ra loses no acknowledged write in any scenario', withRa, async () => {
    const cwd = writeProject({ 'answers.yaml': 'kind: inventory\nname: seats\nnodes: 3\n' }, mixNew(temporaryDirectory(), 'shop', '--sup'));
    await netsplit(cwd, 0, 'decide', '--answers', 'answers.yaml', '--option', 'ra', '--code', '.', '--apply');
    fetchRa(cwd);
    fetchStandIn(cwd, 'libcluster');

    const runs = [await drill(cwd, 0), await drill(cwd, 0, 'test/netsplit/seats.drill.exs:6', '--scenario', 'kill-in-cut')];
    const statuses = runs.flatMap(({ outcomes }) => outcomes.map(({ scenario, status }) => [scenario, status]));
    // `replace` does not run, because Raft members can only be replaced by an explicit command.
    const expected = Object.keys(scenarios)
      .filter((name) => !['database-cut', 'deploy'].includes(name))
      .map((name) => [name, name === 'replace' ? 'not-run' : 'passed']);
    assert.deepEqual(Object.fromEntries(statuses), Object.fromEntries(expected));
    for (const { result, events } of runs) {
      assert.deepEqual([result.watched.writes.lost, result.watched.writes.duplicated], [0, 0]);
      events.delete('steps');
      for (const [scenario, during] of events) {
        // Count only writes after the fault begins. In scenarios with a fault other than the boot, that is after the setup.
        const fault = scenarios[scenario].run ? during.findIndex(({ type }) => type === 'setup') : 0;
        const from = during.findIndex(({ type }, index) => index >= fault && type === 'step');
        const acknowledged = during.slice(from).filter((event) => event.type === 'write' && event.outcome === 'acknowledged');
        assert.ok(scenario === 'replace' || acknowledged.length > 0, `no write was acknowledged in ${scenario}`);
      }
    }
  });
});
