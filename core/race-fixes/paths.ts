/** Maps the stack trace of a step to the calls in the source, and restores the frames that tail calls have removed. */
import { lastPart } from '../analysis/sources/project-sources';
import { isRepoCall } from '../analysis/stores/store-calls';
import type { Step } from '../analysis/summaries/summary';
import { resultsOf } from '../analysis/values/data-flow';
import { exprsIn, type FileFacts, type FunctionClause, type FunctionDef, firstFound, functionClauseOf, onceFor } from '../elixir/facts';
import { type Call, type Capture, calledModuleOf, descendants, type Expr } from '../elixir/ir';
import type { ObservedCall, ObservedFrame, ObservedStep } from '../lab/race-evidence';
import { libraryModuleOf } from '../libraries/functions';
import { reposOf } from '../rules/race/analysis/repos';
import { type Definition, definitionCalled, definitionNamed, fileAt } from '../rules/race/edits/locking/scope';
import { lineAt, lineStarts } from '../text/positions';
import type { RaceProject } from './scene';

/** One function on the call path to a step, and the call in it that leads to the next. */
export interface CallPathLink {
  readonly file: FileFacts;
  readonly clause: FunctionClause;
  readonly call: Call | Capture;
}

/** A chain of calls, outermost first. */
export type CallPath = readonly CallPathLink[];

/** The calls that a stack frame may stand for. */
interface FrameCalls {
  readonly file: FileFacts;
  readonly clause: FunctionClause;
  readonly calls: readonly Call[];
}

const maxTailCalls = 5;

export function entryFunctionOf(scene: RaceProject, { name }: ObservedCall): Definition | undefined {
  const [, module, fun = '', arity] = /^([\w.]+)\.([\w?!]+)\/(\d+)$/.exec(name) ?? [];
  return definitionNamed(scene, module, fun, Number(arity));
}

/** Returns the call path to a step. It is empty for a step that loads an argument. */
export function callPathToStep(scene: RaceProject, call: ObservedCall, step: ObservedStep): CallPath {
  if (step.argument) return [];
  const frames = [...step.stack]
    .reverse()
    .flatMap((frame) => callsAt(scene, frame))
    .filter(({ clause: { def } }) => !forwardsToRepo(scene, def.module.name, def.name));
  const entry = entryFunctionOf(scene, call);
  const [first] = frames;
  const toFirstFrame = entry && first && tailCallPathBetween(scene, entry, first.clause.def, maxTailCalls);
  const path = [...(toFirstFrame ?? [])];
  for (const [at, frame] of frames.entries()) {
    const { file, clause, calls } = frame;
    const next = frames[at + 1]?.clause.def;
    const onward = next && pathToNextFrame(scene, frame, next, repeatIndexOf(step, call));
    const own = calls.find(isRepoCall) ?? calls.find((e) => !definitionCalled(scene, e)) ?? (calls[0] as Call);
    // A closure's stack frame maps to the clause that defines it, which may already be on the path. If so, cut the path back to there.
    const earlier = path.findIndex((link) => link.clause === clause);
    if (earlier >= 0) path.length = earlier;
    path.push(...(onward ?? [{ file, clause, call: own }]));
  }
  // The lab keeps the frame of a tail call to a Repo, but not of one to a module that forwards to it.
  const runsStep = (e: Expr) =>
    e.kind === 'call' && repoFunctionsByStep[step.does]?.test(e.name) === true && forwardsToRepo(scene, calledModuleOf(e), e.name);
  const last = frames.at(-1);
  if (!last) return (entry && tailCallPathBetween(scene, entry, runsStep, maxTailCalls)) ?? path;
  const rest = shortestCallPath(scene, last.file, last.calls.flatMap(tailExprsOf), runsStep, maxTailCalls);
  return rest ? [...path.slice(0, -1), ...rest] : path;
}

/** Returns the calls from a frame to the next frame's function. If several `Ecto.Multi` steps lead there, `repeatIndex` selects one. */
function pathToNextFrame(
  scene: RaceProject,
  { file, clause, calls }: FrameCalls,
  next: FunctionDef,
  repeatIndex: number,
): CallPath | undefined {
  const throughMulti = calls.some(isRepoCall) ? multiStepPaths(scene, file, clause, next) : [];
  if (throughMulti.length > 0) return throughMulti[repeatIndex % throughMulti.length];
  const nested = calls.flatMap((call) => [...descendants(call)]);
  return shortestCallPath(scene, file, [...calls, ...nested], next, maxTailCalls);
}

const repoFunctionsByStep: Partial<Record<ObservedStep['does'], RegExp>> = {
  read: /^(?:get|one|all|reload|preload|exists|aggregate)/,
  lock: /^(?:get|one|all)/,
  insert: /^insert/,
  update: /update/,
  delete: /^delete/,
};

/** Whether a facade passes the function's arguments on to the Repo. A generated function is assumed to. */
function forwardsToRepo({ project: { code, sources } }: RaceProject, module: string | undefined, name: string): boolean {
  if (module === undefined || reposOf(code).some((repo) => repo.name === module)) return false;
  if (libraryModuleOf(module) !== 'Ecto.Repo')
    return sources.macros.repos.functionsOf(module).some((each) => each === name || name === 'unquote');
  const forwards = ({ calls, args }: Step) => lastPart(calls) === name && args.every(({ parameter }) => parameter !== undefined);
  return name.startsWith('unquote') || code.functionsNamed(`${module}.${name}`).every(({ steps }) => steps.some(forwards));
}

/** Where a path ends: at a call of a function, or at a call that passes a test. */
type PathEnd = FunctionDef | ((call: Expr) => boolean);

/**
 * Returns a call path for each `Ecto.Multi` step that tail-calls `to`. All steps have the transaction's stack trace, so only their order
 * distinguishes them.
 */
const multiStepPaths = (scene: RaceProject, file: FileFacts, clause: FunctionClause, to: FunctionDef): readonly CallPath[] =>
  exprsIn(file, clause)
    .filter((e) => e.kind === 'call' && e.module === 'Ecto.Multi')
    .sort((x, y) => x.range.end - y.range.end)
    .map((step) => shortestCallPath(scene, file, tailExprsOf(step), to, maxTailCalls))
    .filter((way) => way !== undefined);

/** Counts the earlier steps with the same stack trace and tables. */
function repeatIndexOf(step: ObservedStep, { steps }: ObservedCall): number {
  const lookOf = ({ stack, tables }: ObservedStep) => JSON.stringify([stack, tables]);
  return steps.slice(0, steps.indexOf(step)).filter((other) => lookOf(other) === lookOf(step)).length;
}

const cachedLineStarts = onceFor(({ text }: FileFacts) => lineStarts(text));

/** Returns the calls whose name is on the line of a stack frame, or else the innermost call that spans that line. */
function callsAt(scene: RaceProject, { path, line }: ObservedFrame): readonly FrameCalls[] {
  const file = fileAt(scene, path);
  if (!file) return [];
  const away = (offset: number) => lineAt(cachedLineStarts(file), offset) + 1 - scene.lineNow(path, line);
  const all = file.exprs.filter((e): e is Call => e.kind === 'call' && away(e.range.start) <= 0 && away(e.range.end) >= 0);
  const named = all.filter(({ callee }) => away(callee.end) === 0);
  const calls = named.length > 0 ? named : all.slice(0, 1);
  const clause = calls[0] && functionClauseOf(file, calls[0]);
  return clause ? [{ file, clause, calls }] : [];
}

/** Returns the shortest path of tail calls from one of the expressions to `to`. */
function shortestCallPath(scene: RaceProject, file: FileFacts, from: readonly Expr[], to: PathEnd, most: number): CallPath | undefined {
  const ways = from.flatMap((call) => {
    const callee = call.kind === 'call' || call.kind === 'capture' ? definitionCalled(scene, call) : undefined;
    const clause = functionClauseOf(file, call);
    const isEnd = typeof to === 'function' && to(call);
    const rest = isEnd ? [] : callee && tailCallPathBetween(scene, callee, to, most - 1);
    if (!clause || !rest) return [];
    const way: CallPath = [{ file, clause, call: call as Call | Capture }, ...rest];
    return [way];
  });
  return ways.sort((x, y) => x.length - y.length)[0];
}

function tailCallPathBetween(scene: RaceProject, { file, def }: Definition, to: PathEnd, most: number): CallPath | undefined {
  if (def === to) return [];
  if (most <= 0) return undefined;
  return firstFound(def.clauses, ({ clause }) => shortestCallPath(scene, file, tailExprsOf(clause.body), to, most));
}

/** Returns the expressions in tail position, including those of callbacks passed to a tail call. */
function tailExprsOf(e: Expr): readonly Expr[] {
  return resultsOf(e).flatMap((end) => {
    if (end.kind === 'binary') return tailExprsOf(end.right);
    const given = end.kind === 'call' ? end.args : [];
    return [end, ...given.flatMap(tailExprsOfCallback)];
  });
}

function tailExprsOfCallback(arg: Expr): readonly Expr[] {
  if (arg.kind === 'fn') return arg.clauses.flatMap(({ body }) => tailExprsOf(body));
  return arg.kind === 'capture' ? [arg] : [];
}

/** Returns the index of the last function invocation that both paths share, or -1 if there is none. */
export function lastSharedIndex(x: CallPath, y: CallPath): number {
  for (const [at, link] of x.entries()) {
    if (link.clause !== y[at]?.clause) return at - 1;
    if (link.call !== y[at]?.call) return at;
  }
  return x.length - 1;
}
