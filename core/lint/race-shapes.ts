/** The rules of `check` whose findings two calls can show, and what a race needs for that. */

export interface RaceShape {
  /** Rows are always compared; other state needs `observe`. State of one node is raced on one, since two nodes would differ even after the fix. */
  readonly state: 'rows' | 'node' | 'store';
  /** The other call reads the state. Without it, the function races with itself. */
  readonly hasReader?: true;
  /** It shows as a difference between one node and two, without an overlap. */
  readonly differsByNode?: true;
}

export const shapes: Readonly<Record<string, RaceShape>> = {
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
