/** Maps the rows seen in a run to the variables that hold them, and to the expressions for their keys. */

import { isRepoCall } from '../analysis/stores/store-calls';
import { type Binding, bindingOf, usesOfPattern } from '../analysis/values/bindings';
import { argumentPassedBy, definitionOf } from '../analysis/values/data-flow';
import { wholeValueVariables } from '../analysis/values/pattern-matching';
import { ancestorPairsOf, ancestorsOf, exprsIn, type FileFacts, onceFor, parentOf } from '../elixir/facts';
import { type Alias, bothOrders, descendants, type Expr, isAtom, type Variable } from '../elixir/ir';
import type { Evidence, ObservedCall, ObservedStep } from '../lab/race-evidence';
import { reloadFunctionOf } from '../rules/race/edits/locking/reload';
import { contains } from '../text/positions';
import { isByKey, isRead, type KeyCondition, keyConditionsOf, otherCallOf, staleReadsOf } from './conflicts';
import { type CallPathLink, callPathToStep, entryFunctionOf } from './paths';
import { type RaceProject, schemaNamed, schemaOfTable } from './scene';

/** One call of a failing run, with the call path to each of its steps. */
export interface Trace {
  readonly scene: RaceProject;
  readonly evidence: Evidence;
  readonly call: ObservedCall;
  /** The call that it races with. */
  readonly other: ObservedCall;
  readonly staleReads: readonly ObservedStep[];
  pathTo(step: ObservedStep): readonly TraceFrame[];
}

/** One function on a call path of a trace. `at` is its index in `path`. */
export interface TraceFrame extends CallPathLink {
  readonly trace: Trace;
  readonly path: readonly TraceFrame[];
  readonly at: number;
}

export function traceOf(scene: RaceProject, evidence: Evidence, call: ObservedCall): Trace {
  const pathTo = onceFor((step: ObservedStep) => {
    const path: TraceFrame[] = [];
    for (const link of callPathToStep(scene, call, step)) path.push({ ...link, trace, path, at: path.length });
    return path;
  });
  const trace: Trace = { scene, evidence, call, other: otherCallOf(call, evidence), staleReads: staleReadsOf(call, evidence), pathTo };
  return trace;
}

/** The calls of a frame's function that lead to these steps. */
export const callsLeadingTo = ({ trace, clause }: TraceFrame, steps: readonly ObservedStep[]): readonly Expr[] =>
  steps.flatMap((step) => trace.pathTo(step).find((link) => link.clause === clause)?.call ?? []);

/**
 * Whether a read comes from a preload. Stack traces have only line numbers, so a preload can appear to come from the query before it, whose
 * lock and key do not apply to it.
 */
export function isPreload({ call, pathTo }: Trace, read: ObservedStep): boolean {
  const query = pathTo(read).at(-1)?.call;
  if (query?.kind === 'call' && isRepoCall(query) && query.name === 'preload') return true;
  return call.steps.find((step) => pathTo(step).at(-1)?.call === query)?.tables[0] !== read.tables[0];
}

export function structOf(pattern: Expr | undefined): Alias | undefined {
  if (pattern?.kind === 'match') return structOf(pattern.pattern) ?? structOf(pattern.value);
  return pattern?.kind === 'map' && pattern.struct?.kind === 'alias' ? pattern.struct : undefined;
}

/** The table of the row that a function on the path gets as a parameter. */
export function tableOfParameter({ trace, path, at, file, clause }: TraceFrame, index: number): string | undefined {
  const { scene, call } = trace;
  const pattern = clause.clause.patterns[index];
  const struct = structOf(pattern);
  if (struct) return schemaNamed(scene, struct.name)?.table;
  const caller = path[at - 1];
  if (caller?.call.kind === 'call') return tableOfValue(caller, argumentPassedBy(caller.call, clause.def, index));
  if (caller) {
    const loop = parentOf(caller.file, caller.call);
    return loop?.kind === 'call' && index === 0 ? tableOfValue(caller, loop.args[0]) : undefined;
  }
  const loads = call.steps.filter(({ argument }) => argument?.index === index);
  const table = clause.def === entryFunctionOf(scene, call)?.def && loads.length === 1 ? loads[0]?.tables[0] : undefined;
  // The argument may only contain the row, as a list or a Phoenix scope does.
  const uses = wholeValueVariables(pattern).flatMap((variable) => usesOfPattern(file, variable));
  if (table === undefined || !pattern || uses.some((use) => isUsedAsRowContainer(file, use, table))) return undefined;
  const isTakenOut = (e: Expr) => e.kind === 'list' || (e.kind === 'atom' && isNamedAfter(e.value, table));
  return [...descendants(pattern)].some(isTakenOut) ? undefined : table;
}

/** Whether a field is named after a table: `user` and `current_user` match `users`, and `company` matches `companies`. */
const isNamedAfter = (field: string, table: string): boolean =>
  field.length > 3 && !field.endsWith('_id') && table.startsWith(field.replace(/^current_/, '').slice(0, -1));

/** Returns the table of the row in a field such as `scope.user`, if that row was part of an argument or was preloaded. */
const tableInField = (trace: Trace, field: string): string | undefined =>
  trace.call.steps.find((step) => isNamedAfter(field, step.tables[0] ?? '') && (step.argument || isToOnePreload(trace, step)))?.tables[0];

const isToOnePreload = (trace: Trace, step: ObservedStep): boolean =>
  isRead(step) && isByKey(step, trace.evidence) && isPreload(trace, step);

function isUsedAsRowContainer(file: FileFacts, use: Variable, table: string): boolean {
  const around = parentOf(file, use);
  if (around?.kind === 'field') return isNamedAfter(around.name, table);
  return around?.kind === 'call' && around.module === 'Enum';
}

/** The table of the row, or of the rows, that an expression of a function on the path holds. */
export function tableOfValue(frame: TraceFrame, e: Expr | undefined): string | undefined {
  if (e?.kind === 'call' && (isRepoCall(e) ? e.name === 'preload' : e.name === reloadFunctionOf(frame.trace.scene)))
    return tableOfValue(frame, e.args[0]);
  if (e?.kind === 'call' && e.module === 'Ecto.Multi') return undefined;
  if (e?.kind === 'field') return tableInField(frame.trace, e.name);
  const binding = bindingOf(frame.file, e);
  return binding ? tableOfBinding(frame, binding) : e && readsIn(frame, e)[0]?.tables[0];
}

export function tableOfBinding(frame: TraceFrame, { source, at: variable }: Binding): string | undefined {
  const around = parentOf(frame.file, variable);
  const struct = around?.kind === 'match' && structOf(around);
  if (struct) return schemaNamed(frame.trace.scene, struct.name)?.table;
  const part = 'path' in source ? source.path.at(-1) : undefined;
  if (part?.step === 'key') return tableInField(frame.trace, part.key);
  if (source.from === 'parameter') return part ? undefined : tableOfParameter(frame, source.index);
  if (source.from !== 'value' && source.from !== 'element') return undefined;
  return source.path.every(({ step }) => step === 'tuple') ? tableOfValue(frame, source.expr) : undefined;
}

/** The reads that ran within an expression. */
export const readsIn = (frame: TraceFrame, e: Expr): readonly ObservedStep[] =>
  frame.trace.call.steps.filter((step) => isRead(step) && callsLeadingTo(frame, [step]).some(({ range }) => contains(e.range, range)));

/** Returns the function's accesses to the wanted columns: `row.column` outside a query, or `%{column: _}` in a pattern. */
export const columnAccessesOf = ({ file, clause }: CallPathLink, isWanted: (column: string) => boolean): readonly Expr[] =>
  exprsIn(file, clause).filter((e) =>
    e.kind === 'field'
      ? isWanted(e.name) && !isInQuery(file, e)
      : e.kind === 'pair' && e.key.kind === 'atom' && isWanted(e.key.value) && isInPattern(file, e),
  );

const isInQuery = (file: FileFacts, field: Expr): boolean => {
  const above = [...ancestorsOf(file, field)];
  return above.some((e) => e.kind === 'call' && e.module === 'Ecto.Query') && !above.some((e) => e.kind === 'unary' && e.operator === '^');
};

const isInPattern = (file: FileFacts, e: Expr): boolean =>
  [...ancestorPairsOf(file, e)].some(([above, below]) =>
    above.kind === 'clause'
      ? above.patterns.includes(below)
      : (above.kind === 'arrow' || above.kind === 'match') && above.pattern === below,
  );

/** The expression for a row's key: a variable or literal, followed by field accesses, as in `scope.user.id`. */
export interface RowKey {
  readonly root: Expr;
  readonly fields: readonly string[];
}

/** Returns the value that a read compares a column with, in terms of the function at index `at` of its call path. */
export function comparedKeyOf(
  { evidence, pathTo }: Trace,
  read: ObservedStep,
  { table, column }: KeyCondition,
  at: number,
): RowKey | undefined {
  for (const frame of pathTo(read).slice(at).reverse()) {
    const compared = comparedValueIn(frame, column, evidence.tables[table]?.key === column);
    if (compared) return keyInCaller(frame, at, { root: compared, fields: [] });
  }
  return undefined;
}

/** The literal that a read compares a column with. */
export const comparedLiteralOf = (trace: Trace, read: ObservedStep, condition: KeyCondition): Expr | undefined =>
  [...trace.pathTo(read).keys()].flatMap((at) => comparedKeyOf(trace, read, condition, at)?.root ?? []).find(isLiteral);

/**
 * Whether a read looks like an overlap check across the whole table: it has several column tests other than equality, and its equality
 * tests all use literals.
 */
export function comparesOnlyRanges(trace: Trace, read: ObservedStep): boolean {
  const bounds = read.conditions?.filter(({ test }) => test === 'other') ?? [];
  const isFixed = (condition: KeyCondition) => comparedLiteralOf(trace, read, condition);
  return bounds.length > 1 && bounds.every(({ column }) => column !== undefined) && keyConditionsOf(read).every(isFixed);
}

function comparedValueIn({ file, clause, call }: CallPathLink, column: string, isKey: boolean): Expr | undefined {
  if (isKey && call.kind === 'call' && isRepoCall(call) && /^get!?$/.test(call.name)) return call.args[1];
  const unpinned = (e: Expr) => (e.kind === 'unary' && e.operator === '^' ? e.operand : undefined);
  const found = exprsIn(file, clause).flatMap((e) => {
    if (e.range.start >= call.range.end) return [];
    if (e.kind === 'pair') return isAtom(e.key, column) && parentOf(file, e)?.kind === 'list' ? (unpinned(e.value) ?? e.value) : [];
    if (e.kind !== 'binary' || !/^(?:==|in)$/.test(e.operator)) return [];
    return bothOrders(e).flatMap(([left, right]) => (left.kind === 'field' && left.name === column ? (unpinned(right) ?? []) : []));
  });
  return found.at(-1);
}

/** Rewrites a key of the frame's function in terms of the caller at index `to`. Returns undefined if it cannot be traced that far. */
export function keyInCaller(from: TraceFrame, to: number, { root, fields }: RowKey): RowKey | undefined {
  const { file, path, at } = from;
  if (root.kind === 'field') return keyInCaller(from, to, { root: root.subject, fields: [root.name, ...fields] });
  const source = bindingOf(file, root)?.source;
  const defined = definitionOf(file, root);
  if (isLiteral(defined)) return { root: defined, fields };
  if (at === to) return source && { root, fields };
  if (source?.from === 'value') return source.path.length === 0 ? keyInCaller(from, to, { root: source.expr, fields }) : undefined;
  const caller = path[at - 1] as TraceFrame;
  const given =
    source?.from === 'parameter' && caller.call.kind === 'call'
      ? argumentPassedBy(caller.call, source.clause.def, source.index)
      : undefined;
  const keys = source?.from === 'parameter' ? source.path.map((step) => (step.step === 'key' ? step.key : '')) : [];
  return given && !keys.includes('') ? keyInCaller(caller, to, { root: given, fields: [...keys, ...fields] }) : undefined;
}

export const isLiteral = (e: Expr): boolean =>
  e.kind === 'list'
    ? e.items.length > 0 && e.items.every(isLiteral)
    : e.kind === 'atom' || e.kind === 'integer' || (e.kind === 'string' && e.parts.every((part) => typeof part === 'string'));

/** The fields of the columns that the racing calls changed. Every update sets `updated_at`, so it counts only if it is alone or is read. */
export function changedFieldsOf({ trace: { scene, evidence }, file, path }: TraceFrame, table: string): readonly string[] {
  const schema = schemaNamed(scene, schemaOfTable(scene, table.replace(/^.*\./, ''), file));
  const columns = Object.keys(evidence.tables[table]?.changed ?? {});
  const isUsed = (field: string) => path.some((link) => columnAccessesOf(link, (name) => name === field).length > 0);
  return columns
    .map((column) => schema?.renamed.find((each) => each.column === column)?.field ?? column)
    .filter((field) => !schema?.unloaded.includes(field) && (field !== 'updated_at' || columns.length === 1 || isUsed(field)));
}
