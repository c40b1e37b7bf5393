/** What `netsplit drill --from-tests` takes and returns. Types only. All texts are masked. */
import type { Severity } from '../../core/lint/rule';
import type { Place } from '../history/place';
import type { Server, Store, Test } from '../history/steps';
import type { LabOptions } from '../lab';
import type { Changes } from '../race/from-tests/changed/code';
import type { Edit, Fix } from '../race/proof/edit';
import type { Shard } from '../shard';
import type { Stop } from '../stop';

export interface TestDrillOptions extends LabOptions {
  /** As for `mix test`, relative to `cwd`. */
  readonly testFiles: readonly string[];
  /** `--scenario rolling` */
  readonly rolling?: boolean | undefined;
  readonly changes?: Changes | undefined;
  readonly shard?: Shard | undefined;
  /** For the trials, after the first run. */
  readonly budgetMs?: number | undefined;
  /** Before each test that goes on to two nodes. */
  readonly onTest?: ((test: Test, finished: number, total: number) => void) | undefined;
  /** The edits to try for a failure, the best first. `texts` has, by path, what the proven edits have made of their files. */
  readonly editsFor?: ((failure: StoreFailure, root: string, texts: ReadonlyMap<string, string>) => Promise<readonly Edit[]>) | undefined;
}

export interface ShownStep {
  /** Absent for the restart of both nodes. */
  readonly node?: Server;
  /** `POST /sessions reads the ETS table :codes, and answers 401` */
  readonly text: string;
  readonly place?: Place;
  readonly role?: 'write' | 'read';
}

export interface StoreFailure {
  readonly rule: 'drill-state-on-one-node' | 'drill-state-lost-at-deploy';
  readonly severity: Severity;
  readonly message: string;
  /** The write. */
  readonly place: Place;
  readonly read?: Place;
  readonly store: Store;
  /** What the run shows the store to be: a `cache` of something else, a `limit` that repeated steps use up, or the only copy of some `state`. */
  readonly use: 'cache' | 'limit' | 'state';
  readonly oracle: 'test' | 'repeated-read';
  readonly test: Test;
  readonly steps: readonly ShownStep[];
  /** A sentence each: the failed assertion or the two answers, and the experiment that confirmed the cause. */
  readonly details: readonly string[];
  /** Set if `editsFor` was given. `by` is an index into `failures`. */
  readonly fix?: Fix;
}

/**
 * `failed`: it has a failure. `passed`: tests crossed it, and it caused no failure. `local`: the run shows that it is local on purpose.
 * `inconclusive`: tests could cross it, but no trial was valid. `not-crossed`: a request writes it, and no test reads it in another step.
 */
export interface StoreResult extends Store {
  readonly status: 'failed' | 'passed' | 'local' | 'inconclusive' | 'not-crossed';
  /** Of `local` and `inconclusive`: a clause. */
  readonly reason?: string;
  readonly written?: Place;
}

export interface TestWithReason extends Test {
  readonly reason: string;
}

export interface TestDrillReport {
  /** The root of the Mix project, to which all places are relative. */
  readonly root: string;
  /** The worst first. */
  readonly failures: readonly StoreFailure[];
  readonly stores: readonly StoreResult[];
  readonly tests: {
    /** In the first run. With `changes` it may be 0. */
    readonly ran: number;
    readonly onTwoNodes: number;
    /** They fail in the first run, on one node. */
    readonly failing: readonly TestWithReason[];
    /** They fail on two nodes for a cause that no experiment confirmed, or cannot run there. */
    readonly inconclusive: readonly TestWithReason[];
    /** Left when the run stopped. */
    readonly notRun: number;
  };
  /** Sentences. */
  readonly notes: readonly string[];
  readonly stopped?: Stop;
}
