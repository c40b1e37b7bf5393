/** Builds row-lock candidates: both calls lock the same row, in one transaction with their reads and writes. */

import { lastPart } from '../analysis/sources/project-sources';
import { type Binding, bindingOf, usesOf } from '../analysis/values/bindings';
import { conditionsOf } from '../analysis/values/control-dependence';
import { statementOf } from '../analysis/values/result-branches';
import { ancestorPairsOf, type FileFacts, groupBy, parentOf, textOf } from '../elixir/facts';
import { calledName, type Expr, hasPart } from '../elixir/ir';
import type { Evidence, ObservedStep } from '../lab/race-evidence';
import { indented, insertAbove, replaceCode } from '../lint/edits/code';
import { freshName } from '../lint/edits/names';
import { type LockMode, lockModeOf } from '../rules/race/analysis/repos';
import { type Callable, queryMacro } from '../rules/race/edits/ecto-query';
import { slowSiteIn } from '../rules/race/edits/locking/hazards';
import { type LockPlacement, placeLock } from '../rules/race/edits/locking/placement';
import { addLockToQuery } from '../rules/race/edits/locking/query';
import { fieldListCode, reloadCaveat, reloadFunction, reloadHarmsOf } from '../rules/race/edits/locking/reload';
import { aliasedModuleName } from '../rules/race/edits/locking/scope';
import { statementsAround, type TransactionContext, wrapInTransaction } from '../rules/race/edits/locking/transaction';
import { isOneOf } from '../text/one-of';
import { contains } from '../text/positions';
import { joinWithAnd } from '../text/words';
import {
  advisoryLockTarget,
  deletesFrom,
  insertsChild,
  insertsChildBeforeRead,
  lockTargetsOf,
  waitsByForeignKey,
  writesTo,
} from './conflicts';
import { type Draft, draftCosts, type FileEdit, toFileEdits } from './draft';
import { earlierReloadsIn, listedFields, readsUnderLock } from './earlier-locks';
import { keyCode, type LockGuard, planGuardsForCall } from './guards';
import { type LoopKeys, loopKeysOf } from './lock-order';
import { transactionContextOf } from './observed-transactions';
import type { CallPathLink } from './paths';
import { changedFieldsOf, type RowKey, structOf, traceOf } from './rows';
import { type RaceProject, schemaOfTable } from './scene';
import { wrapClauses } from './wrapper';

const maxLockTargets = 4;

interface GuardWithChildren extends LockGuard {
  /** Child tables whose rows are locked too, if they refer to the locked row. */
  readonly children: readonly string[];
}

interface LockOption {
  readonly table: string;
  readonly guards: readonly GuardWithChildren[];
  readonly cost: number;
}

/** Returns a draft for each lock option of the first failure, combined with the locks that the other failures need. */
export function rowLockDrafts(scene: RaceProject, failures: readonly Evidence[]): readonly Draft[] {
  const [first = [], ...others] = failures.map((evidence) => lockOptionsFor(scene, evidence));
  return first.flatMap((option) => {
    const isBest = option.table === first[0]?.table;
    const more = others.map((options) => {
      const same = options.find(({ table }) => table === option.table);
      return isBest && (!same || same.cost > (options[0]?.cost ?? 0)) ? (options[0] ?? option) : same;
    });
    const guards = [option, ...more].flatMap((each) => each?.guards ?? []);
    if (more.includes(undefined)) return [];
    return (
      draftOf(
        scene,
        guards,
        option.cost,
        lockModeOf(
          'Postgres',
          guards.some((guard) => mustExcludeChildren(guard, guards)),
        ),
      ) ?? []
    );
  });
}

/** Whether the lock has to stop new child rows: the call deletes the row, or reads children that the other call inserts without a lock. */
function mustExcludeChildren({ trace: { scene, call, other, evidence }, table, reads }: LockGuard, guards: readonly LockGuard[]): boolean {
  if (insertsChildBeforeRead(call, table, evidence)) return false;
  if (deletesFrom(call, table)) return true;
  const rival = traceOf(scene, evidence, other);
  const takesLock = (step: ObservedStep) =>
    (step.does === 'lock' && step.tables[0] === table) ||
    readsUnderLock(rival, step, table) ||
    rival.pathTo(step).some((frame) => earlierReloadsIn(frame, table).length > 0);
  if (guards.some(({ trace }) => trace.call === other) || other.steps.some(takesLock)) return false;
  return other.steps.some((step) => insertsChild(step, table, evidence) && reads.includes(step.tables[0] ?? ''));
}

function lockOptionsFor(scene: RaceProject, evidence: Evidence): readonly LockOption[] {
  const traces = evidence.calls.map((call) => traceOf(scene, evidence, call));
  const optionsOf = (table: string) =>
    [true, false].flatMap((isWide) => {
      const wanted = traces.flatMap((trace) => planGuardsForCall(trace, table, isWide));
      const built = wanted.filter((guard) => guard !== undefined);
      const guards = built.map((guard) => ({ ...guard, children: childrenToLock(guard, built) }));
      const cost =
        (guards.length < wanted.length ? draftCosts.partial : 0) + (guards.some(({ spansLoop }) => spansLoop) ? draftCosts.loop : 0);
      const needed = guards.filter(({ trace }) => !waitsByForeignKey(trace.call, table, evidence));
      if (needed.length === 0 || needed.length === guards.length) return guards.length > 0 ? [{ table, guards, cost }] : [];
      return [
        { table, guards: needed, cost },
        { table, guards, cost: cost + draftCosts.needless },
      ];
    });
  return lockTargetsOf(evidence)
    .map(optionsOf)
    .filter(({ length }) => length > 0)
    .slice(0, maxLockTargets)
    .flatMap((options, guess) =>
      options.map((option) => ({ ...option, cost: draftCosts.lock + option.cost + guess * draftCosts.laterGuess })),
    )
    .sort((x, y) => x.cost - y.cost);
}

/**
 * Returns the child tables that need their own lock. The foreign key makes an insert of a child wait for the parent's lock, but not an
 * update or a delete.
 */
function childrenToLock({ trace: { other, evidence }, table, reads }: LockGuard, guards: readonly LockGuard[]): readonly string[] {
  if (guards.some(({ trace }) => trace.call === other) || other.steps.some((step) => writesTo(step, table))) return [];
  return [...new Set(reads)].filter((child) => {
    const { references = {}, changed = {} } = evidence.tables[child] ?? {};
    const isChanged = other.steps.some((step) => writesTo(step, child) && (step.does !== 'insert' || Object.keys(changed).length > 0));
    return isChanged && Object.values(references).includes(table);
  });
}

function draftOf(scene: RaceProject, guards: readonly GuardWithChildren[], cost: number, mode: LockMode): Draft | undefined {
  const built = [...groupBy(guards, (guard) => guard.clause.def).values()].map((some) => addLocksToFunction(some, mode));
  if (built.includes(undefined)) return undefined;
  const moved = built.flatMap((each) => (each?.movesEffect ? each.name : []));
  const tables = [...new Set(guards.flatMap(({ table }) => (table === advisoryLockTarget ? [] : `\`${table}\``)))];
  const rows = `the ${joinWithAnd(tables)} row${tables.length > 1 ? 's' : ''}`;
  const where = `in ${joinWithAnd(built.flatMap((each) => each?.name ?? []))}`;
  const isKeyless = !scene.isSqlite && guards.some(({ lock }) => lock.by === 'name' && !lock.key);
  const ordered = (scene.isSqlite ? [] : guards).flatMap((guard) => {
    const rounds = loopKeysOf(guard);
    return rounds ? { guard, edits: rounds === 'unknown' ? [] : lockBeforeLoop(scene, guard, rounds, mode) } : [];
  });
  const unordered = new Set(ordered.flatMap(({ guard, edits }) => (edits.length === 0 ? guard.table : [])));
  const reloading = guards.filter(({ lock }) => isOneOf(lock.by, 'heads', 'reload', 'earlier reload'));
  const onRows = `${reloading.length > 0 ? 'Reload' : 'Lock'} ${rows} with ${mode}`;
  const how = tables.length > 0 ? onRows : 'Check and write under an advisory lock';
  const harmAt = (guard: LockGuard) =>
    reloadHarmsOf(
      scene.project.code,
      guard.file,
      guard.call,
      schemaOfTable(scene, guard.table.replace(/^.*\./, ''), guard.file),
      changedFieldsOf(guard, guard.table),
      scene.unedited?.code,
    )[0]?.reason;
  const slow = built.find((each) => each?.slow)?.slow;
  return {
    kind: 'row-lock',
    title: `${scene.isSqlite ? 'Check and write in one immediate transaction,' : how} ${where}`,
    tables: guards.map(({ table }) => table),
    harm: slow
      ? `it would hold the lock and a connection during \`${calledName(slow.e)}\`, which is slow.`
      : reloading.map(harmAt).find(Boolean),
    caveats: [
      ...moved.map(movedEffectCaveat),
      ...(isKeyless ? [keylessLockCaveat] : []),
      ...[...unordered].map(loopOrderCaveat),
      ...(reloading.length > 0 ? [reloadCaveat] : []),
      ...new Set(built.flatMap((each) => each?.caveats ?? [])),
    ],
    edits: [...built, ...ordered].flatMap((each) => each?.edits ?? []),
    cost: cost + (moved.length > 0 ? draftCosts.movesEffect : 0),
  };
}

/** Returns edits that lock the rows of all iterations, in key order, before the loop. */
function lockBeforeLoop(scene: RaceProject, guard: LockGuard, { link, statement, keys }: LoopKeys, mode: LockMode): readonly FileEdit[] {
  const { file } = link;
  const setting = transactionContextOf([link]);
  if (!setting || !schemaOfTable(scene, guard.table, file)) return [];
  const needed: FileEdit[] = [];
  const ids = freshName(file, statement, 'ids');
  const locks = lockCodeGenerator(setting, { ...guard, ...link, children: [] }, mode, needed).allOf(ids);
  return [
    ...toFileEdits(file, [insertAbove(file, statement.range.start, [lockOrderComment, `${ids} = ${keys}`, ...locks, ''].join('\n'))]),
    ...needed,
  ];
}

const loopOrderCaveat = (table: string): string =>
  `A loop locks \`${table}\` rows one by one in one transaction. Sort it by their key, or two calls can deadlock.`;

const keylessLockCaveat = 'The check compares ranges across the whole table, so all these calls wait for one lock.';

export const movedEffectCaveat = (name: string): string =>
  `A broadcast, mail or request in ${name} now runs before the commit. Move it behind the transaction if it can wait.`;

export const functionLabelOf = ({ clause: { def } }: CallPathLink): string => `\`${lastPart(def.module.name)}.${def.name}/${def.arity}\``;

/** Builds the edits that add locks and a transaction to one function. All `guards` must belong to that function. */
function addLocksToFunction(guards: readonly GuardWithChildren[], mode: LockMode) {
  const [first, setting] = [guards[0] as GuardWithChildren, transactionContextOf(guards)];
  if (!setting) return undefined;
  const { file } = setting;
  const needed: FileEdit[] = [];
  const fieldsOf = (table: string) => [...new Set(guards.flatMap((each) => (each.table === table ? changedFieldsOf(each, table) : [])))];
  const writer = (guard: GuardWithChildren) => lockCodeGenerator(setting, guard, mode, needed, fieldsOf(guard.table));
  for (const { lock, table } of guards) {
    const lists = lock.by === 'earlier reload' ? lock.lists : [];
    needed.push(
      ...toFileEdits(
        file,
        lists.map((list) => replaceCode(file, list.range, fieldListCode([...new Set([...listedFields(list), ...fieldsOf(table)])]))),
      ),
    );
  }

  const heads = guards.find(({ lock }) => lock.by === 'heads');
  const wrapped = heads?.lock.by === 'heads' ? [wrapClauses(setting, first.clause.def, heads.lock.indexes, writer(heads).reloads)] : [];
  const others = guards.filter(({ table, lock }) => table !== heads?.table && lock.by !== 'earlier reload');
  const inBodies = groupBy(others, (guard) => guard.clause);
  const enclosed = [...inBodies.values()].map((all) => {
    const operations = all.flatMap((guard) => guard.operations);
    const statements = statementsAround(file, operations);
    const ordered = [...groupBy(all, ({ table }) => table).values()].map((same) => ({
      ...(same.find(({ lock }) => lock.by === 'key') ?? (same[0] as GuardWithChildren)),
      children: [...new Set(same.flatMap(({ children }) => children))],
    }));
    const locks = statements ? ordered.map((guard) => writer(guard).within(statements)) : [undefined];
    if (locks.includes(undefined)) return undefined;
    return wrapInTransaction({
      ...setting,
      operations,
      prelude: locks.flatMap((each) => each?.prelude ?? []),
      edits: locks.flatMap((each) => each?.edits ?? []),
      isInTransaction: heads !== undefined || all.every(({ isInTransaction }) => isInTransaction),
    });
  });
  const parts = [...wrapped, ...enclosed];
  if (parts.includes(undefined)) return undefined;
  const edits = [...parts.flatMap((part) => toFileEdits(file, part?.edits ?? [])), ...needed];
  return {
    name: functionLabelOf(first),
    edits,
    slow: slowSiteIn(
      setting.scene,
      file,
      parts.flatMap((part) => part?.held ?? []),
    ),
    caveats: parts.flatMap((part) => part?.caveat ?? []),
    movesEffect: parts.some((part) => part?.movesEffect),
  };
}

/** Generates the statements that take a guard's lock. Appends edits for the imports and helper functions that they use to `needed`. */
function lockCodeGenerator(
  setting: TransactionContext,
  guard: GuardWithChildren,
  mode: LockMode,
  needed: FileEdit[],
  fields: readonly string[] = [],
) {
  const [{ repo }, { scene }] = [setting, guard.trace];
  const { file, call: near, lock } = guard;
  const use = ({ name, edits }: Callable): string => {
    needed.push(...toFileEdits(file, edits));
    return name;
  };
  const macro = (name: 'from' | 'lock') => use(queryMacro(file, near, name));
  const key = guard.trace.evidence.tables[guard.table]?.key ?? 'id';
  const module = schemaOfTable(scene, guard.table.replace(/^.*\./, ''), file);
  const schema = module && aliasedModuleName(file, near, module);
  const all = (source: string, table: string, clauses: (row: string) => string) => {
    const row = freshName(file, near, table.replace(/^.*[._]/, '').charAt(0));
    return `${repo('all', 1)}(${macro('from')}(${row} in ${source}, ${clauses(row)}, lock: "${mode}"))`;
  };
  /** Returns queries that lock the child rows. `filter` is the test on their foreign key, such as `== ^id`. */
  const children = (filter: string): readonly string[] =>
    (scene.isSqlite ? [] : guard.children).flatMap((table) => {
      const child = schemaOfTable(scene, table, file);
      const references = Object.entries(guard.trace.evidence.tables[table]?.references ?? {});
      const [column] = references.find(([, parent]) => parent === guard.table) ?? [];
      return child ? all(aliasedModuleName(file, near, child), table, (row) => `where: ${row}.${column} ${filter}`) : [];
    });
  const byKeys = (column: string, value: string, isList: boolean, more: readonly string[] = []): readonly string[] => {
    if (scene.isSqlite || !schema) return [];
    const filter = `${isList ? 'in' : '=='} ^${value}`;
    if (column === key && !isList) return [`${repo('get', 2)}(${macro('lock')}(${schema}, "${mode}"), ${value})`, ...children(filter)];
    const tests = (row: string) => [`${column} ${filter}`, ...more].map((test) => `${row}.${test}`).join(' and ');
    const where = (row: string) => `where: ${tests(row)}${isList ? `, order_by: ${row}.${key}` : ''}`;
    if (guard.children.length === 0) return [all(schema, guard.table, where)];
    const ids = freshName(file, near, 'locked_ids');
    return [`${ids} = ${all(schema, guard.table, (row) => `${where(row)}, select: ${row}.${key}`)}`, ...children(`in ^${ids}`)];
  };
  const reloads = (names: readonly string[], mayBeNil = false): readonly string[] => [
    ...(names.length > 1 && schema && !scene.isSqlite
      ? [lockOrderComment, ...byKeys(key, `[${names.map((name) => `${name}.${key}`).join(', ')}]`, true)]
      : []),
    ...names.map(
      (name) =>
        `${name} = ${mayBeNil ? `${name} && ` : ''}${use(reloadFunction(setting, near, key, mode))}(${name}, ${fieldListCode(fields)})`,
    ),
    ...(mayBeNil ? [] : names.flatMap((name) => children(`== ^${name}.${key}`))),
  ];

  function within(statements: readonly Expr[]): LockPlacement | undefined {
    if (lock.by === 'heads' || lock.by === 'earlier reload') return undefined;
    if (lock.by === 'callee' || (scene.isSqlite && (lock.by === 'read' || lock.by === 'name'))) return { prelude: [], edits: [] };
    if (lock.by === 'read') {
      const { edit, directives } = addLockToQuery(lock.file, lock.read, mode);
      const isHere = lock.file === file && statements.some(({ range }) => contains(range, lock.read.range));
      needed.push(...toFileEdits(lock.file, [...directives, ...(isHere ? [] : [edit])]));
      return { prelude: [], edits: isHere ? [edit] : [] };
    }
    if (lock.by === 'reload') {
      const [names, isNilable] = [lock.rows.map(({ name }) => name), lock.rows.some((row) => mayBeNil(file, row, statements))];
      const code = reloads(names, isNilable);
      return placeLock(file, statements, lock.rows, code, code);
    }
    if (lock.by === 'name') {
      const name = lock.key ? `${lock.table}:#{${keyCode(guard, lock.key)}}` : lock.table;
      const statement = `${repo('query!', 2)}("SELECT pg_advisory_xact_lock(hashtext($1))", ["${name}"])`;
      const roots = [bindingOf(file, lock.key?.root) ?? []].flat();
      return placeLock(file, statements, roots, [lockWaitComment, `${statement}\n`], [`_locked = ${statement}`]);
    }
    if (!schema) return undefined;
    const values = lock.keys.map((each) => keyCode(guard, each));
    const narrowing = lock.narrowing.filter((each) => !isFromUncheckedLookup(file, each.key));
    const more = narrowing.map((each) => `${each.column} == ^${keyCode(guard, each.key)}`);
    const locks = byKeys(lock.column, values.length > 1 ? `[${values.join(', ')}]` : values.join(), lock.isList || values.length > 1, more);
    if (locks.length === 0) return { prelude: [], edits: [] };
    const keys = [...lock.keys, ...narrowing.map((each) => each.key)];
    const roots = keys.flatMap(({ root }) => bindingOf(file, root) ?? []);
    const code = locks.join('\n');
    const tested = keys.slice(values.length > 1 ? values.length : 0).filter((each) => needsNilTest(guard, each, statements));
    const given = [...new Set(tested.map((each) => keyCode(guard, each).replace(/\.id$/, '')))].join(' && ');
    const ifGiven = locks.length > 1 || code.length > 60 ? `if ${given} do\n  ${indented(code, '  ')}\nend` : `if ${given}, do: ${code}`;
    const steps = locks.map((each) => each.replace(/^(?:\w+ = )?/, (bound) => (bound || '_locked = ') + (given && `${given} && `)));
    return placeLock(
      file,
      statements,
      roots,
      [values.length > 1 ? lockOrderComment : lockWaitComment, `${given ? ifGiven : code}\n`],
      steps,
    );
  }
  return { reloads, within, allOf: (keys: string) => byKeys(key, keys, true) };
}

const lockWaitComment = '# Concurrent calls wait for this lock, and then see what this one has written.';
const lockOrderComment = '# All calls lock these rows in the same order, or they would deadlock.';

/** Whether the row may be `nil`: it is bound by a plain `row = get(id)`, and no later branch or field access rules that out. */
function mayBeNil(file: FileFacts, row: Binding, [first]: readonly Expr[]): boolean {
  const { at, source } = row;
  const [use] = usesOf(file, row);
  if (use && parentOf(file, use)?.kind === 'field' && first && parentOf(file, statementOf(file, use)) === parentOf(file, first))
    return false;
  if (source.from !== 'value' || source.path.length > 0 || (source.expr.kind === 'call' && source.expr.name.endsWith('!'))) return false;
  const bound = parentOf(file, at);
  const isPlain = bound?.kind === 'match' && bound.value === source.expr;
  return isPlain && first !== undefined && parentOf(file, statementOf(file, bound)) === parentOf(file, first);
}

/**
 * Whether the lock needs a `nil` check on its key, since Ecto raises on a `nil` key. True if the original query may be skipped, or the key
 * is an optional value or a field other than `id`.
 */
function needsNilTest(guard: LockGuard, key: RowKey, statements: readonly Expr[]): boolean {
  const { call, pathTo } = guard.trace;
  const bound = bindingOf(guard.file, key.root)?.at ?? key.root;
  const isLocked = ({ id, range }: Expr) => id > bound.id && statements.some((each) => contains(each.range, range));
  const branches = (each: CallPathLink) =>
    conditionsOf(each.file, each.call).some(([test]) => each.clause !== guard.clause || isLocked(test));
  const maySkip = call.steps.some((step) => step.does === 'read' && pathTo(step).slice(guard.at).some(branches));
  if (key.fields.join() === 'id' && structOf(parentOf(guard.file, bound))) return false;
  return maySkip || (key.fields.at(-1) ?? 'id') !== 'id' || isFromUncheckedLookup(guard.file, key);
}

/** Whether the key comes from an unchecked lookup such as `params["id"]`, and so may be `nil`. */
function isFromUncheckedLookup(file: FileFacts, { root, fields }: RowKey): boolean {
  const source = bindingOf(file, root)?.source;
  if (fields.length > 0 || source?.from !== 'value' || !hasPart(source.expr, (e) => e.kind === 'access' || calledName(e).endsWith('.get')))
    return false;
  const isKey = (test?: Expr) => test && [root, source.expr].some(({ range }) => textOf(file, range) === textOf(file, test.range));
  return ![...ancestorPairsOf(file, source.expr)].some(([above, below]) =>
    above.kind === 'if'
      ? !above.unless && below === above.consequent && isKey(above.condition)
      : above.kind === 'cond' && above.clauses.some((clause) => clause === below && isKey(clause.patterns[0])),
  );
}
