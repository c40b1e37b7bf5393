/** Chooses the recorded calls to kill and retry. Memory use grows only with the number of distinct calls. */
import { checksum } from '../../../core/text/checksum';
import { countWithNoun } from '../../../core/text/words';
import type { Scenario } from '../scenario';
import { countDurableSteps, effectsOf } from './durable';
import { displayTitleOf, nameWithArityOf, type Pair, parseSqlAccess, skipReason } from './pairs';
import type { CallEvent, RecordedEvent } from './recording';

/** Caps the calls to crash per function, since one that dispatches on its argument, such as a webhook handler, can have many variants. */
const maxCallsPerFunction = 8;

export interface CrashSelection {
  /** Each pair has the same call as `a` and `b`. */
  readonly pairs: readonly Pair[];
  readonly notes: readonly string[];
}

function isWorthCrashing(call: CallEvent): boolean {
  if (skipReason(call) || typeof call.refusal === 'string' || call.job === 'last') return false;
  return countDurableSteps(call) >= (call.job ? 1 : 2);
}

/**
 * Picks one call to crash for each function and distinct set of statements and external effects, up to `maxCallsPerFunction`. Statements
 * differ by `statementKeyOf` and by whether they changed rows, so that a call whose DELETE found nothing cannot replace one that did
 * delete.
 */
export async function selectCrashes(events: AsyncIterable<RecordedEvent> | Iterable<RecordedEvent>): Promise<CrashSelection> {
  const statements = new Map<number, string>();
  const best = new Map<string, CallEvent>();
  for await (const event of events) {
    if (event.type === 'statement') statements.set(event.id, checksum(statementKeyOf(event.sql)));
    if (event.type !== 'call' || !isWorthCrashing(event)) continue;
    const steps = [...event.statements.map(({ id, wrote }) => `${statements.get(id)} ${wrote}`), ...effectsOf(event)];
    const key = `crash ${displayTitleOf(event)} ${checksum([...new Set(steps)].sort().join())}`;
    if (isBetterToCrash(event, best.get(key))) best.set(key, event);
  }

  const ranked = [...best].sort(([x, a], [y, b]) => countDurableSteps(b) - countDurableSteps(a) || (x < y ? -1 : 1));
  const taken = new Map<string, number>();
  const chosen = ranked.filter(
    ([, call]) =>
      (taken.set(nameWithArityOf(call), (taken.get(nameWithArityOf(call)) ?? 0) + 1).get(nameWithArityOf(call)) ?? 0) <=
      maxCallsPerFunction,
  );
  const omitted = ranked.length - chosen.length;
  return {
    pairs: chosen.sort(([x], [y]) => (x < y ? -1 : 1)).map(([key, call]) => ({ key, kind: 'self', a: call, b: call })),
    notes: omitted > 0 ? [`Not crashed: ${countWithNoun(omitted, 'more call')} of functions that have ${maxCallsPerFunction} others.`] : [],
  };
}

/**
 * Prefers a call that repeats a write, since a loop needs two iterations to be left half done. Then prefers the smaller snapshot, which
 * runs faster.
 */
function isBetterToCrash(call: CallEvent, other: CallEvent | undefined): boolean {
  const writes = (one: CallEvent) => one.statements.filter(({ wrote }) => wrote).map(({ id }) => id);
  const loops = (one: CallEvent) => Number(new Set(writes(one)).size < writes(one).length);
  return other === undefined || (loops(call) - loops(other) || other.size - call.size) > 0;
}

/**
 * Returns the key by which statements are compared. An `INSERT` is keyed by table, because its columns vary with what the test filled in.
 */
function statementKeyOf(sql: string): string {
  const { verb, tables } = parseSqlAccess(sql);
  return verb === 'SELECT' || verb === 'INSERT' ? `${verb} ${tables[0]}` : sql;
}

/** Turns the scenario that races `call` with itself into a crash-and-retry scenario. */
export function crashScenario(scenario: Scenario, call: CallEvent): Scenario {
  return { ...scenario, name: `${displayTitleOf(call)} with a crash and a retry`, crashes: 'only', hasEffects: true };
}
