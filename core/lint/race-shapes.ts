/** The lint rules whose findings a race of two calls can reproduce, and how to set up that race. */

export interface RaceShape {
  /**
   * Where the contended state is: database `rows`, the memory of one `node`, or another `store`. The lab compares rows by default; other
   * state needs an `observe` expression. `node` state is raced on a single node, since two nodes would differ even after the fix.
   */
  readonly state: 'rows' | 'node' | 'store';
  /** Whether the second call is a reader of the state. Otherwise the function races with itself. */
  readonly hasReader?: true;
  /** Whether the bug shows as a different outcome on two nodes than on one, even if the calls do not overlap. */
  readonly differsByNode?: true;
}

export const raceShapesByRule: Readonly<Record<string, RaceShape>> = {
  'cache-cleared-on-one-node': { state: 'store', hasReader: true, differsByNode: true },
  'crdt-read-modify-write': { state: 'store' },
  'ets-check-then-insert': { state: 'node' },
  'ets-emptied-then-filled': { state: 'node', hasReader: true },
  'ets-read-modify-write': { state: 'node' },
  'kv-get-then-put': { state: 'store' },
  'mnesia-dirty-read-modify-write': { state: 'store' },
  'registry-check-then-act': { state: 'store' },
  'repo-check-then-insert': { state: 'rows' },
  'repo-check-then-update': { state: 'rows' },
  'repo-read-modify-write': { state: 'rows' },
  'told-before-commit': { state: 'store', hasReader: true },
};
