/** The records of `drill --from-tests`: a test's steps, the node that served each, and the stores that it accessed. Types only. */
import type { Place } from './place';

/** The node that serves a step. The test process itself runs on `a`. */
export type ServingNode = 'a' | 'b';

/**
 * `table` is ETS, DETS, `:counters` or `:atomics`; `term` is `:persistent_term` or the application environment; `library` is what a dependency
 * such as Cachex or Hammer keeps; `broadcast` is the subscribers of a local broadcast; `children` is those of a supervisor; `cluster` is
 * reachable from every node, as with `:global`.
 */
export type StoreKind = 'table' | 'term' | 'process' | 'registry' | 'library' | 'files' | 'broadcast' | 'children' | 'cluster';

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
  /** Whether the access is a lookup in a cluster-wide registry, or a call to other nodes. */
  readonly asks?: boolean;
  /** Whether a write ignores what the store held, as `:ets.insert/2` does and `:ets.update_counter/3` does not. */
  readonly blind?: boolean;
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
  /** Whether the step raised or exited. */
  readonly raised?: boolean;
  /** Whether the test ties the step to one node: it reads a local store itself, or passes its own pid, a reference or a port. */
  readonly isLocal?: boolean;
  readonly touches: readonly StoreAccess[];
}

export interface Test extends Place {
  readonly id: string;
  readonly name: string;
}

/** Where the steps of one trial run. Numbers are indexes of steps. */
export interface Placement {
  /** The inclusive ranges of steps that `b` serves. `event` and `look` steps instead run where their socket or data is. */
  readonly onB?: readonly (readonly [number, number])[];
  /** Steps that count as calls, although only tests call their function. */
  readonly asCalls?: readonly number[];
  /** Both nodes restart before this step. */
  readonly restartAt?: number;
  /** The `reads` are repeated on both nodes after each of the `writes`. */
  readonly repeats?: { readonly reads: readonly number[]; readonly writes: readonly number[] };
  /** The steps in which the test itself writes to a store (kind `look`). They are setup, so they run on both nodes. */
  readonly everywhere: readonly number[];
  /** The stores that the lab shares between the nodes, or keeps over the restart. */
  readonly shared: readonly string[];
  /** The lines, as `path:line`, that still read their own node's copy of a shared store, since the application asks each node there. */
  readonly perNode?: readonly string[];
  /** The pause that allows for replication between a write and the next step on the other node. */
  readonly pauseMs: number;
}

/** The read step `read`, repeated after step `after`. `answers` are from `a`, `b`, and `a` again, and empty if the nodes agree. */
export interface RepeatedRead {
  readonly read: number;
  readonly after: number;
  readonly answers: readonly [string, string, string];
  /** Whether node `a` raised, exited or answered with a server error. */
  readonly hasFailed?: boolean;
  /** Whether node `b` returned the same result as the previous time that this read was repeated. */
  readonly isStale: boolean;
}

export interface TestFailure {
  readonly message: string;
  /** The line in the test's file. */
  readonly line?: number | null;
  /**
   * `mailbox` is a failed `assert_receive` or the like. `ownership` is the error of a mock or a sandbox that does not know the process.
   * `local-call` is the error of a function that works only within a node, such as `Process.info/2`.
   */
  readonly kind: 'assertion' | 'mailbox' | 'ownership' | 'local-call' | 'error';
  /** The formatted frames, the innermost first. */
  readonly stack: readonly string[];
  /** The innermost frame in the application. */
  readonly place?: Place | null;
}

/** The crash of a process in the application's code. `step` is the index of the latest step. */
export interface Crash extends Pick<TestFailure, 'message' | 'stack'> {
  readonly place: Place;
  readonly node: ServingNode;
  readonly step: number;
}

export interface TestRun {
  readonly test: Test;
  readonly steps: readonly Step[];
  /** Whether the test has the tag `:one_node`. */
  readonly isOneNode?: boolean;
  readonly failure?: TestFailure | null;
  /** Recorded only in trials. */
  readonly crashes: readonly Crash[];
  readonly repeats: readonly RepeatedRead[];
  /** Why the run proves nothing, such as the exit of the application. */
  readonly spoiled?: string | null;
}

export interface Trial extends TestRun {
  readonly placement: Placement;
}
