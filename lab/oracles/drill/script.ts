/** Checks that a script's assertions held, and that it checked anything at all. */

import { countWithNoun } from '../../../core/text/words';
import type { DrillHistory } from '../../history/drill';
import { hasLink } from '../../history/links';
import type { ScriptCall, ScriptDoubt, ScriptEnd } from '../../history/script';
import type { ClusterState } from './cluster-state';
import type { OracleContext, Problem } from './problem';
import { allAnswered, liveHolders, upNodes } from './state';
import { calledFunctionName } from './text';

export function scriptProblem(history: DrillHistory, end: ScriptEnd): Problem | undefined {
  const about = { key: 'script', subject: end.text, place: end.place, nodes: [] };
  if (end.outcome === 'failed') return { ...about, kind: 'assertion-fails', details: end.details };
  const doubt = scriptDoubtOf(history, end);
  return doubt && { ...about, kind: 'unknown', details: [doubt.reason] };
}

export const scriptDoubtsOf = (history: DrillHistory): readonly ScriptDoubt[] =>
  history.clusters.flatMap(({ events }) => events.flatMap((event) => (event.type === 'script-end' && scriptDoubtOf(history, event)) || []));

function scriptDoubtOf({ drill }: DrillHistory, { outcome, place, text, assertions }: ScriptEnd): ScriptDoubt | undefined {
  const hasChecks = assertions > 0 || drill.invariants.length > 0 || drill.expressions.observe || drill.calls || drill.consistency;
  if (outcome === 'failed' || (outcome === 'finished' && hasChecks)) return undefined;
  const message = outcome === 'invalid' ? text : 'the steps checked nothing. Add an `assert`, a `wait_until` or an invariant.';
  return { reason: `${place.path}:${place.line}: ${message}`, message, place };
}

/** Returns e.g. `['3 assertions']`, or `[]`. A failed assertion counts too. Assertions count only if the script called a node. */
export function checkedByScript({ clusters }: DrillHistory): readonly string[] {
  const counts = clusters
    .filter(({ events }) => events.some(({ type }) => type === 'script-call'))
    .flatMap(({ events }) =>
      events.flatMap((event) => (event.type === 'script-end' ? event.assertions + Number(event.outcome === 'failed') : [])),
    );
  const most = Math.max(0, ...counts);
  return most > 0 ? [countWithNoun(most, 'assertion')] : [];
}

/** Whether the script has made a call that may change state. Functions ending in `?` and the `observe` expression are assumed read-only. */
export function mayHaveWritten({ drill }: DrillHistory, { scriptCalls }: ClusterState): boolean {
  return [...scriptCalls].some((text) => text !== drill.expressions.observe?.text && !calledFunctionName(text).endsWith('?'));
}

/** Whether some running node reaches a majority of the nodes. */
export function hasMajority({ drill }: DrillHistory, state: ClusterState): boolean {
  const up = upNodes(state);
  const sides = state.links.state === 'open' ? [up] : state.links.sides;
  const reaches = (from: string, to: string) =>
    sides.some((side) => side.includes(from) && side.includes(to)) && !hasLink(state.links.silentLinks, from, to);
  return up.some((from) => up.filter((to) => reaches(from, to)).length * 2 > drill.nodes);
}

/**
 * Returns a note for each role without a holder, since `at_most_one` then passes trivially. During a cut, `largerSideNotes` does this
 * instead.
 */
export function vacancyNotes({ history, state }: OracleContext): readonly string[] {
  if (state.links.state !== 'open' || !allAnswered(state) || !hasMajority(history, state)) return [];
  return [...state.names]
    .filter(([key, { registry }]) => registry === 'role' && !liveHolders(state).has(key))
    .map(([, { name }]) => `No node held "${name}" after the last step, although a majority ran. To require that, add a \`wait_until\`.`);
}

const verbByOutcome: Readonly<Record<ScriptCall['outcome'], string>> = {
  returned: 'returns',
  raised: 'fails:',
  unanswered: 'does not return:',
};

/** Describes a script call's outcome, e.g. `returns :ok`. */
export const outcomeText = ({ outcome, answer }: Pick<ScriptCall, 'outcome' | 'answer'>): string => `${verbByOutcome[outcome]} ${answer}`;
