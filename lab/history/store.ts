/** What a drill with `put` and `get` records. The order of the events is the order of the calls: no node's clock is involved. */

export type ConsistencyLevel = 'linearizable' | 'eventual';

/** The result of a call. A failed `put` may still take effect. */
export interface StoreOutcome {
  /** What a successful `get` returned. Absent for `nil`. */
  readonly value?: number;
  /** What an acknowledged `put` returned. */
  readonly answer?: string;
  readonly failure?: string;
  /** Whether a `get` failed with `:not_found`, which can mean the key or the server. */
  readonly isMissing?: boolean;
}

export type StoreEvent =
  /**
   * Recorded before the call is sent. A `put` has a `value`, which no other `put` of its cluster has. A late one is made alone,
   * after the nodes have agreed.
   */
  | {
      readonly type: 'store-call';
      readonly id: number;
      readonly node: string;
      readonly key: number;
      readonly value?: number;
      readonly isLate?: boolean;
    }
  | ({ readonly type: 'store-reply'; readonly id: number } & StoreOutcome)
  /** The end of a wait, without writes, for the nodes to agree. `reads` has the ids of the last `get` of each key on each node. */
  | { readonly type: 'store-compared'; readonly since: number; readonly reads: readonly number[]; readonly writesFail?: boolean };
