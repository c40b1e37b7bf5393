/** Finds transactions, and the side effects that a rollback cannot undo: mail, requests, broadcasts and cache invalidations. */
import { libraryEntryOf } from '../analysis/calls/call-graph';
import { bodiesOf } from '../analysis/values/data-flow';
import { ancestorsOf, type FileFacts, type FunctionDef, onceFor, parentOf } from '../elixir/facts';
import { type Call, calledName, descendants, type Expr } from '../elixir/ir';
import { transactionOf } from '../rules/race/analysis/commits';
import { hasExternalEffect, isTransaction } from '../rules/race/edits/row-lock';
import { contains } from '../text/positions';
import type { CallPath } from './paths';
import { callsLeadingTo, type TraceFrame } from './rows';
import { type Definition, definitionCalled, type RaceProject } from './scene';

/** The innermost call that runs `e` in a transaction. */
export function transactionAround(file: FileFacts, e: Expr): { readonly call: Call; readonly body: Expr } | undefined {
  for (const call of ancestorsOf(file, e)) {
    if (call.kind !== 'call') continue;
    const [fun] = call.args;
    const body =
      call.local && isTransactionHelper(call.name) && fun?.kind === 'fn' ? fun.clauses[0]?.body : transactionOf(file, call)[0]?.body;
    if (body && contains(body.range, e.range)) return { call, body };
  }
  return undefined;
}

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

/** The private functions that an edit adds where `Repo.transact/1` does not fit. */
export const transactionHelperNames = { opening: 'atomically', joining: 'within_transaction' } as const;

export const isTransactionHelper = (name: string): boolean => Object.values<string>(transactionHelperNames).includes(name);

const maxCallDepth = 4;

/**
 * Whether `e` or a function that it calls has a side effect that is not already in a transaction. `seen` are the calls that were observed
 * to have one during the race.
 */
export function hasEffect(scene: RaceProject, file: FileFacts, e: Expr, seen: readonly Expr[], hops = maxCallDepth): boolean {
  return [...descendants(e)].some((call) => {
    if ((call.kind !== 'call' && call.kind !== 'capture') || transactionAround(file, call)) return false;
    if (seen.includes(call) || hasExternalEffect(libraryEntryOf(scene.project.code, { calls: calledName(call) }))) return true;
    const callee = hops > 0 ? definitionCalled(scene, call) : undefined;
    return callee !== undefined && functionHasEffect(scene, callee, hops - 1);
  });
}

const hasEffectCache = onceFor((_: FunctionDef) => new Map<number, boolean>());

function functionHasEffect(scene: RaceProject, { file, def }: Definition, hops: number): boolean {
  const answer = hasEffectCache(def).get(hops) ?? bodiesOf(def).some((body) => hasEffect(scene, file, body, [], hops));
  hasEffectCache(def).set(hops, answer);
  return answer;
}

/**
 * Returns the frame's calls that caused a side effect outside any transaction during the run. Only the run reveals effects behind a mock.
 */
export function effectsSeenIn(frame: TraceFrame): readonly Expr[] {
  const { call, pathTo } = frame.trace;
  const outside = call.steps.filter((step) => step.does === 'effect' && !opensTransaction(pathTo(step)));
  return callsLeadingTo(frame, outside);
}
