/** The options and results of `netsplit drill --from-tests`. Types only. Secrets in the results are masked. */
import type { Severity } from '../../core/lint/rule';
import type { Place } from '../history/place';
import type { Placement, ServingNode, Store, Test } from '../history/steps';
import type { LabOptions } from '../lab';
import type { Blame } from '../oracles/steps/blame';
import type { Failed } from '../oracles/steps/symptom';
import type { Changes } from '../race/from-tests/changed/code';
import type { Edit, Fix } from '../race/proof/edit';
import type { Shard } from '../shard';
import type { Stop } from '../stop';

export interface TestDrillOptions extends LabOptions {
  /** As for `mix test`, relative to `cwd`. The tests of a file, unlike those of a directory, are always spread. */
  readonly testFiles: readonly string[];
  /** Whether to also restart the nodes between steps (`--scenario rolling`). */
  readonly rolling?: boolean | undefined;
  readonly changes?: Changes | undefined;
  readonly shard?: Shard | undefined;
  /** The time limit for the two-node trials, excluding the initial single-node run. It starts anew for each edit that is tried. */
  readonly budgetMs?: number | undefined;
  /** Called before each test that has two-node trials planned, even if they are then skipped. */
  readonly onTest?: ((test: Test, finished: number, total: number) => void) | undefined;
  /** Returns the candidate edits for a failure, best first. `texts` has the file contents after earlier proven edits, keyed by path. */
  readonly editsFor?: ((failure: StoreFailure, root: string, texts: ReadonlyMap<string, string>) => Promise<readonly Edit[]>) | undefined;
}

export interface ShownStep {
  /** Absent for the restart of both nodes. */
  readonly node?: ServingNode;
  /** The step's description, e.g. `POST /sessions reads the ETS table :codes, and answers 401`. */
  readonly text: string;
  readonly place?: Place;
  readonly role?: 'write' | 'read';
}

export interface StoreFailure {
  readonly rule: 'drill-state-on-one-node' | 'drill-state-lost-at-deploy';
  readonly severity: Severity;
  readonly message: string;
  /** The location of the write, or of the test if that is unknown. */
  readonly place: Place;
  readonly read?: Place;
  readonly store: Store;
  /** The store's inferred use: a `cache` of other data, a `limit` that repeated steps use up, or the only copy of some `state`. */
  readonly use: 'cache' | 'limit' | 'state';
  readonly oracle: 'test' | 'repeated-read';
  readonly test: Test;
  readonly steps: readonly ShownStep[];
  /** A sentence each: the failed assertion or the two answers, and the experiment that confirmed the cause. */
  readonly details: readonly string[];
  /** The result of trying edits. Set if `editsFor` was given and the trials were not stopped early. */
  readonly fix?: Fix;
}

/** A test that passes on one node and repeatedly fails on two, where no store explains that. */
export interface UnexplainedFailure {
  readonly blame: Blame;
  readonly test: Test;
  /** The error, or the failed assertion. */
  readonly error: string;
  /** One sentence with the error, its step and its node. */
  readonly message: string;
  /** Where the application raised, or else the line of the test. */
  readonly place: Place;
  /** The last steps up to the failure. */
  readonly steps: readonly ShownStep[];
  /** The formatted frames, the innermost first. */
  readonly stack: readonly string[];
}

/** An unexplained failure in which the application's code raised or exited. */
export interface CrashFailure extends UnexplainedFailure {
  readonly rule: 'drill-crash-on-two-nodes';
  readonly severity: Severity;
  readonly store?: undefined;
}

export type TwoNodeFailure = StoreFailure | CrashFailure;

/** How to make a test fail again, also on another version of the application. */
export interface Reproduction {
  readonly placement: Placement;
  readonly noise: readonly string[];
  readonly failures?: readonly Failed[];
}

/**
 * The verdict on one store. A test crosses a store if its write and read run on different nodes, or on either side of a restart.
 * - `failed`: the store caused a failure.
 * - `passed`: tests crossed it without a failure.
 * - `local`: it is intentionally node-local.
 * - `inconclusive`: tests could cross it, but their trials proved nothing or did not run.
 * - `not-crossed`: the application writes it, but no passing test has a read that can be separated from the write.
 */
export interface StoreResult extends Store {
  readonly status: 'failed' | 'passed' | 'local' | 'inconclusive' | 'not-crossed';
  /** A phrase that explains a `local` or `inconclusive` status, or a `not-crossed` store that a test does read. */
  readonly reason?: string;
  readonly written?: Place;
  /** For a store that `passed`: the reads that were separated from a write. */
  readonly crossedReads?: readonly Place[];
}

export interface TestWithReason extends Test {
  readonly reason: string;
}

export interface TestDrillReport {
  /** The root of the Mix project, to which all places are relative. */
  readonly root: string;
  /** Sorted by severity, worst first. */
  readonly failures: readonly StoreFailure[];
  readonly crashes: readonly CrashFailure[];
  /** The other failures that no store explains. Those that are not the test's own fault make the run inconclusive. */
  readonly unexplained: readonly UnexplainedFailure[];
  readonly stores: readonly StoreResult[];
  readonly tests: {
    /** The number of tests in the single-node run. It is 0 if the `changes` option selects no test. */
    readonly ran: number;
    readonly onTwoNodes: number;
    /** How many of those passed in every placement that ran. */
    readonly passed: number;
    /** Tests that already fail on one node. */
    readonly failing: readonly (TestWithReason & { readonly stack: readonly string[] })[];
    /** The number of tests that the tag `:one_node` keeps on one node. */
    readonly tagged: number;
    /** Tests that cannot run on two nodes, fail there at random, or were skipped because similar tests were inconclusive. */
    readonly inconclusive: readonly TestWithReason[];
    /** The number of tests still waiting for their trials when the run stopped. */
    readonly notRun: number;
  };
  /** Caveats for the user, one sentence each. */
  readonly notes: readonly string[];
  readonly stopped?: Stop;
}
