/** Tracks the holders of exclusive resources, and the periods in which one had several holders. */
import type { Clash, Hold } from './types';

/** Creates the tracker that the engine updates during a run. */
export function createClaimTracker() {
  const holders = new Map<string, Set<string>>();
  const open = new Map<string, { readonly from: number; readonly holders: Set<string> }>();
  const closed: Clash[] = [];
  const holds: (Omit<Hold, 'to'> & { to?: number })[] = [];

  function close(now: number, key: string): void {
    const clash = open.get(key);
    open.delete(key);
    if (clash) closed.push({ key, holders: [...clash.holders].sort(), from: Math.round(clash.from), to: Math.round(now) });
  }

  function release(now: number, key: string, holder: string): void {
    if (!holders.get(key)?.delete(holder)) return;
    for (const hold of holds) if (hold.key === key && hold.holder === holder) hold.to ??= Math.round(now);
    if (holders.get(key)?.size === 1) close(now, key);
  }

  return {
    hold(now: number, key: string, holder: string): void {
      const all = holders.get(key) ?? new Set();
      if (!all.has(holder)) holds.push({ key, holder, from: Math.round(now) });
      holders.set(key, all.add(holder));
      if (all.size < 2) return;
      const clash = open.get(key) ?? { from: now, holders: new Set(all) };
      open.set(key, { ...clash, holders: clash.holders.add(holder) });
    },
    release,
    /** Releases everything that a crashed node holds. */
    forget(now: number, holder: string): void {
      for (const key of holders.keys()) release(now, key, holder);
    },
    holds: (until: number): readonly Hold[] => holds.map((hold) => ({ ...hold, to: hold.to ?? until })),
    clashes(until: number): readonly Clash[] {
      for (const key of [...open.keys()]) close(until, key);
      return closed.sort((a, b) => a.from - b.from);
    },
  };
}
