/** The requests that a drill sends to a node's agent, and the events that it receives. */

import type { DrillHistory, ExpressionName, Invariant, Label, Look, NodeReport, Observation, ObservedValue } from '../../history/drill';
import type { Place } from '../../history/place';
import type { ResultClass } from '../../history/result';
import type { StoreOutcome } from '../../history/store';
import type { CallOutcome } from '../../history/traffic';
import type { Clause, Version } from '../../history/versions';
import { event, type NoArgument, request } from '../../nodes/protocol';
import type { DrillSpec, Expression } from '../spec';

export interface DrillProgram extends Pick<DrillSpec, 'prelude' | ExpressionName | 'invariants'> {
  readonly steps?: Expression;
  /** `PreparedProgram.compiled` of another node of the same version, which this node loads instead of compiling. */
  readonly compiled?: string | null | undefined;
  /** The drill's calls that apply to this node's version, each with its index in the full list. */
  readonly traffic?: readonly { readonly index: number; readonly expression: Expression }[];
  /** The version that the node runs. Set only on a cluster that was booted for the `deploy` scenario. */
  readonly version?: Version | undefined;
}

export interface PreparedProgram {
  /** All modules of the drill, encoded. Null if the node was given them. */
  readonly compiled: string | null;
  readonly landmarks: DrillHistory['landmarks'];
  /** For each expression, the definition of the first of the user's functions that it calls directly, if any. */
  readonly targets: Readonly<Partial<Record<ExpressionName, Place>>>;
  /** The expressions that have no entry in `targets`, but name a user's module or process, or reach one through a drill file's helper. */
  readonly own: readonly ExpressionName[];
  readonly invariants: readonly Invariant[];
  readonly calls: readonly { readonly index: number; readonly target?: Place; readonly own: boolean }[];
}

export interface AgentLook extends Look {
  readonly observed?: Exclude<Observation, ObservedValue> | (ObservedValue & { readonly elements?: readonly string[] });
}

/** The value of the `started` variable: a `start` call's result without a wrapper such as `{:ok, _}`, encoded for any node. */
export interface StartResult {
  readonly term: string;
  readonly isPid: boolean;
  readonly isMap: boolean;
}

interface AgentCall extends Pick<CallOutcome, 'call' | 'key'> {
  readonly i: number;
  readonly started: string | null;
  /** Whether the agent should send the return value back as `started`. */
  readonly keeps: boolean;
}

export interface AgentOutcome extends CallOutcome {
  /** A digest of the call's return value. Absent if the call failed, or if the value is sent as `started`. */
  readonly answer?: string;
  readonly started?: StartResult;
}

export interface WriteOutcome {
  readonly acknowledged: boolean;
  readonly answer?: string;
  readonly class?: ResultClass;
  readonly place?: Place;
}

export interface StoreAnswer extends StoreOutcome {
  /** Whether `get` returned neither a value nor a failure. `failure` then has its answer. */
  readonly invalid?: boolean;
}

/** Compiles the expressions and enables `reportEvent`. Call before the application starts. `labels` maps node names to labels. */
export const prepare = request<{ program: DrillProgram; labels: ReadonlyMap<string, Label> }, PreparedProgram>('Netsplit.Drill', 'prepare');
/**
 * Polls the node's state. Returns within about two seconds even if a registry hangs; `patient` allows two seconds more.
 * With `observe`, also evaluates the observe expression and each `eventually` invariant, which may take longer. The observed value's
 * elements are omitted if its digest is in `known`.
 */
export const look = request<{ observe: boolean; patient?: boolean; known?: readonly string[] }, AgentLook>('Netsplit.Drill', 'look');
/** Returns the line of the user's code that holds up the application's start or stop, if any does. */
export const locateHoldup = request<NoArgument, Place | null>('Netsplit.Drill.Holdup', 'location');
/** Runs the setup expression in a process that stays alive. Returns its variables, encoded for `bind` on every node. */
export const setup = request<NoArgument, string>('Netsplit.Drill', 'setup');
export const bind = request<{ variables: string }, null>('Netsplit.Drill', 'bind');
export const write = request<{ i: number; timeoutMs: number }, WriteOutcome>('Netsplit.Drill', 'write');
export const callStore = request<{ key: number; value?: number; timeoutMs: number }, StoreAnswer>('Netsplit.Drill.Store', 'call');
export const makeCalls = request<{ calls: readonly AgentCall[] }, readonly AgentOutcome[]>('Netsplit.Drill', 'calls');
export const listHandlerClauses = request<NoArgument, readonly Omit<Clause, 'version'>[]>('Netsplit.Drill.Messages', 'clauses');
/** Rewrites wall-clock reads so that they can be shifted, and returns notes on those it could not. Call before the application starts. */
export const prepareClock = request<NoArgument, readonly string[]>('Netsplit.Drill.Clock', 'prepare');
export const shiftClock = request<{ offsetMs: number }, null>('Netsplit.Drill.Clock', 'shift');

export const reportEvent = event<NodeReport>('drill_report');
