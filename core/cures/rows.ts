/** Which variables hold the rows that a run saw, and which code has their keys. */
import { type Binding, bindingAt, bindingOf, usesOf } from '../analysis/values/bindings';
import { definitionOf } from '../analysis/values/data-flow';
import { variablesNaming } from '../analysis/values/pattern-matching';
import { exprsIn, type FileFacts, parentOf, stepsUpFrom } from '../elixir/facts';
import { type Alias, bothOrders, descendants, type Expr, isAtom, type Variable } from '../elixir/ir';
import { isRepo } from '../rules/race/analysis/commits';
import { contains } from '../text/positions';
import type { Evidence, SeenCall, SeenStep } from '../text/race-evidence';
import { isByKey, isRead, type KeyCondition, keyConditionsOf } from './conflicts';
import { entryOf, type Link, type Path, pathOf } from './paths';
import { isSqlite, type Scene, schemaNamed } from './scene';

/** One call of a failing run, with the way to each of its steps. */
export interface Trace {
  readonly scene: Scene;
  readonly evidence: Evidence;
  readonly call: SeenCall;
  pathTo(step: SeenStep): Path;
}

export function traceOf(scene: Scene, evidence: Evidence, call: SeenCall): Trace {
  const paths = new Map<SeenStep, Path>();
  const pathTo = (step: SeenStep) => paths.get(step) ?? (paths.set(step, pathOf(scene, call, step)).get(step) as Path);
  return { scene, evidence, call, pathTo };
}

/** The calls of a link's function that lead to these steps. */
export const callsLeadingTo = ({ pathTo }: Trace, { clause }: Link, steps: readonly SeenStep[]): readonly Expr[] =>
  steps.flatMap((step) => pathTo(step).find((link) => link.clause === clause)?.call ?? []);

/** A stack has only lines, so a preload seems to come from the query before it. That query's lock and key are not its own. */
export function isPreload({ call, pathTo }: Trace, read: SeenStep): boolean {
  const query = pathTo(read).at(-1)?.call;
  if (query?.kind === 'call' && isRepo(query) && query.name === 'preload') return true;
  return call.steps.find((step) => pathTo(step).at(-1)?.call === query)?.tables[0] !== read.tables[0];
}

/** The private function with which an edit reloads a row. */
export const reloadFunctionOf = (scene: Scene): string => (isSqlite(scene) ? 'reload_row!' : 'lock_row!');

export function structOf(pattern: Expr | undefined): Alias | undefined {
  if (pattern?.kind === 'match') return structOf(pattern.pattern) ?? structOf(pattern.value);
  return pattern?.kind === 'map' && pattern.struct?.kind === 'alias' ? pattern.struct : undefined;
}

/** The table of the row that a function on the path gets as a parameter. */
export function tableOfParameter(trace: Trace, path: Path, at: number, index: number): string | undefined {
  const { scene, call } = trace;
  const { file, clause } = path[at] as Link;
  const pattern = clause.clause.patterns[index];
  const struct = structOf(pattern);
  if (struct) return schemaNamed(scene, struct.name)?.table;
  const caller = path[at - 1];
  if (caller?.call.kind === 'call') return tableOfValue(trace, path, at - 1, caller.call.args[index]);
  if (caller) {
    const loop = parentOf(caller.file, caller.call);
    return loop?.kind === 'call' && index === 0 ? tableOfValue(trace, path, at - 1, loop.args[0]) : undefined;
  }
  const loads = call.steps.filter(({ argument }) => argument?.index === index);
  const table = clause.def === entryOf(scene, call)?.def && loads.length === 1 ? loads[0]?.tables[0] : undefined;
  // A scope or a list has the row in it.
  const uses = variablesNaming(pattern).flatMap((variable) => usesOf(file, bindingAt(file, variable) as Binding));
  if (table === undefined || !pattern || uses.some((use) => holdsRows(file, use, table))) return undefined;
  const isTakenOut = (e: Expr) => e.kind === 'list' || (e.kind === 'atom' && isNamedAfter(e.value, table));
  return [...descendants(pattern)].some(isTakenOut) ? undefined : table;
}

/** `user` and `current_user` of `users`, `company` of `companies`. */
const isNamedAfter = (field: string, table: string): boolean =>
  field.length > 3 && !field.endsWith('_id') && table.startsWith(field.replace(/^current_/, '').slice(0, -1));

/** The table of a row that came in a field of an argument, as the user of a scope does, or that was preloaded into it. */
const tableInField = (trace: Trace, field: string): string | undefined =>
  trace.call.steps.find((step) => isNamedAfter(field, step.tables[0] ?? '') && (step.argument || isToOne(trace, step)))?.tables[0];

const isToOne = (trace: Trace, step: SeenStep): boolean => isRead(step) && isByKey(step, trace.evidence) && isPreload(trace, step);

function holdsRows(file: FileFacts, use: Variable, table: string): boolean {
  const around = parentOf(file, use);
  if (around?.kind === 'field') return isNamedAfter(around.name, table);
  return around?.kind === 'call' && around.module === 'Enum';
}

/** The table of the row, or of the rows, that an expression of a function on the path holds. */
export function tableOfValue(trace: Trace, path: Path, at: number, e: Expr | undefined): string | undefined {
  const link = path[at] as Link;
  if (e?.kind === 'call' && (isRepo(e) ? e.name === 'preload' : e.name === reloadFunctionOf(trace.scene)))
    return tableOfValue(trace, path, at, e.args[0]);
  if (e?.kind === 'call' && e.module === 'Ecto.Multi') return undefined;
  if (e?.kind === 'field') return tableInField(trace, e.name);
  const binding = bindingOf(link.file, e);
  if (binding) return tableOfBinding(trace, path, at, binding);
  return e && readsIn(trace, link, e)[0]?.tables[0];
}

export function tableOfBinding(trace: Trace, path: Path, at: number, { source, at: variable }: Binding): string | undefined {
  const struct = structOf(parentOf((path[at] as Link).file, variable));
  if (struct && parentOf((path[at] as Link).file, variable)?.kind === 'match') return schemaNamed(trace.scene, struct.name)?.table;
  const part = 'path' in source ? source.path.at(-1) : undefined;
  if (part?.step === 'key') return tableInField(trace, part.key);
  if (source.from === 'parameter') return part ? undefined : tableOfParameter(trace, path, at, source.index);
  if (source.from !== 'value' && source.from !== 'element') return undefined;
  return source.path.every(({ step }) => step === 'tuple') ? tableOfValue(trace, path, at, source.expr) : undefined;
}

/** The reads that ran within an expression. */
export const readsIn = (trace: Trace, link: Link, e: Expr): readonly SeenStep[] =>
  trace.call.steps.filter((step) => isRead(step) && callsLeadingTo(trace, link, [step]).some(({ range }) => contains(e.range, range)));

/** Where a function takes one of the columns out of a value: as a field, or in a pattern. */
export const mentionsOf = ({ file, clause }: Link, isWanted: (column: string) => boolean): readonly Expr[] =>
  exprsIn(file, clause).filter((e) =>
    e.kind === 'field'
      ? isWanted(e.name) && !isInQuery(file, e)
      : e.kind === 'pair' && e.key.kind === 'atom' && isWanted(e.key.value) && isInPattern(file, e),
  );

const isInQuery = (file: FileFacts, field: Expr): boolean => {
  const above = [...stepsUpFrom(file, field)].map(([e]) => e);
  return above.some((e) => e.kind === 'call' && e.module === 'Ecto.Query') && !above.some((e) => e.kind === 'unary' && e.operator === '^');
};

const isInPattern = (file: FileFacts, e: Expr): boolean =>
  [...stepsUpFrom(file, e)].some(([above, below]) =>
    above.kind === 'clause'
      ? above.patterns.includes(below)
      : (above.kind === 'arrow' || above.kind === 'match') && above.pattern === below,
  );

/** A variable or a literal, and the fields that are taken of it: `scope.user.id`. */
export interface Key {
  readonly root: Expr;
  readonly fields: readonly string[];
}

/** What a read compares a column with, as the function at `at` on its path has it. A literal is the same in all of them. */
export function keyOf({ evidence }: Trace, path: Path, { table, column }: KeyCondition, at: number): Key | undefined {
  for (let from = path.length - 1; from >= at; from--) {
    const compared = comparedIn(path[from] as Link, column, evidence.tables[table]?.key === column);
    if (compared) return lifted(path, from, at, { root: compared, fields: [] });
  }
  return undefined;
}

/** Whether a read bounds a range from both sides, and has no key that confines it to some of the rows. */
export function comparesOnlyRanges(trace: Trace, read: SeenStep): boolean {
  const path = trace.pathTo(read);
  const bounds = read.conditions?.filter(({ test }) => test === 'other') ?? [];
  const isFixed = (condition: KeyCondition) => path.flatMap((_, at) => keyOf(trace, path, condition, at)?.root ?? []).some(isLiteral);
  return bounds.length > 1 && bounds.every(({ column }) => column !== undefined) && keyConditionsOf(read).every(isFixed);
}

function comparedIn({ file, clause, call }: Link, column: string, isKey: boolean): Expr | undefined {
  if (isKey && call.kind === 'call' && isRepo(call) && /^get!?$/.test(call.name)) return call.args[1];
  const unpinned = (e: Expr) => (e.kind === 'unary' && e.operator === '^' ? e.operand : undefined);
  const found = exprsIn(file, clause).flatMap((e) => {
    if (e.range.start >= call.range.end) return [];
    if (e.kind === 'pair') return isAtom(e.key, column) && parentOf(file, e)?.kind === 'list' ? (unpinned(e.value) ?? e.value) : [];
    if (e.kind !== 'binary' || !/^(?:==|in)$/.test(e.operator)) return [];
    return bothOrders(e).flatMap(([left, right]) => (left.kind === 'field' && left.name === column ? (unpinned(right) ?? []) : []));
  });
  return found.at(-1);
}

/** A key of the function at `from`, as its caller at `to` has it. */
export function lifted(path: Path, from: number, to: number, { root, fields }: Key): Key | undefined {
  const { file } = path[from] as Link;
  if (root.kind === 'field') return lifted(path, from, to, { root: root.subject, fields: [root.name, ...fields] });
  const source = bindingOf(file, root)?.source;
  const defined = definitionOf(file, root);
  if (isLiteral(defined)) return { root: defined, fields };
  if (from === to) return source && { root, fields };
  if (source?.from === 'value') return source.path.length === 0 ? lifted(path, from, to, { root: source.expr, fields }) : undefined;
  const { call } = path[from - 1] as Link;
  const given = source?.from === 'parameter' && call.kind === 'call' ? call.args[source.index] : undefined;
  const keys = source?.from === 'parameter' ? source.path.map((step) => (step.step === 'key' ? step.key : '')) : [];
  return given && !keys.includes('') ? lifted(path, from - 1, to, { root: given, fields: [...keys, ...fields] }) : undefined;
}

export const isLiteral = (e: Expr): boolean =>
  e.kind === 'list'
    ? e.items.length > 0 && e.items.every(isLiteral)
    : e.kind === 'atom' || e.kind === 'integer' || (e.kind === 'string' && e.parts.every((part) => typeof part === 'string'));
