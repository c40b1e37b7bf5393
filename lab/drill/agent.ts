/** What a drill asks of the agent in a node. */

import type { DrillHistory, Invariant, Label, Look, Observation, ObservedValue, Report } from '../history/drill';
import type { Place } from '../history/place';
import type { CallOutcome } from '../history/traffic';
import type { Clause, Version } from '../history/versions';
import { event, type NoArgument, request } from '../nodes/protocol';
import type { DrillSpec, Expression } from './spec';

export interface Program extends Pick<DrillSpec, 'prelude' | 'setup' | 'observe' | 'write' | 'invariants'> {
  readonly steps?: Expression;
  /** The calls that this version makes. */
  readonly traffic?: readonly { readonly index: number; readonly expression: Expression }[];
  /** Only in a deploy. */
  readonly version?: Version | undefined;
}

export interface Prepared {
  readonly landmarks: DrillHistory['landmarks'];
  /** The user's function that each expression calls. */
  readonly targets: Readonly<Partial<Record<'setup' | 'observe' | 'write', Place>>>;
  /** The expressions that have no target, but reach the user's code in another way. */
  readonly own: readonly ('setup' | 'observe' | 'write')[];
  readonly invariants: readonly Invariant[];
  readonly calls: readonly { readonly index: number; readonly target?: Place; readonly own: boolean }[];
}

export interface AgentLook extends Look {
  readonly observed?: Exclude<Observation, ObservedValue> | (ObservedValue & { readonly elements?: readonly string[] });
}

/** What a start returned, encoded for any node. */
export interface Started {
  readonly term: string;
  readonly isPid: boolean;
  readonly isMap: boolean;
}

interface AgentCall extends Pick<CallOutcome, 'call' | 'key'> {
  readonly i: number;
  readonly started: string | null;
  /** Whether its outcome is to have `started`. */
  readonly keeps: boolean;
}

export interface AgentOutcome extends CallOutcome {
  /** A digest of what it returned. */
  readonly answer?: string;
  readonly started?: Started;
}

export interface WriteOutcome {
  readonly acknowledged: boolean;
  readonly answer?: string;
  readonly place?: Place;
}

/** Before the application starts: compiles the expressions and starts to send `reported`. `labels` maps node names to labels. */
export const prepare = request<{ program: Program; labels: ReadonlyMap<string, Label> }, Prepared>('Netsplit.Drill', 'prepare');
/**
 * Returns within about two seconds even if a registry hangs. `observe` also evaluates that expression and each `eventually`, which may take
 * longer. An observed value has its elements unless its digest is `known`. `patient` waits two seconds more.
 */
export const look = request<{ observe: boolean; patient?: boolean; known?: readonly string[] }, AgentLook>('Netsplit.Drill', 'look');
/** Runs in a process that lives on. Returns its variables, encoded for `bind` on every node. */
export const setup = request<NoArgument, string>('Netsplit.Drill', 'setup');
export const bind = request<{ variables: string }, null>('Netsplit.Drill', 'bind');
export const write = request<{ i: number; timeoutMs: number }, WriteOutcome>('Netsplit.Drill', 'write');
export const makeCalls = request<{ calls: readonly AgentCall[] }, readonly AgentOutcome[]>('Netsplit.Drill', 'calls');
export const clauses = request<NoArgument, readonly Omit<Clause, 'version'>[]>('Netsplit.Drill.Messages', 'clauses');
/** Before the application starts: rewrites the reads of the wall clock. Returns notes on what it could not rewrite. */
export const prepareClock = request<NoArgument, readonly string[]>('Netsplit.Drill.Clock', 'prepare');
export const shiftClock = request<{ offsetMs: number }, null>('Netsplit.Drill.Clock', 'shift');

export const reported = event<Report>('drill_report');
