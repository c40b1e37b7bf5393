/**
 * An immutable model of `DeltaCrdt.AWLWWMap`: an add wins over a concurrent remove, and among concurrent adds the highest timestamp wins.
 * Each add has a dot (replica id and sequence number). In a merge, an add that only one side has is kept, unless the other side has seen
 * its dot and so must have removed it.
 */

interface Add {
  readonly replica: string;
  readonly number: number;
  readonly value: string;
  readonly time: number;
}

export interface AwLwwMap {
  readonly adds: ReadonlyMap<string, readonly Add[]>;
  /** Per replica the number of its last dot that is known here. */
  readonly seen: ReadonlyMap<string, number>;
}

export const emptyMap: AwLwwMap = { adds: new Map(), seen: new Map() };

/** Stores a value, replacing all adds that this replica has seen for the key. */
export function put({ adds, seen }: AwLwwMap, replica: string, key: string, value: string, time: number): AwLwwMap {
  const number = (seen.get(replica) ?? 0) + 1;
  return { adds: new Map(adds).set(key, [{ replica, number, value, time }]), seen: new Map(seen).set(replica, number) };
}

/** Removes all adds that this replica has seen for the key. */
export function remove(map: AwLwwMap, key: string): AwLwwMap {
  const adds = new Map(map.adds);
  adds.delete(key);
  return { ...map, adds };
}

/** Merges two replicas. Commutative, associative and idempotent. */
export function join(a: AwLwwMap, b: AwLwwMap): AwLwwMap {
  const adds = new Map<string, readonly Add[]>();
  for (const key of new Set([...a.adds.keys(), ...b.adds.keys()])) {
    const ofA = a.adds.get(key) ?? [];
    const ofB = b.adds.get(key) ?? [];
    const joined = [
      ...ofA.filter((add) => !isSeen(b, add) || ofB.some((other) => hasSameDot(add, other))),
      ...ofB.filter((add) => !isSeen(a, add)),
    ];
    if (joined.length > 0) adds.set(key, joined);
  }
  const seen = new Map(a.seen);
  for (const [replica, number] of b.seen) seen.set(replica, Math.max(number, seen.get(replica) ?? 0));
  return { adds, seen };
}

/** Returns the key's value with the highest timestamp. */
export function read(map: AwLwwMap, key: string): string | undefined {
  return map.adds.get(key)?.reduce((best, add) => (isAfter(add, best) ? add : best)).value;
}

export function toMap(map: AwLwwMap): Map<string, string> {
  return new Map([...map.adds.keys()].map((key) => [key, read(map, key) ?? '']));
}

function isSeen({ seen }: AwLwwMap, { replica, number }: Add): boolean {
  return (seen.get(replica) ?? 0) >= number;
}

function hasSameDot(a: Add, b: Add): boolean {
  return a.replica === b.replica && a.number === b.number;
}

/** Breaks timestamp ties by replica id, so that all replicas pick the same winner. */
function isAfter(a: Add, b: Add): boolean {
  return a.time > b.time || (a.time === b.time && a.replica < b.replica);
}
