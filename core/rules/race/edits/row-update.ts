/** Chooses the edits for a lost update in a row, and adds the conflicts that come from the request around it. */

import type { ExprInFile } from '../../../analysis/calls/references';
import type { CallEffect } from '../../../analysis/requests/call-effects';
import { type RepeatRisk, riskAt } from '../../../analysis/requests/outside-checks';
import { repeatRisksOf, unlessTooLarge } from '../../../analysis/requests/repeat-risks';
import { requestAround } from '../../../analysis/requests/request-trace';
import { type Code, codeAround } from '../../../analysis/summaries/project-code';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { dependenciesOf, precedes, sameValue } from '../../../analysis/values/data-flow';
import { ancestorsOf, type FileFacts, functionClauseOf, onceFor, textOf } from '../../../elixir/facts';
import { atomOrTagOf, calledModuleOf, descendants, type Expr, isEnumeration, pairsOf, valueOfPair } from '../../../elixir/ir';
import { isMulti } from '../../../libraries/ecto';
import { hasConflicts, withConflicts } from '../../../lint/conflicts';
import { type Attempt, isReason } from '../../../lint/edits/attempt';
import { conflictAt } from '../../../lint/edits/places';
import { repeatConflicts } from '../../../lint/edits/repeats';
import type { Conflict, Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { distinctBy } from '../../../text/collections';
import { contains } from '../../../text/positions';
import { hasRepoFunction } from '../analysis/repos';
import { fieldChecksBefore } from '../analysis/row-checks';
import { columnsSetBy } from '../analysis/row-columns';
import { callerCheckOf, fieldSetInMemory } from '../analysis/row-history';
import { type FieldUpdate, fieldUpdates, isCountingEdit, mapUpdates } from '../analysis/row-updates';
import { otherColumnsOf, type RowSum, soundCuresOf } from '../analysis/sound-cures';
import { schemaOfRow } from './ecto-query';
import type { RowLock } from './lock-context';
import { transactionAround } from './locking/effects';
import { reloadHarmsOf, usesQueryPrefixes } from './locking/reload';
import { scopeAround } from './locking/scope';
import { isValidatedDebit } from './locking/validated-debit';
import { relyingOnEcto } from './repo-functions';
import { rowIncrementSuggestions } from './row-increment';
import { bestRowLockOf, rowLocksOf } from './row-lock';
import type { RowWrite } from './row-reload';

interface RowRace {
  readonly file: FileFacts;
  readonly project: ProjectFacts | undefined;
  readonly write: RowWrite;
  /** The numbers that the update adds to. */
  readonly sums: readonly FieldUpdate[];
  /** Those, and the maps in which it changes keys. */
  readonly fields: readonly string[];
  /** Whether a repetition changes the row again. Putting the same key into a map twice does not. */
  readonly counts: boolean;
  /** The comparisons of `fields` in the update's own function. */
  readonly checks: readonly Expr[];
}

const requestOf = onceFor(({ file, project, write, fields }: RowRace) =>
  requestAround(codeAround(file, project), [write.update, file], fields),
);

/** What an edit protects. */
interface Protection extends Pick<RowLock, 'writes' | 'covers'> {
  readonly by: 'lock' | 'increment';
  readonly hasOwnConflicts: boolean;
}

export function rowUpdateEditsOf(file: FileFacts, project: ProjectFacts | undefined, write: RowWrite): Attempt {
  const { update, row } = write;
  const code = codeAround(file, project);
  const all = fieldUpdates(file, project);
  const isOwn = (each: RowWrite): boolean => each.update === update && sameValue(file, each.row, row);
  const [sums, maps] = [all.filter(isOwn), mapUpdates(file, project).filter(isOwn)];
  const fields = [...sums, ...maps].map(({ field }) => field);
  const partners = partnersOf(file, project, write, all);
  const race: RowRace = {
    file,
    project,
    write,
    sums,
    fields,
    counts: sums.length > 0 || maps.some(({ value, field }) => isCountingEdit(file, value, field)),
    checks: [write, ...partners].flatMap((each) => fields.flatMap((field) => fieldChecksBefore(code, file, each.update, field))),
  };
  const increments = partners.length > 0 ? [] : incrementsOf(race);
  const isIncrementReady = increments.some((each) => !hasConflicts(each));
  if (isIncrementReady && !write.read) return increments;
  const locks = bestRowLockOf(rowLocksOf(file, project, { ...write, partners, guarded: race.checks }), (lock) =>
    conflictsOf(race, { ...lock, by: 'lock', hasOwnConflicts: hasConflicts(lock.suggestion) }),
  );
  if (isReason(locks)) return increments.length > 0 ? increments : locks;
  return isIncrementReady ? [...increments, ...locks] : [...locks, ...increments];
}

/** The updates of the same field in other rows of the same schema, on one path through the function: the other side of a transfer. */
function partnersOf(file: FileFacts, project: ProjectFacts | undefined, { update, row, field }: RowWrite, all: readonly FieldUpdate[]) {
  const schemaOf = (e: Expr) => schemaOfRow(codeAround(file, project), file, e).module;
  const found = all.filter(
    (other) =>
      other.field === field &&
      functionClauseOf(file, other.update) === functionClauseOf(file, update) &&
      (precedes(file, update, other.update) || precedes(file, other.update, update)) &&
      other.update !== update &&
      !sameValue(file, other.row, row) &&
      textOf(file, other.row.range) !== textOf(file, row.range) &&
      new Set([row, other.row].flatMap((e) => schemaOf(e) ?? [])).size < 2,
  );
  return distinctBy(found, (each) => each.update.id);
}

function incrementsOf(race: RowRace): readonly Suggestion[] {
  const { file, project, write, sums, checks } = race;
  const { update, row, field } = write;
  const code = codeAround(file, project);
  const built = sums[0] ? rowIncrementSuggestions(file, project, sums[0], checks) : [];
  if (built.length === 0) return [];
  const schema = schemaOfRow(code, file, row);
  const isUnsafe =
    usesQueryPrefixes(code) ||
    reloadHarmsOf(code, file, update, schema.module, [field]).length > 0 ||
    !hasRepoFunction(code, file, calledModuleOf(update) ?? '', 'update_all', 2) ||
    // An increment uses the stored value, so like a reload it would discard changes made in memory.
    fieldSetInMemory(code, [[row, file]], (each) => !schema.unloaded?.includes(each));
  if (isUnsafe) return [];
  // In a `cond`, later conditions also depend on the check, and they would run before the query repeats it.
  const isFollowedByTest = (check: Expr): boolean => conditionsOf(file, update).some(([test]) => test.range.start >= check.range.end);
  const isInQuery = (e: Expr, name?: string): boolean =>
    name === field && checks.some((test) => dependenciesOf(file, test).has(e) && !isFollowedByTest(test));
  return withConflicts(
    conflictsOf(race, { writes: [write], covers: isInQuery, by: 'increment', hasOwnConflicts: false }),
    relyingOnEcto(scopeAround(file, project), file, [update], built),
  );
}

/** The lines because of which an edit may let a repeated request count twice, or pass a limit. */
function conflictsOf(race: RowRace, protection: Protection): readonly Conflict[] {
  const risks = unlessTooLarge([race.write.update, race.file], () => risksOf(race, protection));
  return protection.by === 'lock'
    ? [...repeatConflicts(risks, 'the lock'), ...loopConflictsOf(race)]
    : repeatConflicts(risks, 'the atomic update');
}

/** A loop that runs in one transaction holds the locks of all its rounds. A Multi runs its steps in one, wherever it is built. */
function loopConflictsOf(race: RowRace): readonly Conflict[] {
  const request = requestOf(race);
  const isInMulti = ([e]: ExprInFile): boolean => e.kind === 'call' && isMulti(e);
  const enclosed = request.sites
    .filter((site) => isInMulti(site) || transactionAround(site[1], site[0]))
    .map((site) => [site, request.callsFrom(site)] as const);
  const loops = enclosed.flatMap(([outer, calls]) =>
    calls.flatMap((site) => {
      const [e, file] = site;
      const loop = [...ancestorsOf(file, e)].find(
        (above) => isEnumeration(above) && !(above.kind === 'call' && above.args[0] && contains(above.args[0].range, e.range)),
      );
      return loop && (site !== outer || isInMulti(site) || transactionAround(file, loop)) ? [[loop, file] as const] : [];
    }),
  );
  const advice =
    'This loop locks rows one by one in one transaction. Sort it by their ids, or two calls can deadlock, and let no row occur twice.';
  return loops.slice(0, 1).map(([loop, file]) => conflictAt(file, loop, advice));
}

function risksOf(race: RowRace, { writes, covers: isCovered, by, hasOwnConflicts }: Protection): readonly RepeatRisk[] {
  const { file, project, write, sums, fields, counts, checks } = race;
  const [code, request] = [codeAround(file, project), requestOf(race)];
  const isRechecked =
    checks.some((test) => [...dependenciesOf(file, test)].some((e) => fields.some((field) => isCovered(e, field)))) ||
    (sums[0] !== undefined && isValidatedDebit(scopeAround(file, project), file, sums[0]));
  const sum: RowSum = {
    update: write.update,
    reads: writes.flatMap(({ read }) => read ?? []),
    partners: writes.map(({ update }) => update).filter((update) => update !== write.update),
    fields,
    isRechecked,
    movesBroadcast: hasOwnConflicts,
  };
  const sound = counts ? soundCuresOf(code, file, sum, request) : 'all';
  const columns = otherColumnsOf(code, file, sum).filter((column) => column !== undefined);
  const risks = repeatRisksOf(code, request, {
    sums: isRechecked ? [] : fields,
    columnsOf: (each) => columnsChangedBy(code, each).filter((column) => !fields.includes(column)),
    column: columns.findLast((column) => file.text.includes(column)) ?? columns[0],
    own: [sum.update, ...sum.partners, ...sum.reads],
    isCovered,
    counts,
    isKnownSound: sound === 'all' || (sound === 'lock' && by === 'lock'),
  });
  // The trace of the struct also follows it through assigns, to checks outside the request.
  const isTraced =
    counts && checks.length === 0 && risks.length === 0 && !fieldSetInMemory(code, [[write.row, file]], (each) => fields.includes(each));
  const inCaller = isTraced ? callerCheckOf(code, [write.row, file], write.field) : undefined;
  return inCaller ? [riskAt('limit', inCaller, write.field)] : risks;
}

function columnsChangedBy(code: Code, { kind, at, via }: CallEffect): readonly string[] {
  if (kind !== 'changes') return [];
  const inQuery = [...descendants(at[0])].flatMap((e) => pairsOf(valueOfPair(e, 'set'))).flatMap(({ key }) => atomOrTagOf(key) ?? []);
  const named = [at, via].flatMap(([e, home]) => (e.kind === 'call' && !e.name.includes('insert') ? columnsSetBy(code, home, e) : []));
  return [...inQuery, ...named.filter((column) => column !== undefined)];
}
