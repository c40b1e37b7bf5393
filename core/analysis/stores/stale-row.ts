/** Locates the cause of a race on a stale row: the first use of a conflicting column between the read and the update. */

import { callsIn, exprsIn, type FileFacts, type FunctionClause, functionsIn, parentOf } from '../../elixir/facts';
import { type Call, descendants, type Expr, isAtom } from '../../elixir/ir';
import type { ObservedFrame } from '../../lab/race-evidence';
import { lineStarts, positionAt } from '../../text/positions';
import { calleesOf, callSiteOf, stepAt } from '../calls/call-graph';
import type { Code } from '../summaries/project-code';
import { bindingOf } from '../values/bindings';
import { dependenciesOf } from '../values/data-flow';

/** The read and the update that a failing race recorded. */
interface StaleRow {
  /** The line that reads the row or, if `isArgument`, a line of the function that receives the row. */
  readonly read: ObservedFrame;
  readonly isArgument: boolean;
  readonly columns: readonly string[];
  readonly update: ObservedFrame;
}

/** A function's first use of a conflicting column, and whether the function reaches the update. */
interface RowUsage {
  readonly use: ObservedFrame | undefined;
  readonly updates: boolean;
}

const maxCallDepth = 5;

/**
 * Returns the first line that uses one of the columns, following the row into callees. Undefined if there is none, or if no path to the
 * update is found.
 */
export function firstStaleColumnUseOf(code: Code, { read, isArgument, columns, update }: StaleRow): ObservedFrame | undefined {
  const starts = new Map<string, readonly number[]>();
  function lineOf({ path, text }: FileFacts, offset: number): ObservedFrame {
    if (!starts.has(path)) starts.set(path, lineStarts(text));
    return { path, line: positionAt(starts.get(path) ?? [], offset).line };
  }
  const isAt = (file: FileFacts, call: Call, { path, line }: ObservedFrame) =>
    file.path === path && lineOf(file, call.callee.start).line === line;

  function follow(file: FileFacts, holder: FunctionClause, sources: ReadonlySet<Expr>, hops: number): RowUsage {
    const hasRow = (e: Expr) => [...dependenciesOf(file, e)].some((each) => sources.has(bindingOf(file, each)?.at ?? each));
    let use: ObservedFrame | undefined;
    // Ids are in the order of evaluation.
    for (const e of exprsIn(file, holder)) {
      if (usesColumn(file, e, columns, (subject) => sources.has(subject) || hasRow(subject))) use ??= lineOf(file, e.range.start);
      if (e.kind !== 'call') continue;
      if (isAt(file, e, update)) return { use, updates: true };
      const given = e.args.flatMap((argument, index) => (hops > 0 && hasRow(argument) ? index : []));
      const ways = (given.length > 0 ? clausesRunBy(code, file, e) : []).map(([home, callee]) =>
        follow(home, callee, new Set(given.flatMap((index) => subpatternsOf(callee.clause.patterns[index]))), hops - 1),
      );
      const onward = ways.find(({ updates }) => updates);
      if (onward) return { use: use ?? onward.use, updates: true };
      // Use the call's line, not the helper's: a helper that only checks the row may be shared by functions that each need their own fix.
      if (ways.some((way) => way.use)) use ??= lineOf(file, e.callee.start);
    }
    return { use, updates: false };
  }

  const file = code.factsAt(read.path);
  const isAround = (facts: FileFacts, { clause: { range } }: FunctionClause) =>
    lineOf(facts, range.start).line <= read.line && read.line <= lineOf(facts, range.end).line;
  const holder = file && [...file.owners.values()].find((each) => isAround(file, each));
  if (!file || !holder) return undefined;
  const sources = isArgument
    ? holder.clause.patterns.flatMap(subpatternsOf)
    : callsIn(file, holder).filter((call) => isAt(file, call, read));
  const { use, updates } = follow(file, holder, new Set(sources), maxCallDepth);
  return updates ? use : undefined;
}

const subpatternsOf = (pattern: Expr | undefined): readonly Expr[] => (pattern ? [...descendants(pattern)] : []);

/** Matches `row.stock`, and `%{stock: stock}` as a pattern for the row. */
function usesColumn(file: FileFacts, e: Expr, columns: readonly string[], isRow: (subject: Expr) => boolean): boolean {
  if (e.kind === 'field') return columns.includes(e.name) && isRow(e.subject);
  if (e.kind !== 'map' || !e.pairs.some(({ key }) => columns.some((column) => isAtom(key, column)))) return false;
  for (let [below, above]: [Expr, Expr | undefined] = [e, parentOf(file, e)]; above; [below, above] = [above, parentOf(file, above)]) {
    if ((above.kind === 'match' || above.kind === 'arrow') && above.pattern === below && isRow(above.value)) return true;
    if (above.kind !== 'clause' || !above.patterns.includes(below)) continue;
    const branching = parentOf(file, above);
    return branching?.kind === 'case' ? isRow(branching.subject) : isRow(below);
  }
  return false;
}

function clausesRunBy(code: Code, file: FileFacts, call: Call): readonly (readonly [FileFacts, FunctionClause])[] {
  const site = callSiteOf(file, call);
  return (site ? calleesOf(code, stepAt(site)) : []).flatMap(({ path, module, name, arity }) => {
    const home = code.factsAt(path);
    const def = home && functionsIn(home).find((each) => each.module.name === module && each.name === name && each.arity === arity);
    return home && def ? def.clauses.map((clause) => [home, clause] as const) : [];
  });
}
