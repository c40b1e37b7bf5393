/** Checks that running the calls one after the other gives the same outcome on two nodes as on one. */
import type { History } from '../../history/race';
import { changesOf } from './changes';
import { differenceLines } from './differences';
import { harmWeights } from './harm';
import { haveSameResultTags, outcomeNormalizerOf, sides } from './outcome';
import { createSecretMasker } from './secrets';
import type { FailedVerdict, Verdict } from './verdict';

export function nodesAgree(history: History): Verdict {
  const outcomes = outcomeNormalizerOf(history);
  const failures: FailedVerdict[] = [];
  for (const order of ['ab', 'ba'] as const) {
    const [one, two] = [1, 2].map((nodes) => history.runs.find((run) => run.nodes === nodes && run.order === order));
    if (!one || !two) return { status: 'unknown', reason: 'the serial orders have not run on one node and on two' };
    const [expected, actual] = [outcomes.of(one), outcomes.of(two)];
    if (actual.state === expected.state && haveSameResultTags(actual, expected)) continue;
    const raises = sides.some((side) => 'raised' in (two.answers[side] ?? {}) && actual.resultTags[side] !== expected.resultTags[side]);
    const kind = actual.state !== expected.state ? 'state' : raises ? 'raises' : 'answers';
    const changes = changesOf(actual.tables, expected.tables, history.keys);
    const lines = differenceLines({ actual, expected, changes, hide: createSecretMasker([one, two]) }, 'on one node');
    failures.push({ status: 'fail', kind, run: two, differences: lines, harm: harmWeights.value, written: [] });
  }
  const worst = failures.find(({ kind }) => kind === 'state') ?? failures[0];
  if (!worst) return { status: 'pass', because: 'equal' };
  return outcomes.isStable ? worst : { status: 'unknown', reason: 'the same serial order gave different outcomes' };
}
