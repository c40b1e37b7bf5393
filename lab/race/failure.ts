/** A confirmed failure as it is reported: its rule, its message, the line of the write and its steps. */

import type { Place } from '../history/place';
import type { Frame, Run, Side, Step, Store } from '../history/race';
import { sides } from '../oracles/race/outcome';
import type { Failed } from '../oracles/race/verdict';
import { acceptedKinds } from './accepted';
import { raceFileOf } from './race-file';
import type { RaceFailure, ShownStep } from './result';
import type { Scenario } from './scenario';
import { isOperation } from './search';

type Names = Readonly<Record<Side, string>>;

const nodeLocal: readonly Store[] = ['ets', 'dets', 'atomics', 'persistent_term', 'environment', 'cache'];

/** `oracle` is `nodes` for a serial order that differs on two nodes, and `schedule` for an interleaving. */
export function describeFailure(oracle: 'nodes' | 'schedule', failed: Failed, scenario: Scenario, names: Names): RaceFailure {
  const { run, kind } = failed;
  const steps = run.steps.filter(isOperation);
  // On two nodes a recorded scenario is judged by rows, so a broadcast or a restart that follows the write is not the culprit.
  const statements = scenario.a.kind === 'recorded' && run.nodes === 2 ? steps.filter(({ store }) => store === 'sql') : [];
  const ranked =
    oracle === 'nodes' ? localWritesFirst(steps) : [...staleWritesFirst(statements).filter(isWrite), ...staleWritesFirst(steps)];
  const frames = ranked.flatMap(({ stack }) => stack);
  const frame = frames.find(({ own }) => own) ?? frames[0];
  const place = frame ? placeOf(frame) : (scenario.a.place ?? scenario.place ?? { path: 'mix.exs', line: 1 });
  const raceFile = raceFileOf({ ...scenario, accept: acceptedKinds(scenario).filter((accepted) => accepted !== kind) }, names);
  return {
    ...(oracle === 'nodes' ? nodesProblem(names) : scheduleProblem(failed, names)),
    kind,
    place,
    nodes: run.nodes,
    calls: names,
    steps: steps.map(shownStep),
    differences: [...failed.differences, ...exceptions(run)],
    ...(raceFile && { raceFile }),
  };
}

type Problem = Pick<RaceFailure, 'rule' | 'severity' | 'message' | 'rank'>;

function nodesProblem({ a, b }: Names): Problem {
  const subject = a === b ? `${a} behaves` : `${a} and ${b} behave`;
  return {
    rule: 'race-nodes-differ',
    severity: 'error',
    rank: 1,
    message: `${subject} differently on two nodes than on one, even without an overlap.`,
  };
}

function scheduleProblem({ kind, bothSucceed, run }: Failed, { a, b }: Names): Problem {
  const problem = (rule: string, severity: Problem['severity'], rank: number, effect: string): Problem => ({
    rule,
    severity,
    rank,
    message: `${a} races with ${a === b ? 'itself' : b}: ${effect}.`,
  });
  if (bothSucceed) return problem('race-not-serializable', 'error', 0, 'both calls succeed, but in any serial order one is refused');
  if (kind === 'state') return problem('race-not-serializable', 'error', 1, 'no serial order leaves this state');
  if (kind === 'hangs') return problem('race-call-fails', 'error', 2, 'a call never returns, but in any serial order both do');
  if (kind === 'answers') return problem('race-not-serializable', 'warning', 4, 'no serial order gives these answers');
  const [name] = Object.values(run.answers).flatMap((answer) => ('raised' in answer ? [answer.raised] : []));
  const how = name === 'exit' || name === 'throw' ? `${name}s` : `raises ${name}`;
  return problem('race-call-fails', 'warning', 3, `a call ${how}, which it does in no serial order`);
}

const isWrite = ({ effect }: Step): boolean => effect === 'write';
const mayWrite = ({ effect, label }: Step): boolean => effect === 'message' && !/^(?:COMMIT|ROLLBACK)$/.test(label);

/** The likeliest culprits first: a write of the interrupted call after the other has run, then the last write before. */
function staleWritesFirst(steps: readonly Step[]): readonly Step[] {
  const interruption = steps.findIndex(({ side }) => side !== steps[0]?.side);
  const [before, after] = interruption < 0 ? [[], steps] : [steps.slice(0, interruption).reverse(), steps.slice(interruption)];
  const resumed = after.filter(({ side }) => side === steps[0]?.side);
  const all = [...resumed, ...before, ...after];
  return [...resumed.filter(isWrite), ...resumed.filter(mayWrite), ...all.filter(isWrite), ...all.filter(mayWrite), ...all];
}

function localWritesFirst(steps: readonly Step[]): readonly Step[] {
  const latest = [...steps].reverse();
  const writes = latest.filter(isWrite);
  return [...writes.filter(({ store }) => nodeLocal.includes(store)), ...latest.filter(mayWrite), ...writes, ...latest];
}

const placeOf = ({ path, line }: Frame): Place => ({ path, line });

function shownStep({ side, node, process, label, stack: [frame] }: Step): ShownStep {
  return { side, node: sides[node] ?? 'a', ...(process !== null && { process }), label, ...(frame && { place: placeOf(frame) }) };
}

function exceptions({ answers }: Run): readonly string[] {
  return sides.flatMap((side) => {
    const answer = answers[side];
    if (!answer || !('raised' in answer)) return [];
    const [frame] = answer.stack;
    return [`call ${side}${frame ? ` at ${frame.path}:${frame.line}` : ''}: ${answer.message.replace(/\s+/g, ' ').slice(0, 200)}`];
  });
}
