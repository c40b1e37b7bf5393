/** What `drill --from-tests` records: the steps of a test, the node that served each, and the stores that it touched. Types only. */
import type { Place } from './place';

/** The tests run on `a`. */
export type Server = 'a' | 'b';

/**
 * `table` is ETS, DETS, `:counters` or `:atomics`; `term` is `:persistent_term` or the application environment; `library` is what a dependency
 * such as Cachex or Hammer keeps; `broadcast` is the subscribers of a local broadcast; `cluster` is reachable from every node, as with `:global`.
 */
export type StoreKind = 'table' | 'term' | 'process' | 'registry' | 'library' | 'files' | 'broadcast' | 'cluster';

export interface Store {
  /** It identifies the store, and fits into a sentence: `the ETS table :codes`. */
  readonly name: string;
  readonly kind: StoreKind;
  readonly declared?: Place | null;
  /** Where the configuration of one environment chooses its backend. */
  readonly configured?: Place | null;
}

export interface Touch {
  /** The name of a store. `null` is the database, a mock or another service. */
  readonly store: string | null;
  /** A `miss` is a read that found nothing. */
  readonly does: 'read' | 'miss' | 'write';
  /** A hash of the entry, if it addresses one. */
  readonly key?: number | null;
  /** A hash of the outline of its result: atoms, small numbers and sizes. */
  readonly saw?: number | null;
  readonly node: Server;
  readonly place?: Place | null;
  /** A telemetry handler made it. */
  readonly measures?: boolean;
}

/** A `look` is the test's own access to a store, or a call of a function that only tests call. */
export type StepKind = 'request' | 'mount' | 'event' | 'job' | 'call' | 'look';

export interface Step {
  readonly kind: StepKind;
  /** `POST /codes`, or `Shop.Codes.issue/1`. */
  readonly text: string;
  readonly node: Server;
  /** `401`, or the start of a value. */
  readonly answer?: string | null;
  /** In the test. */
  readonly place?: Place | null;
  /** Of a call: the file of its function. */
  readonly file?: string | null;
  /** Of an event: the index of the step that opened its socket. */
  readonly socket?: number | null;
  readonly touches: readonly Touch[];
}

export interface Test extends Place {
  readonly id: string;
  readonly name: string;
}

/** Where the steps of one trial run. Numbers are indexes of steps. */
export interface Placement {
  /** The first and the last step that `b` serves. */
  readonly onB?: readonly [number, number];
  /** Both nodes restart before this step. */
  readonly restartAt?: number;
  /** The `reads` are repeated on both nodes after each of the `writes`. */
  readonly repeats?: { readonly reads: readonly number[]; readonly writes: readonly number[] };
  /** Looks that prepare a store, and so run on both nodes. */
  readonly everywhere: readonly number[];
  /** The stores that the lab shares between the nodes, or keeps over the restart. */
  readonly shared: readonly string[];
  /** The time to replicate, between a write and the next step on the other node. */
  readonly pauseMs: number;
}

/** A read that was made again after a write: on `a`, on `b`, and on `a` once more. */
export interface Repeat {
  readonly read: number;
  readonly after: number;
  readonly answers: readonly [string, string, string];
  /** Node `b` answers as it did before the write. */
  readonly isStale: boolean;
}

export interface TestRun {
  readonly test: Test;
  readonly steps: readonly Step[];
  readonly failure?: { readonly message: string; readonly line?: number | null } | null;
  readonly repeats: readonly Repeat[];
  /** Why the run proves nothing, such as the exit of the application. */
  readonly spoiled?: string | null;
}

export interface Trial extends TestRun {
  readonly placement: Placement;
}
