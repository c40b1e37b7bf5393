/** What the oracles of a drill are given, and what they return. Types only. */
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
  /** The same at each look for as long as the same thing is wrong. */
  readonly key: string;
  /** The name, module, view or invariant. */
  readonly subject: string;
  /** The module of the process concerned. */
  readonly module?: string | undefined;
  readonly place?: Place | undefined;
  readonly nodes: readonly Label[];
  /** How many writes are concerned. */
  readonly count?: number;
  /** For calls that fail: their values, when the first began, and when the last ended. */
  readonly writes?: readonly number[];
  readonly since?: number;
  readonly until?: number;
  /** The nodes that a value names although they are gone. For lost writes, the nodes that are down and may have them on disk. */
  readonly dead?: readonly Label[];
  /** For an overlap that ended when the old holder noticed the cut: its node. */
  readonly unaware?: readonly Label[];
  readonly details: readonly string[];
  /** The process that held a lost name is still running. */
  readonly runsOn?: boolean;
  /** It may be by design, so it is a warning. */
  readonly doubtful?: boolean;
}

export interface Moment {
  readonly history: DrillHistory;
  readonly baseline: Baseline;
  readonly state: ClusterState;
}

/** What is wrong at the last look of a connected cluster. It is a failure only if it lasts. */
export type LookOracle = (moment: Moment) => readonly Problem[];
