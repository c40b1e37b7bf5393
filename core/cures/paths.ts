/** From the stack of a step to the calls in the source that lead to it, with those that a tail call has taken off the stack. */
import { resultsOf } from '../analysis/values/data-flow';
import { exprsIn, type FileFacts, type FunctionClause, type FunctionDef, firstFound, functionClauseOf, onceFor } from '../elixir/facts';
import { type Call, type Capture, descendants, type Expr } from '../elixir/ir';
import { isRepo } from '../rules/race/analysis/commits';
import { lineAt, lineStarts } from '../text/positions';
import type { SeenCall, SeenFrame, SeenStep } from '../text/race-evidence';
import { type Definition, definitionCalled, definitionNamed, fileAt, type Scene } from './scene';

/** A function on the way to a step, and the call with which it goes on. */
export interface Link {
  readonly file: FileFacts;
  readonly clause: FunctionClause;
  readonly call: Call | Capture;
}

/** Outermost first. */
export type Path = readonly Link[];

const mostTailCalls = 5;

export function entryOf(scene: Scene, { name }: SeenCall): Definition | undefined {
  const [, module, fun = '', arity] = /^([\w.]+)\.([\w?!]+)\/(\d+)$/.exec(name) ?? [];
  return definitionNamed(scene, module, fun, Number(arity));
}

/** Empty for a step that loads an argument. */
export function pathOf(scene: Scene, call: SeenCall, step: SeenStep): Path {
  const frames = step.argument ? [] : [...step.stack].reverse().flatMap((frame) => callsAt(scene, frame));
  const entry = entryOf(scene, call);
  const [first] = frames;
  const path = [...((entry && first && tailCalls(scene, entry, first.clause.def, mostTailCalls)) ?? [])];
  for (const [at, { file, clause, calls }] of frames.entries()) {
    const next = frames[at + 1]?.clause.def;
    const inSteps = next && calls.some(isRepo) ? routesOfSteps(scene, file, clause, next) : [];
    const onward =
      inSteps[repeatOf(step, call) % inSteps.length] ??
      (next && route(scene, file, [...calls, ...calls.flatMap((e) => [...descendants(e)])], next, mostTailCalls));
    const own = calls.find(isRepo) ?? calls.find((e) => !definitionCalled(scene, e)) ?? (calls[0] as Call);
    // A closure is on the stack as the function that it is written in.
    const earlier = path.findIndex((link) => link.clause === clause);
    if (earlier >= 0) path.length = earlier;
    path.push(...(onward ?? [{ file, clause, call: own }]));
  }
  return path;
}

/** The steps of an `Ecto.Multi` that end in a function. All have the stack of the transaction, so only their order tells them apart. */
const routesOfSteps = (scene: Scene, file: FileFacts, clause: FunctionClause, to: FunctionDef): readonly Path[] =>
  exprsIn(file, clause)
    .filter((e) => e.kind === 'call' && e.module === 'Ecto.Multi')
    .sort((x, y) => x.range.end - y.range.end)
    .map((step) => route(scene, file, endsOf(step), to, mostTailCalls))
    .filter((way) => way !== undefined);

/** How many steps before this one look the same. */
function repeatOf(step: SeenStep, { steps }: SeenCall): number {
  const lookOf = ({ stack, tables }: SeenStep) => JSON.stringify([stack, tables]);
  return steps.slice(0, steps.indexOf(step)).filter((other) => lookOf(other) === lookOf(step)).length;
}

const startsOf = onceFor(({ text }: FileFacts) => lineStarts(text));

/** The calls whose name stands on the line of a frame, or else the innermost that spans it. */
function callsAt(scene: Scene, { path, line }: SeenFrame): readonly { file: FileFacts; clause: FunctionClause; calls: readonly Call[] }[] {
  const file = fileAt(scene, path);
  if (!file) return [];
  const away = (offset: number) => lineAt(startsOf(file), offset) + 1 - scene.lineNow(path, line);
  const all = file.exprs.filter((e): e is Call => e.kind === 'call' && away(e.range.start) <= 0 && away(e.range.end) >= 0);
  const named = all.filter(({ callee }) => away(callee.end) === 0);
  const calls = named.length > 0 ? named : all.slice(0, 1);
  const clause = calls[0] && functionClauseOf(file, calls[0]);
  return clause ? [{ file, clause, calls }] : [];
}

/** The shortest way from one of the expressions to a function. */
function route(scene: Scene, file: FileFacts, from: readonly Expr[], to: FunctionDef, most: number): Path | undefined {
  const ways = from.flatMap((call) => {
    const callee = call.kind === 'call' || call.kind === 'capture' ? definitionCalled(scene, call) : undefined;
    const [clause, rest] = [functionClauseOf(file, call), callee && tailCalls(scene, callee, to, most - 1)];
    return clause && rest ? [[{ file, clause, call: call as Call | Capture }, ...rest]] : [];
  });
  return ways.sort((x, y) => x.length - y.length)[0];
}

function tailCalls(scene: Scene, { file, def }: Definition, to: FunctionDef, most: number): Path | undefined {
  if (def === to) return [];
  return most <= 0 ? undefined : firstFound(def.clauses, ({ clause }) => route(scene, file, endsOf(clause.body), to, most));
}

/** What an expression ends with, also in a function that it hands to a call. */
function endsOf(e: Expr): readonly Expr[] {
  return resultsOf(e).flatMap((end) => {
    if (end.kind === 'binary') return endsOf(end.right);
    const given = end.kind === 'call' ? end.args : [];
    return [
      end,
      ...given.flatMap((arg) => (arg.kind === 'fn' ? arg.clauses.flatMap(({ body }) => endsOf(body)) : arg.kind === 'capture' ? arg : [])),
    ];
  });
}

/** The index of the last function that both paths are in during one run of it; -1 if there is none. */
export function partingOf(x: Path, y: Path): number {
  let at = -1;
  while (x[at + 1] && x[at + 1]?.clause === y[at + 1]?.clause && x[at]?.call === y[at]?.call) at++;
  return at;
}
