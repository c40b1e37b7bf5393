/** A script's assertions hold, and it has checked something. */
import { counted } from '../../../core/text/words';
import type { DrillHistory } from '../../history/drill';
import type { ScriptCall, ScriptEnd } from '../../history/script';
import type { Problem } from './problem';

export function scriptProblem({ drill }: DrillHistory, { outcome, place, text, details, assertions }: ScriptEnd): Problem | undefined {
  const about = { key: 'script', subject: text, place, nodes: [] };
  const unknown = (why: string): Problem => ({ ...about, kind: 'unknown', details: [`${place.path}:${place.line}: ${why}`] });
  if (outcome === 'failed') return { ...about, kind: 'assertion-fails', details };
  if (outcome === 'invalid') return unknown(text);
  if (assertions > 0 || drill.invariants.length > 0 || drill.expressions.observe || drill.calls) return undefined;
  return unknown('the steps checked nothing. Add an `assert`, a `wait_until` or an invariant.');
}

/** `['3 assertions']`, or nothing. Assertions say something about the application only if the script has asked a node. */
export function checkedByScript({ clusters }: DrillHistory): readonly string[] {
  const counts = clusters
    .filter(({ events }) => events.some(({ type }) => type === 'script-call'))
    .flatMap(({ events }) => events.flatMap((event) => (event.type === 'script-end' ? event.assertions : [])));
  const most = Math.max(0, ...counts);
  return most > 0 ? [counted(most, 'assertion')] : [];
}

const verbs: Readonly<Record<ScriptCall['outcome'], string>> = { returned: 'returns', raised: 'fails:', unanswered: 'does not return:' };

/** `returns :ok` */
export const outcomeText = ({ outcome, answer }: Pick<ScriptCall, 'outcome' | 'answer'>): string => `${verbs[outcome]} ${answer}`;
