/** What a drill with `put` and `get` records. The order of the events is the order of the calls: no node's clock is involved. */

export type ConsistencyLevel = 'linearizable' | 'eventual';

/** The result of a call. A failed `put` may still take effect. */
export interface StoreOutcome {
  /** What a successful `get` returned. Absent for `nil`. */
  readonly value?: number;
  readonly failure?: string;
}

export type StoreEvent =
  /** Recorded before the call is sent. A `put` has a `value`, which no other `put` of its cluster has. */
  | { readonly type: 'store-call'; readonly id: number; readonly node: string; readonly key: number; readonly value?: number }
  | ({ readonly type: 'store-reply'; readonly id: number } & StoreOutcome)
  /** The end of a wait, without writes, for the nodes to agree. `reads` has the ids of the last `get` of each key on each node. */
  | { readonly type: 'store-compared'; readonly since: number; readonly reads: readonly number[]; readonly writesFail?: boolean };
