/** Finds the cache entries whose own time to live is so long that the cache's expiry does not repair them. */

import { type CallSite, callersOf, libraryEntryOf, stepAt } from '../calls/call-graph';
import type { Code } from '../summaries/project-code';
import type { ValueSummary } from '../summaries/summary';

/** In milliseconds. With a TTL this long, users see a stale row as a bug rather than a delay. */
export const staleTtlMs = 3_600_000;

export interface LastingEntry {
  /** The call that passes the TTL: the fill itself, or a call of a helper around it. */
  readonly site: CallSite;
  readonly key: ValueSummary | undefined;
}

/** Returns the key of a call that changes one entry. */
function entryKeyOf(code: Code, site: CallSite): ValueSummary | undefined {
  const step = stepAt(site);
  return step.args[(libraryEntryOf(code, step)?.store ?? -1) + 1];
}

/** Whether a call may change the entry. A key that is a parameter is looked up in the callers. */
export function mayChangeEntry(code: Code, change: CallSite, entry: LastingEntry): boolean {
  const matches = (site: CallSite, key: ValueSummary | undefined, hops: number): boolean => {
    const at = key?.parameter;
    const callers = at !== undefined && hops > 0 ? callersOf(code, site) : [];
    return at !== undefined && callers.length > 0
      ? callers.some((caller) => matches(caller, stepAt(caller).args[at], hops - 1))
      : mayBeSameKey(entry.key, key);
  };
  return matches(change, entryKeyOf(code, change), 2);
}

/** A constant key, or one that starts with a constant, is taken to differ from any computed one. Strings differ by their fixed beginnings. */
function mayBeSameKey(a: ValueSummary | undefined, b: ValueSummary | undefined): boolean {
  if (a && b && (a.constant ?? b.constant) !== undefined) return a.constant === b.constant;
  const [first = '', second = ''] = [a, b].map((key) => key?.template?.split(/[{*]/)[0]);
  return first.startsWith(second) || second.startsWith(first);
}

/** Returns the lasting entries that a fill stores. Follows a TTL, an item or options that are parameters to the callers. */
export function lastingEntriesOf(code: Code, fill: CallSite): readonly LastingEntry[] {
  const { ttl: option, takesInfinity } = libraryEntryOf(code, stepAt(fill)) ?? {};
  const isLong = (constant: string | undefined): boolean => Number(constant) >= staleTtlMs || (constant === ':infinity' && !!takesInfinity);

  /** `holders` are the arguments that may contain a TTL, and `ttls` those that are one. */
  function follow(entry: LastingEntry, holders: readonly ValueSummary[], ttls: readonly TtlValue[], hops: number): readonly LastingEntry[] {
    const all = [...ttls, ...holders.flatMap(({ ttl }) => (ttl && ttl.option === option ? ttl : []))];
    const isHere = all.some(({ constant }) => isLong(constant));
    const isOpen = [...all, ...holders].some(({ parameter }) => parameter !== undefined);
    // Callers also tell which keys a helper with a fixed TTL stores.
    const callers = hops > 0 && (isHere ? entry.key?.parameter !== undefined : isOpen) ? callersOf(code, entry.site) : [];
    if (callers.length === 0) return isHere ? [entry] : [];
    return callers.flatMap((site) => {
      const { args, arity } = stepAt(site);
      // Omitted defaults are not in the summary. They are usually last, so the given arguments keep their positions.
      const passed = (values: readonly TtlValue[]) => values.flatMap(({ parameter = arity }) => args[parameter] ?? []);
      const key = entry.key?.parameter === undefined ? entry.key : args[entry.key.parameter];
      return follow({ site, key }, passed(holders), isHere ? all.filter(({ constant }) => isLong(constant)) : passed(all), hops - 1);
    });
  }

  return option === undefined ? [] : follow({ site: fill, key: entryKeyOf(code, fill) }, stepAt(fill).args, [], 2);
}

type TtlValue = Pick<ValueSummary, 'constant' | 'parameter'>;
