/** Describes the failures that one call causes by itself: a leaked session lock, and a reload before the commit. */

import type { Frame, Run } from '../history/race';
import { harmWeights } from '../oracles/race/harm';
import type { LockLeak } from '../oracles/race/left-lock';
import { maskSource } from '../oracles/race/secrets';
import type { EarlyRead } from './early-read';
import { raceFileFields, shownStep } from './failure';
import type { AcceptedFailures } from './race-file';
import type { RaceFailure } from './reported';
import type { Stage } from './runner';
import type { Scenario } from './scenario';
import { isOperation } from './search';
import { wordingOf } from './wording';

export function describeLockLeak({ side, stack, waiter }: LockLeak, run: Run, scenario: Scenario, { names }: Stage): RaceFailure {
  const shown = runReportFields(run, stack, scenario, names);
  const harm = waiter ? 'a later call waits for it until it times out' : 'no other connection can take it';
  return {
    rule: 'race-call-fails',
    severity: 'error',
    kind: 'hangs',
    ...wordingOf(`${shown.calls[side]} leaves a session advisory lock on a pooled connection, so ${harm}`),
    remedy: 'Use `pg_advisory_xact_lock` in a transaction, or lock and unlock inside one `Repo.checkout/2`, with the unlock in `after`.',
    differences: [`pg_locks: the connection of call ${side} is back in the pool and still holds the lock`],
    rank: -harmWeights.hangs,
    ...shown,
  };
}

export function describeEarlyRead(early: EarlyRead, scenario: Scenario, { names }: Stage, accepted: AcceptedFailures): RaceFailure {
  const { run, table, read, commit, differences } = early;
  const earlier = run.steps.slice(0, run.steps.indexOf(read));
  // Assume that the reader was woken by the last message that the committing process sent before the reader became runnable.
  const woken = earlier.findIndex(({ alternatives }) => alternatives.includes(read.actor));
  const message = earlier
    .slice(0, woken < 0 ? undefined : woken)
    .filter(({ actor, store, effect }) => actor === commit.actor && store !== 'sql' && effect === 'message')
    .at(-1);
  const shown = runReportFields(run, [...(message?.stack ?? []), ...read.stack], scenario, names, accepted);
  const reader = read.process === 'Task' ? 'a Task' : read.process;
  const rival = `${reader}, which reads \`${table}\` before the commit and keeps the old value`;
  return {
    rule: 'race-not-serializable',
    severity: 'error',
    kind: 'state',
    ...wordingOf(`${shown.calls[commit.side]} races with ${rival}`, `${shown.calls[commit.side]} with ${rival}`),
    remedy: `${message ? 'Send the message' : 'Start that work'} after the outermost transaction has returned.`,
    differences,
    rank: -harmWeights.value,
    ...shown,
  };
}

function runReportFields(run: Run, stack: readonly Frame[], scenario: Scenario, names: Stage['names'], accepted?: AcceptedFailures) {
  const { path, line } = stack.find(({ own }) => own) ?? stack[0] ?? scenario.a.place ?? scenario.place ?? { path: 'mix.exs', line: 1 };
  const calls = { a: maskSource(names.a), b: maskSource(names.b) };
  const steps = run.steps.filter(isOperation).map(shownStep);
  return { place: { path, line }, nodes: run.nodes, calls, steps, ...raceFileFields(scenario, calls, run, accepted) };
}
