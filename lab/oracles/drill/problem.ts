/** The input and output types of the drill oracles. */
import type { DrillHistory, Label } from '../../history/drill';
import type { Place } from '../../history/place';
import type { Baseline } from './baseline';
import type { ClusterState } from './cluster-state';

export type ProblemKind =
  | 'boot-fails'
  | 'boot-hangs'
  | 'application-exits'
  | 'stop-hangs'
  | 'no-mesh'
  | 'deadlock'
  | 'stuck'
  | 'mnesia-split'
  | 'overlap'
  | 'always-false'
  | 'never-true'
  | 'assertion-fails'
  | 'two-holders'
  | 'twin'
  | 'runs-twice'
  | 'no-holder'
  | 'no-leader'
  | 'runs-nowhere'
  | 'true-twice'
  | 'name-unknown'
  | 'views-differ'
  | 'not-linearizable'
  | 'key-differs'
  | 'key-lost'
  | 'key-stuck'
  | 'write-lost'
  | 'write-missing'
  | 'write-duplicated'
  | 'state-lost'
  | 'state-differs'
  | 'state-unreadable'
  | 'state-reset'
  | 'change-unheard'
  | 'dead-node'
  | 'no-longer-works'
  | 'calls-keep-failing'
  | 'calls-fail'
  | 'crash'
  /** Nothing can be concluded yet. If that lasts, the scenario is inconclusive. */
  | 'unknown';

export interface Problem {
  readonly kind: ProblemKind;
  /** Identifies the problem across looks. */
  readonly key: string;
  /** The thing that has the problem, as messages print it: e.g. a name, module, view, invariant, expression or application. */
  readonly subject: string;
  /** The module of the process concerned. */
  readonly module?: string | undefined;
  readonly place?: Place | undefined;
  readonly nodes: readonly Label[];
  /** How many writes are concerned. */
  readonly count?: number;
  /** For an outage: the values of the failed writes. `since` is when the first began, and `until` when the last ended. */
  readonly writes?: readonly number[];
  readonly since?: number;
  readonly until?: number;
  /** For `dead-node`, the dead nodes that the value mentions. For lost writes, the stopped or killed nodes that may have them on disk. */
  readonly dead?: readonly Label[];
  /** The old holder's node, if an overlap ended as soon as that node noticed the cut. */
  readonly unaware?: readonly Label[];
  /** Calls to show in the failure's timeline. */
  readonly steps?: readonly { readonly at: number; readonly node: Label; readonly text: string; readonly label?: string }[];
  readonly details: readonly string[];
  /** Whether the process that lost the name is still running. */
  readonly runsOn?: boolean;
  /** Whether the behaviour may be by design. A failure whose problems are all doubtful is only a warning. */
  readonly doubtful?: boolean;
}

export interface OracleContext {
  readonly history: DrillHistory;
  readonly baseline: Baseline;
  readonly state: ClusterState;
}

/** Returns the problems at the latest look, which every running node must have answered. They become failures only if they persist. */
export type LookOracle = (moment: OracleContext) => readonly Problem[];
