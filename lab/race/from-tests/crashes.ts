/** Chooses the recorded calls that are worth crashing. Memory grows with the distinct calls. */
import { checksum } from '../../../core/text/checksum';
import { counted } from '../../../core/text/words';
import type { Scenario } from '../scenario';
import { durableStepsIn, effectsOf } from './durable';
import { accessOf, nameOf, type Pair, skipReason, titleOf } from './pairs';
import type { CallEvent, RecordedEvent } from './recording';

/** A function that dispatches on its argument, such as the handler of a webhook, has many. */
const mostForFunction = 8;

export interface CrashSelection {
  /** Each is a call with itself. */
  readonly pairs: readonly Pair[];
  readonly notes: readonly string[];
}

function isWorthCrashing(call: CallEvent): boolean {
  if (skipReason(call) || typeof call.refusal === 'string' || call.job === 'last') return false;
  return durableStepsIn(call) >= (call.job ? 1 : 2);
}

/**
 * One call for each set of statements and whether each changed rows: the smallest recording alone may have had nothing to delete. A read counts
 * by its table, and a write by its text, which has the columns that it sets.
 */
export async function selectCrashes(events: AsyncIterable<RecordedEvent> | Iterable<RecordedEvent>): Promise<CrashSelection> {
  const statements = new Map<number, string>();
  const best = new Map<string, CallEvent>();
  for await (const event of events) {
    if (event.type === 'statement') statements.set(event.id, checksum(shapeOf(event.sql)));
    if (event.type !== 'call' || !isWorthCrashing(event)) continue;
    const steps = [...event.statements.map(({ id, wrote }) => `${statements.get(id)} ${wrote}`), ...effectsOf(event)];
    const key = `crash ${titleOf(event)} ${checksum([...new Set(steps)].sort().join())}`;
    if (isBetter(event, best.get(key))) best.set(key, event);
  }

  const ranked = [...best].sort(([x, a], [y, b]) => durableStepsIn(b) - durableStepsIn(a) || (x < y ? -1 : 1));
  const taken = new Map<string, number>();
  const chosen = ranked.filter(
    ([, call]) => (taken.set(nameOf(call), (taken.get(nameOf(call)) ?? 0) + 1).get(nameOf(call)) ?? 0) <= mostForFunction,
  );
  const omitted = ranked.length - chosen.length;
  return {
    pairs: chosen.sort(([x], [y]) => (x < y ? -1 : 1)).map(([key, call]) => ({ key, kind: 'self', a: call, b: call })),
    notes: omitted > 0 ? [`Not crashed: ${counted(omitted, 'more call')} of functions that have ${mostForFunction} others.`] : [],
  };
}

/** A loop needs a second round to be left half done. Beyond that, fewer rows are quicker. */
function isBetter(call: CallEvent, other: CallEvent | undefined): boolean {
  const writes = (one: CallEvent) => one.statements.filter(({ wrote }) => wrote).map(({ id }) => id);
  const loops = (one: CallEvent) => Number(new Set(writes(one)).size < writes(one).length);
  return other === undefined || (loops(call) - loops(other) || other.size - call.size) > 0;
}

/** An `INSERT` names only the columns that the test filled in. */
function shapeOf(sql: string): string {
  const { verb, tables } = accessOf(sql);
  return verb === 'SELECT' || verb === 'INSERT' ? `${verb} ${tables[0]}` : sql;
}

/** From the scenario that races the call with itself. */
export function crashScenario(scenario: Scenario, call: CallEvent): Scenario {
  return { ...scenario, name: `${titleOf(call)} with a crash and a retry`, crashes: 'only', hasEffects: true };
}
