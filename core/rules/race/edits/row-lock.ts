/** Suggests reading an Ecto row with `FOR UPDATE`, in one transaction with its update. */

import { defineCallSearch, findInExpr, libraryEntryOf } from '../../../analysis/calls/call-graph';
import { isPureCall } from '../../../analysis/stores/backing';
import { type Code, codeAround } from '../../../analysis/summaries/project-code';
import { type Binding, bindingOf, usesOf } from '../../../analysis/values/bindings';
import { calledFunction, dependenciesInFileOf, precedes } from '../../../analysis/values/data-flow';
import { isResultUsed } from '../../../analysis/values/result-branches';
import { ancestorsOf, type FileFacts, type FunctionDef, onceFor, parentOf, textOf } from '../../../elixir/facts';
import { type Call, containsKind, descendants, type Expr, keywordValue } from '../../../elixir/ir';
import type { LibraryFunction } from '../../../libraries/library';
import { insertAt } from '../../../lint/edits/basic';
import { assignmentCode, codeOf, doBlock, elixir, indented, modulePrefixOf, replaceCode, suggestFix } from '../../../lint/edits/code';
import { type Deferral, deferEffects, isCallDisjointFrom } from '../../../lint/edits/deferred';
import { freshName } from '../../../lint/edits/names';
import {
  type CriticalStatements,
  criticalStatementsOf,
  exportsTupleCode,
  exprsOf,
  withResultStatement,
} from '../../../lint/edits/sections';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { contains, indentationAt, type TextEdit } from '../../../text/positions';
import { isRepoCall, readsOneRow, sendsHttpResponse, transactionOf } from '../analysis/commits';
import { reloadMayLoseChanges } from '../analysis/row-history';
import { queryMacro, schemaOfRow } from './ecto-query';
import { harmOfReload, reloadCode, usesQueryPrefixes } from './reload';

const cachedUsesOf = onceFor((binding: Binding, file: FileFacts) => usesOf(file, binding));

/** With more uses of the row than this, the transaction would cover too much of the function. */
const maxRowUses = 30;

export interface RowUse {
  readonly row: Expr;
  readonly update: Call;
  readonly read?: Call | undefined;
  /** Other expressions that must run under the lock. */
  readonly guarded?: readonly Expr[];
  readonly lock?: string;
}

export const hasExternalEffect = (library: LibraryFunction | undefined): boolean =>
  /^(?:sends mail|asks another system|tells all nodes|clears cache)$/.test(library?.does ?? '');

/** Searches for effects outside the database. A dynamic call such as `handler.run(…)` counts, since it may do anything. */
const externalEffectSearch = defineCallSearch(/./, (code, step) => {
  const library = libraryEntryOf(code, step);
  return library ? hasExternalEffect(library) : /^(?:[a-z_]\w*|\?)\.|^Kernel\.apply$/.test(step.calls) && !step.calls.startsWith('repo.');
});

/** The call depth searched for effects. Deeper than in rules, because a missed request would run while the row is locked. */
const effectSearchDepth = 8;

const rowInsertSearch = defineCallSearch(/insert/, (code, step) => libraryEntryOf(code, step)?.does === 'inserts rows');

/**
 * Suggests locking the row in a transaction. If the edit adds the transaction, it moves mail, requests, broadcasts and cache invalidations
 * to after the commit. Empty if they cannot be moved, and for SQLite, which has no row locks.
 */
export function rowLockSuggestions(file: FileFacts, project: ProjectFacts | undefined, use: RowUse): readonly Suggestion[] {
  const source = lockableSourceOf(file, project, use);
  const plan = source && planLock(file, project, use, source);
  if (!plan) return [];
  const { read, update, section } = plan;
  const around = [...ancestorsOf(file, read ?? update)].find((e) => e.kind === 'call' && transactionOf(file, e).length > 0);
  // Inserting a row that references this one takes a shared lock on its key. Two such transactions would then deadlock on `FOR UPDATE`.
  const sharesKey = around && insertsBeforeSection(file, plan, around);
  if (sharesKey && project?.dependencies.has('myxql') && !project.dependencies.has('postgrex')) return [];
  const lock = (use.lock ?? 'FOR UPDATE').replace('UPDATE', sharesKey ? 'NO KEY UPDATE' : 'UPDATE');
  const prefix = modulePrefixOf(file, plan.repo);
  const { reload, edits, directives } = lockingCode(file, plan, prefix, lock);
  const title = `${read ? 'Lock' : 'Reload'} the row with ${lock} in a transaction`;
  if (around) return suggestFix(title, ...directives, replaceCode(file, section.range, reload + codeOf(file, section.range, edits)));
  const deferral = canWrapInTransaction(file, plan) && deferExternalEffects(file, plan);
  if (!deferral || (deferral.tails.length > 0 && section.exports.length > 0)) return [];
  return suggestFix(
    title,
    ...directives,
    replaceCode(file, section.range, sectionInTransactionCode(file, section, prefix, reload, edits, deferral)),
  );
}

interface RowSource {
  readonly binding: Binding | undefined;
  /** The query that can take the lock. Without one, the row is reloaded. */
  readonly read: Call | undefined;
  /** A call that names the repo. */
  readonly repo: Call;
}

interface LockPlan extends RowSource {
  readonly code: Code;
  readonly update: Call;
  readonly guarded: readonly Expr[];
  /** The source text of the row. */
  readonly name: string;
  readonly schema: ReturnType<typeof schemaOfRow>;
  /** The statements that run under the lock. */
  readonly section: CriticalStatements;
}

function lockableSourceOf(file: FileFacts, project: ProjectFacts | undefined, use: RowUse): RowSource | undefined {
  const { row, update } = use;
  const binding = bindingOf(file, row);
  const source = binding?.source;
  const given = use.read ?? (source?.from === 'value' ? source.expr : undefined);
  const read = given?.kind === 'call' && readsOneRow(given) ? given : undefined;
  const repo = [read, update].find((call) => call && isRepoCall(call));
  // A reload would not refresh the fields that a pattern has already extracted from the row.
  const head = binding && parentOf(file, binding.at);
  const isTakenApart = head?.kind === 'match' && containsKind(head, 'pair');
  if (!repo || project?.dependencies.has('exqlite') || project?.dependencies.has('ecto_sqlite3')) return undefined;
  if (!read && (!binding || isTakenApart)) return undefined;
  // A read through a different repo may go to a replica, which takes no lock.
  if (read?.module && update.module && isRepoCall(update) && read.module !== update.module) return undefined;
  return { binding, read, repo };
}

/** Finds the statements to run under the lock. Undefined if the row can be neither locked by its query nor safely reloaded. */
function planLock(file: FileFacts, project: ProjectFacts | undefined, use: RowUse, source: RowSource): LockPlan | undefined {
  const { row, update, guarded = [] } = use;
  const { binding, read } = source;
  const reloaded = read ? undefined : binding;
  const uses = reloaded ? cachedUsesOf(reloaded, file).filter(({ range }) => range.end <= update.range.end) : [];
  const [code, name] = [codeAround(file, project), textOf(file, row.range)];
  const schema = schemaOfRow(code, file, row);
  if (!read && !isSafeToReload(code, file, use, schema)) return undefined;
  if (uses.length > maxRowUses || (read ? dependenciesInFileOf(file, read).some(forbidsRowLock) : schema.isKeyless)) return undefined;
  const found = criticalStatementsOf(file, [update, ...(read ? [read] : uses), ...guarded]);
  const section = found && withResultStatement(file, found);
  if (!section || (reloaded && contains(section.range, reloaded.at.range))) return undefined;
  return { ...source, code, update, guarded, name, schema, section };
}

function isSafeToReload(code: Code, file: FileFacts, { row, update }: RowUse, schema: LockPlan['schema']): boolean {
  // The reload would overwrite a changed field, or look in another tenant's table.
  if (reloadMayLoseChanges(code, [[row, file]], schema.unloaded) || keywordValue(update.args.at(-1), 'prefix')) return false;
  return !harmOfReload(code, file, update, schema.module);
}

const insertsBeforeSection = (file: FileFacts, { code, section }: LockPlan, transaction: Expr): boolean =>
  [...descendants(transaction)].some(
    (e) => e.kind === 'call' && e.range.end <= section.range.start && findInExpr(rowInsertSearch, code, file, e),
  );

interface LockingCode {
  /** The statements that reload the row. Empty if `edits` add the lock to its query. */
  readonly reload: string;
  readonly edits: readonly TextEdit[];
  readonly directives: readonly TextEdit[];
}

function lockingCode(file: FileFacts, { code, read, update, name, schema }: LockPlan, prefix: string, lock: string): LockingCode {
  const macro = queryMacro(file, update, 'lock');
  const locking = read && addLockToQuery(file, read, lock);
  const { get, merge } = reloadCode(name, schema.key, !read && usesQueryPrefixes(code));
  const locked = prefix + get(`${macro.name}(${schema.name}, "${lock}")`);
  const current = freshName(file, update, 'locked');
  const merged = `${current} = ${locked}\n${name} = ${merge(current, schema.name)}\n`;
  if (locking) return { reload: '', edits: [locking.edit], directives: locking.directives };
  return { reload: schema.unloaded?.length !== 0 ? merged : `${name} = ${locked}\n`, edits: [], directives: macro.edits };
}

function canWrapInTransaction(file: FileFacts, { code, update, section }: LockPlan): boolean {
  // A response that takes the update as an argument cannot be moved after the commit.
  if (exprsOf(section).some((e) => e.kind === 'call' && sendsHttpResponse(e) && contains(e.range, update.range))) return false;
  // The reason of a rollback in a nested transaction would be lost.
  if (exprsOf(section).some(isTransaction)) return false;
  // An insert that fails in another branch would abort the transaction, and lose its error. A later `raise` would undo an insert.
  const isAlternative = (e: Expr) => e.kind === 'call' && !precedes(file, e, update) && !precedes(file, update, e) && e !== update;
  const isUndone = (e: Expr) => exprsOf(section).some((later) => isRaiseThrowOrExit(later) && precedes(file, e, later));
  return !exprsOf(section).some((e) => (isAlternative(e) || isUndone(e)) && findInExpr(rowInsertSearch, code, file, e));
}

function deferExternalEffects(file: FileFacts, { code, read, update, guarded, section }: LockPlan): Deferral | undefined {
  const operations = [update, ...(read ? [read] : []), ...guarded.filter((e) => !precedes(file, update, e))];
  const mayActLater = (call: Call): boolean => precedes(file, update, call) && callsImpureForeignCode(code, file, call);
  const isEffect = (e: Expr): boolean =>
    isCallDisjointFrom(e, operations) &&
    (/broadcast|notify|Cache\./.test(`${e.module}.${e.name}`) ||
      findInExpr(externalEffectSearch, code, file, e, effectSearchDepth) !== undefined ||
      mayActLater(e));
  return deferEffects(file, section.statements, operations, update, isEffect);
}

/**
 * Whether the call reaches impure code in another module, other than Ecto, directly or through local functions. Such code may have any
 * effect.
 */
function callsImpureForeignCode(code: Code, file: FileFacts, call: Call, seen = new Set<FunctionDef>()): boolean {
  if (!call.local) return !isRepoCall(call) && !isPureCall(code, call) && !call.module?.startsWith('Ecto.');
  const def = calledFunction(file, call);
  if (!def || seen.has(def)) return false;
  seen.add(def);
  return def.clauses.some(({ clause }) =>
    [...descendants(clause)].some((e) => e.kind === 'call' && callsImpureForeignCode(code, file, e, seen)),
  );
}

/** Whether `e` is a query construct with which PostgreSQL rejects `FOR UPDATE`, such as `distinct` or an outer join. */
export const forbidsRowLock = (e: Expr): boolean =>
  /^(?:distinct|group_by|union|(?:left|right|full)(?:_join)?)$/.test(e.kind === 'call' ? e.name : e.kind === 'atom' ? e.value : '');

export const isTransaction = (e: Expr): boolean => e.kind === 'call' && isRepoCall(e) && e.name.startsWith('transact');

export const isRaiseThrowOrExit = (e: Expr): boolean =>
  e.kind === 'call' && e.module === 'Kernel' && /^(?:raise|reraise|throw|exit)$/.test(e.name);

export function addLockToQuery(file: FileFacts, read: Call, lock: string): { edit: TextEdit; directives: readonly TextEdit[] } {
  const { name: macro, edits: directives } = queryMacro(file, read, 'lock');
  const query = read.args[0] as Expr;
  const clauses = query.kind === 'call' && query.name === 'from' ? query.args[1] : undefined;
  const nextLine = (at: number) =>
    /^\s*(?:\|> )?$/.test(file.text.slice(file.text.lastIndexOf('\n', at) + 1, at)) ? `\n${indentationAt(file.text, at)}` : ' ';
  const last = clauses?.kind === 'list' ? clauses.items.at(-1) : undefined;
  if (last) return { edit: insertAt(last.range.end, `,${nextLine(last.range.start)}lock: "${lock}"`), directives: [] };
  const edit = read.piped
    ? insertAt(read.callee.start, `${macro}("${lock}")${nextLine(read.callee.start)}|> `)
    : replaceCode(file, query.range, `${macro}(${codeOf(file, query.range)}, "${lock}")`);
  return { edit, directives };
}

/** Returns code that runs `body` in a transaction. With `isImmediate`, SQLite takes its write lock at the start. */
export const transactionCall = (callee: string, body: string, isImmediate = false): string =>
  isImmediate
    ? `${callee}(\n  fn ->\n    ${indented(body, '    ')}\n  end,\n  mode: :immediate\n)`
    : `${callee}(fn ->\n  ${indented(body, '  ')}\nend)`;

/** Returns code that runs the section in a transaction and preserves its result. */
function sectionInTransactionCode(
  file: FileFacts,
  section: CriticalStatements,
  repo: string,
  reload: string,
  edits: readonly TextEdit[],
  deferral: Deferral,
) {
  const last = section.statements.at(-1) as Expr;
  const transaction = (code: string) => transactionCall(`${repo}transaction`, reload + code);
  const [body, name] = [codeOf(file, section.range, [...edits, ...deferral.edits]), freshName(file, last, 'outcome')];
  if (section.exports.length > 0)
    return assignmentCode(`{:ok, ${exportsTupleCode(section)}}`, transaction(`${body}\n${exportsTupleCode(section)}`));
  const bound = assignmentCode(name, transaction(body));
  if (deferral.tails.length > 0) return `${bound}\n\n${doBlock(`with {:ok, ${name}} <- ${name}`, deferral.after(name, name))}`;
  if (!isResultUsed(file, last)) return transaction(body);
  const unwrap = `with {:ok, result} <- ${name}, do: result`;
  if (last.kind === 'call' && isRepoCall(last) && last.name === 'update' && !edits.some(({ range }) => contains(last.range, range))) {
    const code = codeOf(file, last.range);
    // A violated constraint needs a rollback to keep its changeset, but a rollback would also abort a caller's transaction.
    const nested = freshName(file, last, 'nested?');
    const checked = elixir`
      ${last.piped && code.includes('\n') ? `${code}\n|> case` : `case ${code}`} do
        {:error, changeset} when not ${nested} -> ${repo}rollback(changeset)
        result -> result
      end`;
    const whole =
      section.statements.length === 1 ? checked : codeOf(file, section.range, [...edits, replaceCode(file, last.range, checked)]);
    return `${nested} = ${repo}in_transaction?()\n\n${assignmentCode(name, transaction(whole))}\n\n${unwrap}`;
  }
  return `${bound}\n\n${unwrap}`;
}
