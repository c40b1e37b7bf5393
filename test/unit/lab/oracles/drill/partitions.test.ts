/** Tests how a cut is judged: the window before the leader notices it, the larger side's availability, and runs with too few samples. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { releaseTickMs } from '../../../../../lab/drill/cluster/tick-time';
import { judge } from '../../../../../lab/drill/judge/judge';
import type { DrillEvent, DrillHistory, Look } from '../../../../../lab/history/drill';
import { largerSidesOf } from '../../../../../lab/oracles/drill/larger-side';
import { writeProject } from '../../../../support/lab';

const labels = ['a', 'b', 'c'];
const sides = [['a'], ['b', 'c']];
const place = { path: 'lib/election.ex', line: 3 };

/**
 * Builds the history of a cut that isolates node a. Each word of `window` (before a notices the cut) and `noticed` (after) is one look and
 * lists the leaders; a capital letter is a node whose invariant timed out. `writers` lists the nodes that accept writes.
 */
function cutWith(window: string, noticed: string, tick: { tickMs?: number } = { tickMs: 60_000 }, writers?: string): DrillHistory {
  let at = 0;
  const events: DrillEvent[] = [{ at, type: 'scenario', scenario: 'cut' }];
  const lookOf = (node: string, word: string): Look => ({
    peers: [],
    names: word.includes(node) ? [{ registry: 'role', name: 'leader', pid: node }] : [],
    views: [],
    processes: {},
    broken: [],
    unread: word.includes(node.toUpperCase()) ? ['the invariant "leader": no answer'] : [],
  });
  const look = (words: string) => {
    for (const word of words.split(' ')) {
      at += 500;
      const changed = Object.fromEntries(labels.map((node) => [node, lookOf(node, word)]));
      events.push({ at, type: 'look', since: at - 10, answered: labels, changed });
      for (const node of writers ? labels : []) {
        const outcome = writers?.includes(node) ? 'acknowledged' : 'indeterminate';
        events.push({ at, type: 'write', since: at - 10, node, value: events.length, outcome });
      }
    }
  };
  for (const node of labels) events.push({ at, type: 'node', node, state: 'up' });
  look('a a a');
  events.push({ at, type: 'judged', since: 0, settled: true }, { at: ++at, type: 'links', state: 'silent', sides, ...tick });
  look('a');
  events.push({ at: ++at, type: 'links', state: 'closed', sides, unaware: ['a'], ...tick });
  look(window);
  events.push({ at: ++at, type: 'links', state: 'closed', sides, ...tick });
  look(noticed);
  events.push({ at: ++at, type: 'links', state: 'open', sides: [] }, { at, type: 'scenario-end', scenario: 'cut' });
  const invariants = [{ kind: 'at-most-one', name: 'leader', target: place }] as const;
  return {
    drill: { id: 'cut', name: 'cut', nodes: 3, split: [2, 1], scenarios: ['cut'], repeat: 1, invariants, expressions: {} },
    settle: { ms: 12_000, because: 'the default' },
    landmarks: { application: place },
    control: { repetition: 1, events: [] },
    clusters: [{ repetition: 1, events }],
    notes: [],
  };
}

function verdictOf(history: DrillHistory): string {
  const { status, failures, scenarios } = judge(history);
  const remarks = scenarios.flatMap(({ reason, notes }) => (reason ? [reason] : notes));
  return [status, ...failures.flatMap(({ message, details }) => [message, ...details]), ...remarks].join(' ');
}

test('two leaders are blamed on the detection window only if the overlap ends when the old leader notices the cut', () => {
  for (const window of ['ab ab ab', 'ab Ab ab'])
    assert.match(verdictOf(cutWith(window, 'ab b b')), /^failed .*until node a notices.*window.*up to 30 s.*lease.*fencing token/);
  const otherCauses = [
    ['ab ab ab', 'ab ab'],
    ['ab ab ab b', 'b b'],
    ['abc abc abc', 'bc bc'],
    ['ab ab ab', 'Ab Ab'],
    ['ab ab ab', 'a a'],
  ] as const;
  for (const [window, noticed] of otherCauses) assert.match(verdictOf(cutWith(window, noticed)), /^failed (?!.*window)/);
});

test('a passing cut notes if the larger side had no leader or refused writes', () => {
  assert.equal(verdictOf(cutWith('ab b b', 'b b', undefined, 'b')), 'passed');
  for (const leader of ['-', 'a']) assert.match(verdictOf(cutWith('a a a', leader)), /^passed The larger side had no leader/);
  const refusing = cutWith('b b b', 'b b', undefined, 'a');
  assert.match(verdictOf(refusing), /^passed The larger side refused every write/);
  const roles = [{ name: 'leader', held: true }];
  assert.deepEqual(largerSidesOf(refusing), [{ scenario: 'cut', nodes: ['b', 'c'], roles, acceptedWrites: false }]);
  assert.deepEqual(largerSidesOf(cutWith('B B B', 'B B'))[0]?.roles, [{ name: 'leader', held: undefined }]);
});

test('a cut with too few samples is inconclusive', () => {
  assert.match(verdictOf(cutWith('Ab Ab Ab', 'Ab Ab')), /^inconclusive .*did not answer on node a/);
  assert.match(verdictOf(cutWith('a ab Ab', 'b b')), /^inconclusive .*too few samples/);
  assert.match(verdictOf(cutWith('a a a', 'a ab')), /^inconclusive .*too few samples/);
  assert.match(verdictOf(cutWith('a', 'b b')), /^inconclusive .*too slowly/);
  assert.match(verdictOf(cutWith('abc a a', 'a a')), /^inconclusive .*node a never stepped down/);
});

test('a passing cut notes an overlap too short to report, or a leader that could not be checked', () => {
  assert.match(verdictOf(cutWith('ab', 'b b', { tickMs: 1000 })), /^passed .*too short to report/);
  assert.match(verdictOf(cutWith('Ab Ab Ab', 'b b')), /^passed .*not checked on node a/);
});

test('a history from an earlier release, without a tick time, gets no new verdict or note', () => {
  for (const window of ['abc a a', 'ab Ab ab']) assert.equal(verdictOf(cutWith(window, 'a a', {})), 'passed');
});

test('net_ticktime is read from the files of a release, but not from comments', () => {
  const tickIn = (name: string, text: string) => releaseTickMs(writeProject({ [name]: text }));
  assert.equal(tickIn('rel/vm.args.eex', '## -kernel net_ticktime 90\r\n-kernel net_ticktime 8\r\n'), 8000);
  assert.equal(tickIn('config/prod.exs', 'config :kernel, net_ticktime: 20'), 20_000);
  assert.equal(tickIn('rel/env.sh.eex', 'export ERL_AFLAGS="-kernel net_ticktime $TICK"'), undefined);
});
