/** Decides which row a finding locks, and which code runs under that lock. `locking` builds the edit. */

import { defineCallSearch, findInExpr, libraryEntryOf } from '../../../analysis/calls/call-graph';
import { isPureCall } from '../../../analysis/stores/backing';
import { sameOrAbsent } from '../../../analysis/stores/lost-updates';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { type Binding, bindingCreatedBy, bindingOf, usesOf } from '../../../analysis/values/bindings';
import {
  bodiesOf,
  calledFunction,
  definitionOf,
  dependenciesInFileOf,
  dependenciesOf,
  precedes,
  reachedFrom,
  resultsOf,
  sameValue,
} from '../../../analysis/values/data-flow';
import { exprsIn, type FileFacts, type FunctionDef, functionClauseOf, onceFor, parentOf, textOf } from '../../../elixir/facts';
import {
  type Call,
  calledModuleOf,
  calledName,
  callsBelow,
  containsKind,
  descendants,
  type Expr,
  keywordValue,
  pairsOf,
  stringValue,
} from '../../../elixir/ir';
import { suggestFix } from '../../../lint/edits/code';
import { criticalStatementsOf } from '../../../lint/edits/sections';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { contains } from '../../../text/positions';
import { readsOneRow, sendsHttpResponse } from '../analysis/commits';
import { databaseOf, type LockMode, lockModeOf } from '../analysis/repos';
import { fieldOf } from '../analysis/row-checks';
import { maySetFieldInMemory } from '../analysis/row-history';
import { fieldUpdates } from '../analysis/row-updates';
import { schemaOfRow } from './ecto-query';
import { hasEffect, hasExternalEffect, isTransaction, transactionAround } from './locking/effects';
import { risksOf, slowCallIn } from './locking/hazards';
import { addLockToQuery, forbidsRowLock } from './locking/query';
import { fieldListCode, harmOfReload, reloadCaveat, reloadFunction } from './locking/reload';
import { definitionCalled, type EditScope, scopeAround } from './locking/scope';
import { repoAccessOf, type TransactionContext, wrapInTransaction } from './locking/transaction';
import { mayBeOnRepo, originOfFunction, relyingOnEcto, usesEctoRepo } from './repo-functions';

const cachedUsesOf = onceFor((binding: Binding, file: FileFacts) => usesOf(file, binding));

/** With more uses of the row than this, the transaction would cover too much of the function. */
const maxRowUses = 30;

export interface RowUse {
  readonly row: Expr;
  readonly update: Call;
  readonly read?: Call | undefined;
  /** Other expressions that must run under the lock. */
  readonly guarded?: readonly Expr[];
  /** The field that the finding is about. */
  readonly field: string;
  /** Whether a second caller should get the next row instead of waiting. */
  readonly skipsLocked?: boolean;
}

/** A dynamic call such as `handler.run(…)` may do anything. Absinthe and message brokers call their broadcast `publish`. */
const possibleEffectPattern = /^(?:[a-z_]\w*|\?)\.|^Kernel\.apply$|\.publish!?$/;

/** Searches for effects outside the database. */
const externalEffectSearch = defineCallSearch(/./, (code, step) => {
  const library = libraryEntryOf(code, step);
  return library ? hasExternalEffect(library) : possibleEffectPattern.test(step.calls) && !step.calls.startsWith('repo.');
});

/** The call depth searched for effects. Deeper than in rules, because a missed request would run while the row is locked. */
const effectSearchDepth = 8;

/**
 * Suggests locking the row in a transaction. No run proves this edit, so any doubt that `race --fix` would mention rules it out. Empty for
 * databases without `FOR UPDATE`.
 */
export function rowLockSuggestions(file: FileFacts, project: ProjectFacts | undefined, given: RowUse): readonly Suggestion[] {
  const use = withNamedAssign(file, given);
  const { row, update } = use;
  const source = lockableSourceOf(file, use);
  const [database, clause] = [source && databaseOf(file, project, source.repo), functionClauseOf(file, update)?.clause];
  const operations = source && operationsOf(file, use, source);
  if (!source || !clause || !operations || (database !== 'Postgres' && database !== 'MyXQL')) return [];
  const { read, repo } = source;
  const scene = scopeAround(file, project);
  // The update may be the Repo's own, but not that of other code, which may write through another connection.
  if (isRepoCall(update) && !mayBeOnRepo(scene, file, update)) return [];
  const [module] = repo.module
    ? [calledModuleOf(repo)]
    : file.exprs.flatMap((e) => (e.kind === 'call' && mayBeOnRepo(scene, file, e) && calledModuleOf(e)) || []);
  const setting: TransactionContext = {
    scene,
    file,
    ...repoAccessOf(scene, file, update, module ?? 'repo'),
    acts: (e) => [...descendants(e)].some((part) => part.kind === 'call' && mustFollowCommit(scene, file, update, part)),
    keepsFailedWrites: false,
    mayBeNested: true,
  };
  const isDeleted = callsBelow(clause).some((e) => isRepoCall(e) && /^delete!?$/.test(e.name) && sameOrAbsent(file, e.args[0], row));
  const mode = lockModeOf(database, isDeleted);
  const inQuery = read && addLockToQuery(file, read, use.skipsLocked ? `${mode} SKIP LOCKED` : mode);
  const canReload =
    !read && module !== undefined && !(usesEctoRepo(scene, module) && originOfFunction(scene, module, 'get!', 3) === 'other');
  const reload = !canReload ? undefined : reloadOf(setting, use, fieldsInConflict(file, project, use), mode);
  const isInTransaction = read !== undefined && transactionAround(file, read)?.call.module === 'Ecto.Multi';
  const plan = { ...setting, operations, isInTransaction, prelude: reload ? [reload.statement] : [], edits: inQuery ? [inQuery.edit] : [] };
  const built = (inQuery ?? reload) && wrapInTransaction(plan);
  if (!built || built.movesEffect || slowCallIn(scene, file, built.held)) return [];
  const { held, value } = built;
  if (value) {
    // The transaction must be that of a known Repo, and must run the update, which a `Multi` only describes.
    if (!repo.module || (update.module === 'Ecto.Multi' && !held.some(isTransaction))) return [];
    const { aborting, slow } = risksOf(scene, [{ file, clause, held, moved: held.filter((e) => !transactionAround(file, e)) }]);
    if (slow.length > 0 || aborting.some(({ e }) => e !== value)) return [];
  }
  const title = `${read ? 'Lock' : 'Reload'} the row with ${use.skipsLocked ? 'SKIP LOCKED' : mode} in a transaction`;
  const caveat = [reload && reloadCaveat, built.caveat].filter(Boolean).join(' ');
  const edits = [...(inQuery?.directives ?? []), ...built.edits, ...(reload?.edits ?? [])];
  const trusted = read || !usesEctoRepo(scene, module) ? [repo] : [];
  return relyingOnEcto(scene, file, trusted, suggestFix(caveat ? { title, caveat } : title, ...edits));
}

const usesVariable = (file: FileFacts, e: Expr, variable: Expr): boolean =>
  variable.kind === 'variable' && [...dependenciesOf(file, e)].some((part) => bindingOf(file, part) === bindingOf(file, variable));

const isAssign = (file: FileFacts, e: Expr): boolean =>
  e.kind === 'field' && (fieldOf(file, e.subject) === 'assigns' || isAssign(file, e.subject));

/**
 * After `item = socket.assigns.item`, makes the variable the row, since it can be reloaded. The assign itself stays stale, so the update
 * and its checks must read the row only through that variable.
 */
function withNamedAssign(file: FileFacts, use: RowUse): RowUse {
  const { row, update, guarded = [] } = use;
  const [match, clause] = [parentOf(file, row), functionClauseOf(file, update)];
  const binding = isAssign(file, row) && match?.kind === 'match' ? bindingCreatedBy(file, match.pattern) : undefined;
  const [named] = binding ? cachedUsesOf(binding, file) : [];
  if (!named || !clause || !guarded.every((test) => usesVariable(file, test, named))) return use;
  const isStaleRead = (e: Expr) => e !== row && e.kind === 'field' && precedes(file, e, update) && sameValue(file, e, row);
  return exprsIn(file, clause).some(isStaleRead) ? use : { ...use, row: named };
}

interface RowSource {
  readonly binding: Binding | undefined;
  /** The query that can take the lock. Without one, the row is reloaded. */
  readonly read: Call | undefined;
  /** A call that names the repo. */
  readonly repo: Call;
}

function lockableSourceOf(file: FileFacts, use: RowUse): RowSource | undefined {
  const { row, update } = use;
  const binding = bindingOf(file, row);
  const source = binding?.source;
  const given = use.read ?? (source?.from === 'value' ? source.expr : undefined);
  const read = given?.kind === 'call' && readsOneRow(given) ? given : undefined;
  const repo = [read, update].find((call) => call && isRepoCall(call));
  // A reload would not refresh the fields that a pattern has already extracted from the row.
  const head = binding && parentOf(file, binding.at);
  const isTakenApart = head?.kind === 'match' && containsKind(head, 'pair');
  if (!repo || (read && dependenciesInFileOf(file, read).some(forbidsRowLock))) return undefined;
  if (!read && (!binding || isTakenApart)) return undefined;
  // A read through a different repo may go to a replica, which takes no lock.
  if (read?.module && update.module && isRepoCall(update) && calledModuleOf(read) !== calledModuleOf(update)) return undefined;
  return { binding, read, repo };
}

/** The expressions that must run under the lock. Undefined if they span too much code, or bind the row that is to be reloaded. */
function operationsOf(file: FileFacts, { update, guarded = [] }: RowUse, { binding, read }: RowSource): readonly Expr[] | undefined {
  const reloaded = read ? undefined : binding;
  const uses = reloaded ? cachedUsesOf(reloaded, file).filter(({ range }) => range.end <= update.range.end) : [];
  const operations = [update, ...(read ? [read] : uses), ...guarded.filter((e) => !precedes(file, update, e))];
  const section = uses.length > maxRowUses ? undefined : criticalStatementsOf(file, operations);
  return !section || (reloaded && contains(section.range, reloaded.at.range)) ? undefined : operations;
}

/**
 * The fields that two runs of this clause contend for: those that it computes from the row, and those that the update sets. Ecto drops a
 * change that equals the struct's value, so the latter must be current too.
 */
function fieldsInConflict(file: FileFacts, project: ProjectFacts | undefined, { row, update, field }: RowUse): readonly string[] {
  const computed = fieldUpdates(file, project).filter(
    (each) => functionClauseOf(file, each.update) === functionClauseOf(file, update) && sameOrAbsent(file, each.row, row),
  );
  const changers = dependenciesInFileOf(file, update.args[0] ?? update, (e) => sameOrAbsent(file, e, row));
  const set = changers.flatMap((e) => fieldsChangedBy(scopeAround(file, project), file, e));
  return [...new Set([field, ...computed.map((each) => each.field), ...set])];
}

/** The fields that a call puts into a changeset by name, itself or through functions of the project. */
function fieldsChangedBy(scene: EditScope, file: FileFacts, e: Expr, hops = 2): readonly string[] {
  if (e.kind !== 'call') return [];
  const changes = /changeset|^(?:cast|(?:put_|force_)?change)$/.test(e.name) ? e.args[1] : undefined;
  const partsOf = (part: Expr): readonly Expr[] =>
    part.kind === 'call' && /^(?:Map|Keyword)\.(?:put|merge)$/.test(calledName(part))
      ? part.args.slice(0, 2)
      : [...resultsOf(definitionOf(file, part)), ...pairsOf(part).map(({ key }) => key)];
  const keys = changes ? [...reachedFrom([changes], partsOf)] : [];
  const callee = hops > 0 ? definitionCalled(scene, e) : undefined;
  const inner = callee
    ? bodiesOf(callee.def).flatMap((body) => callsBelow(body).flatMap((call) => fieldsChangedBy(scene, callee.file, call, hops - 1)))
    : [];
  return [...keys.flatMap((key) => (key.kind === 'atom' ? key.value : (stringValue(key) ?? []))), ...inner];
}

/** The statement that reloads the row, and the edits that it needs. Undefined if the reload could break a caller. */
function reloadOf(setting: TransactionContext, { row, update, field }: RowUse, wanted: readonly string[], mode: LockMode) {
  const { file, scene } = setting;
  const { code } = scene.project;
  const schema = schemaOfRow(code, file, row);
  const fields = wanted.filter((each) => !schema.unloaded?.includes(each));
  // With `prefix:`, the update may go to another table than the struct came from.
  if (schema.isKeyless || !fields.includes(field) || keywordValue(update.args.at(-1), 'prefix')) return undefined;
  if (maySetFieldInMemory(code, [[row, file]], (each) => fields.includes(each)) || harmOfReload(code, file, update, schema.module, fields))
    return undefined;
  const { name, edits } = reloadFunction(setting, update, schema.key, mode);
  const variable = textOf(file, row.range);
  return { statement: `${variable} = ${name}(${variable}, ${fieldListCode(fields)})`, edits };
}

/** Whether a call may act outside the database. Without a run to show what it does, unknown code after the update counts. */
const mustFollowCommit = (scene: EditScope, file: FileFacts, update: Call, call: Call): boolean =>
  !transactionAround(file, call) &&
  (sendsHttpResponse(call) ||
    /broadcast|notify|Cache\./.test(calledName(call)) ||
    hasEffect(scene, file, call, []) ||
    findInExpr(externalEffectSearch, scene.project.code, file, call, effectSearchDepth) !== undefined ||
    (call !== update && precedes(file, update, call) && callsImpureForeignCode(scene, file, call)));

/**
 * Whether the call reaches impure code in another module, other than Ecto, directly or through local functions. Such code may have any
 * effect.
 */
function callsImpureForeignCode(scene: EditScope, file: FileFacts, call: Call, seen = new Set<FunctionDef>()): boolean {
  if (!call.local) return !mayBeOnRepo(scene, file, call) && !isPureCall(scene.project.code, call) && !call.module?.startsWith('Ecto.');
  const def = calledFunction(file, call);
  if (!def || seen.has(def)) return false;
  seen.add(def);
  return def.clauses.some(({ clause }) =>
    [...descendants(clause)].some((e) => e.kind === 'call' && callsImpureForeignCode(scene, file, e, seen)),
  );
}
