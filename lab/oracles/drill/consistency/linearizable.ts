/**
 * Checks reads and writes for linearizability, in linear time. Each value is written once, so no search is needed (Gibbons and Korach,
 * "Testing Shared Memories", 1997): a history fails if a value is read before its write, or two values must each precede the other.
 */
import type { StoreCall } from './calls';

export interface Violation {
  readonly read: StoreCall;
  /** `stale`: the read missed an acknowledged write. `reverted`: it missed a value that was read. `unwritten`: no `put` explains it. */
  readonly kind: 'stale' | 'reverted' | 'unwritten';
  /** A call that showed the newer value, and ended before the read began. */
  readonly newer?: StoreCall | undefined;
  /** The calls that contradict each other, including the read. */
  readonly calls: readonly StoreCall[];
}

/** One value of a key. It is *settled* once a call that wrote or read it has succeeded. */
interface Version {
  readonly put: StoreCall | undefined;
  settledAt: number;
  settledBy: StoreCall | undefined;
  /** The call with this value that started last, leaving out violations. */
  latest: StoreCall | undefined;
  /** The first acknowledged `put` that started after this value had settled. */
  replacedBy: StoreCall | undefined;
}

const newVersion = (put: StoreCall | undefined, settledAt: number): Version => ({
  put,
  settledAt,
  settledBy: undefined,
  latest: undefined,
  replacedBy: undefined,
});

class Register {
  readonly #nil: Version = newVersion(undefined, -1);
  readonly #versions = new Map<number | undefined, Version>([[undefined, this.#nil]]);
  /** In the order in which they settled. The first `#replaced` have a `replacedBy`. */
  readonly #settled: Version[] = [this.#nil];
  #replaced = 0;
  /** The two settled versions with the latest calls, so that one of them differs from any read's. */
  #newest: readonly Version[] = [];

  add(put: StoreCall): void {
    this.#versions.set(put.value, newVersion(put, Infinity));
  }

  start(call: StoreCall): Violation | undefined {
    const version = this.#versionOf(call);
    if (!version) return { read: call, kind: 'unwritten', calls: [call] };
    const { settledAt, settledBy, replacedBy } = version;
    if (replacedBy) return { read: call, kind: 'stale', newer: replacedBy, calls: distinct(settledBy, replacedBy, call) };
    const rival = this.#newest.find((other) => other !== version);
    if (rival && latestStart(rival) > settledAt)
      return { read: call, kind: 'reverted', newer: rival.settledBy, calls: distinct(settledBy, rival.settledBy, rival.latest, call) };
    if (call.start > latestStart(version)) version.latest = call;
    if (settledAt < Infinity) this.#rank(version);
    return undefined;
  }

  succeed(call: StoreCall): void {
    const version = this.#versionOf(call);
    if (version?.settledAt === Infinity) {
      version.settledAt = call.end;
      version.settledBy = call;
      this.#settled.push(version);
      this.#rank(version);
    }
    if (call.kind === 'get') return;
    for (let old = this.#settled[this.#replaced]; old && old.settledAt < call.start; old = this.#settled[++this.#replaced])
      old.replacedBy = call;
  }

  #versionOf({ value, end }: StoreCall): Version | undefined {
    const version = this.#versions.get(value);
    return version?.put && version.put.start > end ? undefined : version;
  }

  #rank(version: Version): void {
    const others = this.#newest.filter((other) => other !== version);
    this.#newest = [version, ...others].sort((a, b) => latestStart(b) - latestStart(a)).slice(0, 2);
  }
}

const latestStart = ({ latest }: Version): number => latest?.start ?? -1;
const distinct = (...calls: readonly (StoreCall | undefined)[]): readonly StoreCall[] => [...new Set(calls.flatMap((call) => call ?? []))];

/** Returns the reads that contradict the calls before them. None means that the history is linearizable. */
export function violationsIn(calls: readonly StoreCall[]): readonly Violation[] {
  const registers = new Map<number, Register>();
  const length = calls.reduce((most, { start, end, isOk }) => Math.max(most, (isOk ? end : start) + 1), 0);
  const byPosition = new Array<StoreCall | undefined>(length);
  for (const call of calls) {
    if (!registers.has(call.key)) registers.set(call.key, new Register());
    if (call.kind === 'put') registers.get(call.key)?.add(call);
    // A failed read did not happen. A failed write never ends: it may take effect at any later time.
    if (call.kind === 'put' || call.isOk) byPosition[call.start] = call;
    if (call.isOk) byPosition[call.end] = call;
  }
  const violations: Violation[] = [];
  for (const [position, call] of byPosition.entries()) {
    if (!call) continue;
    const register = registers.get(call.key);
    if (position === call.end) register?.succeed(call);
    const violation = position === call.start && register?.start(call);
    if (violation) violations.push(violation);
  }
  return violations;
}
