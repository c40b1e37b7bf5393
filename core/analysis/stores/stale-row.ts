/** Where a row that was read too early does its harm: the first use of a contested column on its way to the update. */
import { callsIn, exprsIn, type FileFacts, type FunctionClause, functionsIn, parentOf } from '../../elixir/facts';
import { type Call, descendants, type Expr, isAtom } from '../../elixir/ir';
import { lineStarts, positionAt } from '../../text/positions';
import { calleesOf, callSiteOf, stepAt } from '../calls/call-graph';
import type { Code } from '../summaries/project-code';
import { bindingOf } from '../values/bindings';
import { dependenciesOf } from '../values/data-flow';

/** `line` counts from 1. */
interface Line {
  readonly path: string;
  readonly line: number;
}

/** What a failing race saw. */
interface StaleRow {
  /** The line that reads the row, or with `isArgument` one in the function that is given it. */
  readonly read: Line;
  readonly isArgument: boolean;
  readonly columns: readonly string[];
  readonly update: Line;
}

/** What a function does with the row. */
interface Way {
  readonly use: Line | undefined;
  readonly updates: boolean;
}

const mostHops = 5;

/** Undefined if the way to the update is not found, or uses no column. Callers that only hand the row on have the same answer. */
export function firstUseOf(code: Code, { read, isArgument, columns, update }: StaleRow): Line | undefined {
  const starts = new Map<string, readonly number[]>();
  function lineOf({ path, text }: FileFacts, offset: number): Line {
    if (!starts.has(path)) starts.set(path, lineStarts(text));
    return { path, line: positionAt(starts.get(path) ?? [], offset).line };
  }
  const isAt = (file: FileFacts, call: Call, { path, line }: Line) => file.path === path && lineOf(file, call.callee.start).line === line;

  function follow(file: FileFacts, holder: FunctionClause, sources: ReadonlySet<Expr>, hops: number): Way {
    const hasRow = (e: Expr) => [...dependenciesOf(file, e)].some((each) => sources.has(bindingOf(file, each)?.at ?? each));
    let use: Line | undefined;
    // Ids are in the order of evaluation.
    for (const e of exprsIn(file, holder)) {
      if (usesColumn(file, e, columns, (subject) => sources.has(subject) || hasRow(subject))) use ??= lineOf(file, e.range.start);
      if (e.kind !== 'call') continue;
      if (isAt(file, e, update)) return { use, updates: true };
      const given = e.args.flatMap((argument, index) => (hops > 0 && hasRow(argument) ? index : []));
      const ways = (given.length > 0 ? clausesRunBy(code, file, e) : []).map(([home, callee]) =>
        follow(home, callee, new Set(given.flatMap((index) => partsOf(callee.clause.patterns[index]))), hops - 1),
      );
      const onward = ways.find(({ updates }) => updates);
      if (onward) return { use: use ?? onward.use, updates: true };
      // A helper that only checks the row may be shared by functions that each need their own cure.
      if (ways.some((way) => way.use)) use ??= lineOf(file, e.callee.start);
    }
    return { use, updates: false };
  }

  const file = code.factsAt(read.path);
  const isAround = (facts: FileFacts, { clause: { range } }: FunctionClause) =>
    lineOf(facts, range.start).line <= read.line && read.line <= lineOf(facts, range.end).line;
  const holder = file && [...file.owners.values()].find((each) => isAround(file, each));
  if (!file || !holder) return undefined;
  const sources = isArgument ? holder.clause.patterns.flatMap(partsOf) : callsIn(file, holder).filter((call) => isAt(file, call, read));
  const { use, updates } = follow(file, holder, new Set(sources), mostHops);
  return updates ? use : undefined;
}

const partsOf = (pattern: Expr | undefined): readonly Expr[] => (pattern ? [...descendants(pattern)] : []);

/** `row.stock`, or the key in a pattern that takes the row: `%{stock: stock}`. */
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
