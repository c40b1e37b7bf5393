/** Relates the call paths of a run to transactions in the source. */
import { ancestorsOf, type FileFacts, parentOf } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { hasEffect, isTransaction, transactionAround } from '../rules/race/edits/locking/effects';
import { repoAccessOf, type TransactionContext } from '../rules/race/edits/locking/transaction';
import { mayRunInTransaction } from './callers';
import type { CallPath } from './paths';
import { callsLeadingTo, type TraceFrame } from './rows';
import { repoOf } from './scene';

export const opensTransaction = (path: CallPath): boolean => path.some(({ file, call }) => transactionAround(file, call));

/**
 * Returns the first operation inside an `Ecto.Multi` step, if all operations are in such steps or are the call that runs the transaction. A
 * lock taken in that step lasts until the commit.
 */
export function firstInMulti(file: FileFacts, operations: readonly Expr[]): Expr | undefined {
  const isMulti = (e: Expr | undefined) => e?.kind === 'call' && e.module === 'Ecto.Multi';
  const inSteps = operations.filter((e) =>
    [...ancestorsOf(file, e)].some((above) => above.kind === 'fn' && isMulti(parentOf(file, above))),
  );
  const [run, ...more] = new Set(operations.filter((e) => !inSteps.includes(e)));
  if (more.length > 0 || (run && !isTransaction(run))) return undefined;
  const [first] = inSteps.sort((x, y) => x.range.start - y.range.start);
  return first && transactionAround(file, first) ? first : undefined;
}

/**
 * Returns the frame's calls that caused a side effect outside any transaction during the run. Only the run reveals effects behind a mock.
 */
function effectsSeenIn(frame: TraceFrame): readonly Expr[] {
  const { call, pathTo } = frame.trace;
  const outside = call.steps.filter((step) => step.does === 'effect' && !opensTransaction(pathTo(step)));
  return callsLeadingTo(frame, outside);
}

/** Builds the context for the function that all `frames` belong to. Returns undefined if its Repo is unknown. */
export function transactionContextOf(frames: readonly TraceFrame[]): TransactionContext | undefined {
  const { trace, path, file, call } = frames[0] as TraceFrame;
  const { scene } = trace;
  const [repo, seen] = [repoOf(scene, file, path.at(-1)?.call ?? call), frames.flatMap(effectsSeenIn)];
  if (repo === undefined) return undefined;
  const keepsFailedWrites = frames.some((frame) => frame.trace.call.writesAndFails);
  return {
    scene,
    file,
    ...repoAccessOf(scene, file, call, repo),
    mayBeNested: mayRunInTransaction(scene, file, call),
    acts: (e) => hasEffect(scene, file, e, seen),
    keepsFailedWrites,
  };
}
