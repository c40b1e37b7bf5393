/** The records of `drill --from-tests`: a test's steps, the node that served each, and the stores that it accessed. Types only. */
import type { Place } from './place';

/** The node that serves a step. The test process itself runs on `a`. */
export type ServingNode = 'a' | 'b';

/**
 * `table` is ETS, DETS, `:counters` or `:atomics`; `term` is `:persistent_term` or the application environment; `library` is what a dependency
 * such as Cachex or Hammer keeps; `broadcast` is the subscribers of a local broadcast; `cluster` is reachable from every node, as with `:global`.
 */
export type StoreKind = 'table' | 'term' | 'process' | 'registry' | 'library' | 'files' | 'broadcast' | 'cluster';

export interface Store {
  /** A unique name that can be used in a sentence: `the ETS table :codes`. */
  readonly name: string;
  readonly kind: StoreKind;
  readonly declared?: Place | null;
  /** Where an environment's configuration selects the store's backend. */
  readonly configured?: Place | null;
}

export interface StoreAccess {
  /** The name of a store. `null` is the database, a mock or another service. */
  readonly store: string | null;
  /** A `miss` is a read that found nothing. */
  readonly does: 'read' | 'miss' | 'write';
  /** A hash of the accessed entry's key, if the access addresses a single entry. */
  readonly key?: number | null;
  /** A hash of the result's shape: its atoms, small numbers and sizes. Like `key`, it is null after a step's first 100 accesses. */
  readonly saw?: number | null;
  readonly node: ServingNode;
  readonly place?: Place | null;
  /** Whether the access came from a telemetry handler. */
  readonly measures?: boolean;
}

/** Here `look` is not a poll: it is the test's direct access to a store, or a call of a function that only tests call. */
export type StepKind = 'request' | 'mount' | 'event' | 'job' | 'call' | 'look';

export interface Step {
  readonly kind: StepKind;
  /** `POST /codes`, or `Shop.Codes.issue/1`. */
  readonly text: string;
  readonly node: ServingNode;
  /** The step's result: a status such as `401`, or the start of a value. */
  readonly answer?: string | null;
  /** The step's location in the test. */
  readonly place?: Place | null;
  /** For a `call` step, the file that defines the function. */
  readonly file?: string | null;
  /** For an `event` step, the index of the step that opened its socket. */
  readonly socket?: number | null;
  readonly touches: readonly StoreAccess[];
}

export interface Test extends Place {
  readonly id: string;
  readonly name: string;
}

/** Where the steps of one trial run. Numbers are indexes of steps. */
export interface Placement {
  /** The inclusive range of steps that `b` serves. `event` and `look` steps instead run where their socket or data is. */
  readonly onB?: readonly [number, number];
  /** Both nodes restart before this step. */
  readonly restartAt?: number;
  /** The `reads` are repeated on both nodes after each of the `writes`. */
  readonly repeats?: { readonly reads: readonly number[]; readonly writes: readonly number[] };
  /** The steps in which the test itself writes to a store (kind `look`). They are setup, so they run on both nodes. */
  readonly everywhere: readonly number[];
  /** The stores that the lab shares between the nodes, or keeps over the restart. */
  readonly shared: readonly string[];
  /** The pause that allows for replication between a write and the next step on the other node. */
  readonly pauseMs: number;
}

/**
 * The read step `read`, repeated after step `after`, with different results on the two nodes. `answers` are from `a`, `b`, and `a` again.
 */
export interface RepeatedRead {
  readonly read: number;
  readonly after: number;
  readonly answers: readonly [string, string, string];
  /** Whether node `b` returned the same result as the previous time that this read was repeated. */
  readonly isStale: boolean;
}

export interface TestRun {
  readonly test: Test;
  readonly steps: readonly Step[];
  readonly failure?: { readonly message: string; readonly line?: number | null } | null;
  readonly repeats: readonly RepeatedRead[];
  /** Why the run proves nothing, such as the exit of the application. */
  readonly spoiled?: string | null;
}

export interface Trial extends TestRun {
  readonly placement: Placement;
}
