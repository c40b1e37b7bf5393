// npm run bench -- planted [--jobs N] [--reports DIRECTORY] [STORE…]: how many planted consensus bugs `drill --put --get` finds.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { DrillResult } from '../../lab/drill/result';
import { labEnv, mixExs, writeProject } from '../support/lab';
import { timedNetsplit } from './timed';

const limits = { found: 9, megabytes: 300 };
const scenarios = ['cut', 'kill', 'kill-all', 'clock'];

/** By module, the names that `Store.bug?/1` is asked about. */
const bugs = {
  Raft: {
    leader_read: 'the leader reads without confirming that it still leads',
    wall_lease: "the leader's read lease is on the wall clock",
    early_ack: 'a write is acknowledged before it is committed',
    vote_not_saved: 'a restart forgets the vote',
    no_log_check: 'a candidate with an outdated log gets votes',
    no_barrier: 'a new leader reads before it has committed in its term',
  },
  Register: {
    no_disk: 'nothing is written to disk',
    late_flush: 'a write is acknowledged before it is on disk',
    half_quorum: 'the quorum is half of the members, rounded down',
    visible_quorum: 'the quorum is a majority of the connected nodes',
    no_write_back: 'a read does not write its value back',
    wall_clock: 'versions come from the wall clock',
    version_tie: 'concurrent writers can choose the same version',
  },
};

interface Store {
  readonly module: string;
  readonly name: string;
  readonly bug?: string;
}

const stores = Object.entries(bugs).flatMap(([module, planted]): Store[] => [
  { module, name: module.toLowerCase() },
  ...Object.entries(planted).map(([name, bug]) => ({ module, name, bug })),
]);
const names = stores.map(({ name }) => name);

const { values, positionals } = parseArgs({
  options: { jobs: { type: 'string', default: '3' }, reports: { type: 'string' } },
  allowPositionals: true,
});
assert.match(values.jobs, /^[1-9]\d?$/, '--jobs takes a number from 1 to 99.');
for (const name of positionals) assert.ok(names.includes(name), `Unknown store ${name}. Choose from: ${names.join(', ')}.`);

async function drill({ module, name, bug }: Store, cwd: string, round: number) {
  const workload = ['--put', `${module}.put(key, i)`, '--get', `${module}.get(key)`, '--consistency', 'linearizable'];
  const args = ['drill', ...workload, ...scenarios.flatMap((each) => ['--scenario', each]), '--format', 'json'];
  const { stdout, stderr, seconds, megabytes } = await timedNetsplit(args, cwd, { ...labEnv, PLANTED_BUG: bug && name });
  assert.ok(stdout, stderr);
  if (values.reports) writeProject({ [`${name}-${round}.json`]: stdout }, values.reports);
  const { status, failures }: Pick<DrillResult, 'status' | 'failures'> = JSON.parse(stdout).drills[0];
  const findings = failures.map(({ rule, scenario }) => `, ${rule} in ${scenario}`).join('');
  console.error(`${name}, run ${round}: ${status}${findings} (${Math.round(seconds)} s, ${Math.round(megabytes)} MB)`);
  // Another failure, such as a crash, could come from a mistake in the store that was not planted.
  return { status, megabytes, hasViolation: failures.some(({ rule }) => rule === 'drill-not-linearizable') };
}

async function measure(store: Store) {
  const sources = ['store.ex', `${store.module.toLowerCase()}.ex`];
  const cwd = writeProject({
    'mix.exs': mixExs('store', { application: `mod: {${store.module}, []}` }),
    ...Object.fromEntries(sources.map((file) => [`lib/${file}`, readFileSync(`test/bench/planted/${file}`, 'utf8')])),
  });
  const [first, second] = [await drill(store, cwd, 1), await drill(store, cwd, 2)];
  const isDecided = store.bug !== undefined && first.hasViolation === second.hasViolation;
  const runs = isDecided ? [first, second] : [first, second, await drill(store, cwd, 3)];
  return { ...store, runs, violations: runs.filter((run) => run.hasViolation).length };
}

const queue = stores.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
const results: Awaited<ReturnType<typeof measure>>[] = [];
await Promise.all(
  Array.from({ length: Number(values.jobs) }, async () => {
    for (let store = queue.shift(); store; store = queue.shift()) results.push(await measure(store));
  }),
);

results.sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
for (const { name, bug, runs, violations } of results) console.log(`${name.padEnd(15)} ${violations}/${runs.length}  ${bug ?? 'correct'}`);
const planted = results.filter(({ bug }) => bug);
const found = planted.filter(({ violations }) => violations >= 2).length;
const megabytes = Math.max(...results.flatMap(({ runs }) => runs.map((run) => run.megabytes)));
console.log(`Found ${found} of ${planted.length} bugs, with at most ${Math.round(megabytes)} MB in the CLI.`);

for (const { name, bug, runs } of results)
  assert.ok(bug || runs.every(({ status }) => status === 'passed'), `The correct ${name} did not pass.`);
assert.ok(positionals.length > 0 || found >= limits.found, `Fewer than ${limits.found} bugs were found.`);
assert.ok(megabytes < limits.megabytes, `The CLI took over ${limits.megabytes} MB.`);
