/** Puts the read and the write of a row into one transaction, with a write lock. */

import { findInExpr } from '../../../analysis/calls/call-graph';
import { isPureCall, lastingEffectSearch } from '../../../analysis/stores/backing';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingsUsedOutside, usesVariableBoundIn } from '../../../analysis/values/bindings';
import { calledFunction, onlyCallOf, precedes } from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { isStatement, statementOf } from '../../../analysis/values/result-branches';
import { asOperand, fillTemplate, parameterSlots, templateOf } from '../../../analysis/values/templates';
import { type FileFacts, functionClauseOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, callsBelow, descendants, type Expr, soleStatementOf } from '../../../elixir/ir';
import { hasAnyEffect, serviceClientModules } from '../../../libraries/functions';
import { insertAt, replace } from '../../../lint/edits/basic';
import {
  assignmentCode,
  codeOf,
  elixir,
  endOfLastLine,
  removeWithSpaceAfter,
  renameCall,
  replaceCode,
  suggestFix,
  tupleCode,
} from '../../../lint/edits/code';
import { deferEffects } from '../../../lint/edits/deferred';
import { freshName } from '../../../lint/edits/names';
import { criticalStatementsOf } from '../../../lint/edits/sections';
import type { Suggestion } from '../../../lint/rule';
import { isOneOf } from '../../../text/one-of';
import { contains, type Range, type TextEdit } from '../../../text/positions';
import { dirtyActivityAround, type RowUpdate, transactionAround } from '../analysis/mnesia';

export function transactionSuggestions(code: Code, file: FileFacts, update: RowUpdate): readonly Suggestion[] {
  const inHelpers = update.helped.map((call) => helperEdits(file, update, call));
  const all = inHelpers.flatMap((edits) => edits ?? []);
  const isInlined = ({ range }: TextEdit): boolean => contains(functionClauseOf(file, update.read)?.clause.range ?? range, range);
  const edits = inHelpers.includes(undefined) ? undefined : transactionEdits(code, file, update, all.filter(isInlined));
  const outside = all.filter((edit) => !isInlined(edit));
  return edits ? suggestFix('Read and write in one transaction, with a write lock', ...edits, ...outside) : [];
}

/**
 * Makes the Mnesia operation in a helper transactional. A helper with other callers must keep working outside a transaction, so it is
 * inlined instead.
 */
function helperEdits(file: FileFacts, { read, write }: RowUpdate, operation: Call): readonly TextEdit[] | undefined {
  const own = functionClauseOf(file, operation);
  const edits = own && lockingEdits([own.clause.body], operation);
  if (!own || !edits || onlyCallOf(file, own.def)) return edits;
  const site = [read, write].find((call) => calledFunction(file, call) === own.def);
  const body = soleStatementOf(own.clause.body);
  const isNested = contains(write.range, read.range) && site === write;
  if (!site || !body || isNested || own.defaults.size > 0 || own.clause.patterns.some(({ kind }) => kind !== 'variable')) return undefined;
  const inlined = fillTemplate(
    templateOf(file, body, parameterSlots(file), edits),
    (at) => site.args[+at] && codeOf(file, (site.args[+at] as Expr).range),
  );
  const parent = parentOf(file, site);
  if (!inlined || parent?.kind === 'match' || statementOf(file, site) === site)
    return inlined ? [replaceCode(file, site.range, inlined)] : undefined;
  if (inlined.includes('\n')) {
    const [name, { range }] = [freshName(file, site, 'found'), statementOf(file, site)];
    if (site !== read || usesVariableBoundIn(file, site, range)) return undefined;
    return [
      replaceCode(
        file,
        { start: range.start, end: site.range.end },
        `${assignmentCode(name, inlined)}\n\n${codeOf(file, { start: range.start, end: site.range.start })}${name}`,
      ),
    ];
  }
  return [replace(site.range, isOneOf(parent?.kind, 'binary', 'unary', 'field') ? asOperand(inlined) : inlined)];
}

function transactionEdits(
  code: Code,
  file: FileFacts,
  { read, write, isClaim }: RowUpdate,
  inlined: readonly TextEdit[],
): readonly TextEdit[] | undefined {
  const [transaction, activity] = [transactionAround(file, write), dirtyActivityAround(file, write)];
  if (inlined.length > 0 && (transaction || activity)) return undefined;
  if (transaction && contains(transaction.range, read.range)) return lockingEdits([transaction], read, false);
  if (activity && contains(activity.range, read.range)) {
    const edits = lockingEdits([activity], read);
    return edits && !activity.piped && !activity.applied ? [...edits, ...asTransaction(file, activity)] : undefined;
  }
  const statements = activity ? undefined : criticalStatementsOf(file, [read, write])?.statements;
  if (!statements) return undefined;
  const wrapped = () => wrapInTransaction(code, file, statements, read, write, inlined);
  // If the code checks that a row is free and then takes it (`isClaim`), fall back to wrapping all the statements. The existing transaction
  // becomes a nested one, which returns the same result.
  return transaction ? (moveIntoTransaction(file, statements, read, transaction) ?? (isClaim && wrapped())) : wrapped();
}

const rangeOf = (file: FileFacts, statements: readonly Expr[]): Range => ({
  start: statements[0]?.range.start ?? 0,
  end: endOfLastLine(file, (statements.at(-1) as Expr).range),
});

/** Wraps the statements in a transaction. Side effects after the write stay outside, because Mnesia may retry a transaction. */
function wrapInTransaction(
  code: Code,
  file: FileFacts,
  statements: readonly Expr[],
  read: Call,
  write: Call,
  inlined: readonly TextEdit[],
): readonly TextEdit[] | undefined {
  const operations = [read, write, ...statements.flatMap(callsBelow).filter(({ module }) => module === ':mnesia')];
  const isEffect = (e: Expr): boolean => {
    if (e.kind !== 'call' || operations.includes(e)) return isUnsafeToRetry(e);
    if (isUnsafeToRetry(e) || findInExpr(lastingEffectSearch, code, file, e)) return !contains(e.range, write.range) || isUnsafeToRetry(e);
    const isInTail = !operations.some((each) => contains(e.range, each.range) || precedes(file, e, each));
    return isInTail && (e.name === 'raise' || !(isPureCall(code, e) || clockOf(e)));
  };
  const deferral = deferEffects(file, statements, operations, write, isEffect);
  const edits = lockingEdits(statements, read, false);
  const [range, last] = [rangeOf(file, statements), statements.at(-1) as Expr];
  const names = bindingsUsedOutside(file, statements, range).map(({ name }) => name);
  if (!edits || !deferral || (deferral.tails.length > 0 && names.length > 0)) return undefined;
  const isUsed = !isStatement(file, last) || deferral.tails.length > 0;
  const result = isUsed ? freshName(file, write, 'result') : undefined;
  const returned = names[0] && tupleCode(names);
  const markers = deferral.tails.map((tail) => replace(tail.range, tail.marker));
  const transaction = elixir`
    {:atomic, ${result ?? returned ?? (last === write && write.module === ':mnesia' ? ':ok' : '_')}} =
      :mnesia.transaction(fn ->
        ${codeOf(file, range, [...edits, ...inlined, ...markers]) + (returned ? `\n${returned}` : '')}
      end)`;
  return [replaceCode(file, range, result ? `${transaction}\n\n${deferral.after(result, result)}` : transaction)];
}

function moveIntoTransaction(file: FileFacts, statements: readonly Expr[], read: Call, transaction: Call): readonly TextEdit[] | undefined {
  const [before, last] = [statements.slice(0, -1), statements.at(-1) as Expr];
  const fn = transaction.args.find((arg) => arg.kind === 'fn');
  const body = fn && !fn.capture ? fn.clauses[0]?.body : undefined;
  if (!body || before.length === 0 || statementOf(file, transaction) !== last) return undefined;
  const range = rangeOf(file, before);
  const [moved, inside] = [lockingEdits(before, read), lockingEdits([body], read, false)];
  if (!moved || !inside || bindingsUsedOutside(file, before, range, body.range).length > 0) return undefined;
  const rest = body.kind === 'block' ? rangeOf(file, body.body) : body.range;
  return [removeWithSpaceAfter(file, range), replaceCode(file, rest, `${codeOf(file, range, moved)}\n${codeOf(file, rest, inside)}`)];
}

/** Turns a dirty activity into `activity(:transaction, …)`, which likewise returns the function's result and exits on an abort. */
function asTransaction(file: FileFacts, activity: Call): readonly TextEdit[] {
  const [first] = activity.args;
  if (!first) return [];
  if (activity.name === 'activity') return [replace(first.range, ':transaction')];
  return [
    renameCall(activity, 'activity'),
    replace({ start: activity.callee.end, end: first.range.start }, `${argumentListOpener(file, activity)}:transaction, `),
  ];
}

const argumentListOpener = (file: FileFacts, call: Call): string =>
  call.parens ? textOf(file, { start: call.callee.end, end: call.parens.start }) : ' ';

/** The transactional form of each dirty operation, and whether it takes the kind of lock as one more argument. */
const transactionalForms: Readonly<Record<string, readonly [name: string, takesLock?: true]>> = {
  'dirty_read/1': ['wread'],
  'dirty_read/2': ['read', true],
  'dirty_write/1': ['write'],
  'dirty_write/2': ['write', true],
  'dirty_delete/1': ['delete'],
  'dirty_delete/2': ['delete', true],
  'dirty_delete_object/1': ['delete_object'],
  'dirty_delete_object/2': ['delete_object', true],
  'dirty_index_read/3': ['index_read'],
  'dirty_match_object/1': ['match_object'],
  'dirty_match_object/2': ['match_object', true],
  'dirty_select/2': ['select', true],
  'dirty_all_keys/1': ['all_keys'],
};

/**
 * Makes every dirty operation transactional. Undefined if one has no transactional form, or if the code is newly moved into a transaction
 * (`isNew`) and is unsafe to retry.
 */
function lockingEdits(code: readonly Expr[], read: Call, isNew = true): readonly TextEdit[] | undefined {
  const edits: TextEdit[] = [];
  for (const e of code.flatMap((each) => [...descendants(each)])) {
    if (isNew && isUnsafeToRetry(e)) return undefined;
    if (e.kind !== 'call' || e.module !== ':mnesia') continue;
    const isDirty = e.name.startsWith('dirty_');
    if (!isDirty && !(e === read && e.name === 'read' && e.args.length < 3)) continue;
    const [name, takesLock] = transactionalForms[`${isDirty ? '' : 'dirty_'}${e.name}/${e.args.length}`] ?? [];
    if (!name || e.applied) return undefined;
    edits.push(renameCall(e, name), ...(takesLock ? [insertAt((e.args.at(-1) as Expr).range.end, ', :write')] : []));
  }
  return edits;
}

const sideEffectFunctions = /^(?:Kernel\.(?:send|spawn\w*)|Process\.send\w*|File\.\w+!?|:ets\.(?:insert|delete|update)\w*)$/;

/**
 * Whether `e` is unsafe in a transaction that Mnesia may retry: a side effect or `receive` would be repeated, and a `catch` would intercept
 * the exit that triggers the retry.
 */
function isUnsafeToRetry(e: Expr): boolean {
  if (e.kind !== 'call') return e.kind === 'receive' || (e.kind === 'try' && e.catch.length > 0);
  const acts = hasAnyEffect(
    e,
    'inserts rows',
    'changes rows',
    'inserts job',
    'sends mail',
    'tells all nodes',
    'another process',
    'runs on other nodes',
  );
  return (
    acts ||
    hasAnyEffect(e, 'calls a server', 'asks another system') ||
    serviceClientModules.includes(e.module ?? '') ||
    sideEffectFunctions.test(`${e.module}.${e.name}`)
  );
}
