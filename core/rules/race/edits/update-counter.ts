/** Replaces an ETS lookup, sum and insert with a single `:ets.update_counter`. */

import { defineFlow } from '../../../analysis/solver/flow';
import { isPureCall } from '../../../analysis/stores/backing';
import type { LostUpdate } from '../../../analysis/stores/lost-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { type Binding, bindingCreatedBy, bindingOf, bindingsUsedOutside, usesOf } from '../../../analysis/values/bindings';
import {
  branchesAround,
  definitionOf,
  dependenciesInFileOf,
  dependenciesOf,
  dependsOn,
  sameValue,
} from '../../../analysis/values/data-flow';
import { isResultUsed, isStatement, statementConsistsOf, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { asOperand } from '../../../analysis/values/templates';
import { callsTo, type FileFacts, onceFor, parentOf } from '../../../elixir/facts';
import {
  bothOrders,
  type Call,
  type Case,
  type Clause,
  callsBelow,
  descendants,
  type Expr,
  isAtom,
  statementsOf,
} from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { clauseCode, codeOf, codeRangeOf, indented, losesComment, removeWithSpaceAfter, replaceCode } from '../../../lint/edits/code';
import { removeUnusedHelpers } from '../../../lint/edits/leftovers';
import { freshName } from '../../../lint/edits/names';
import { conflictAt } from '../../../lint/edits/places';
import { type CriticalStatements, criticalStatementsOf, isKnownBefore } from '../../../lint/edits/sections';
import type { Conflict, Suggestion } from '../../../lint/rule';
import { isOneOf } from '../../../text/one-of';
import { contains, type TextEdit } from '../../../text/positions';
import {
  type CounterStep,
  columnOf,
  type EtsReadContext,
  notFoundClauseOf,
  rowWrittenBy,
  valueBeforeStep,
  type WrittenRow,
} from '../analysis/ets-columns';
import { mirroredOperators, negatedOperators } from '../analysis/row-checks';
import { isKeyedSet } from '../analysis/stores';

export interface CounterEdit extends Suggestion {
  /** Whether the edit only adds a constant, and no other code uses the value read. */
  readonly isPlain: boolean;
}

interface CounterUpdate extends EtsReadContext {
  readonly code: Code;
  readonly write: Call;
  readonly row: WrittenRow;
  readonly section: CriticalStatements;
  /** `sums` are the incremented columns, and `sets` are those set independently of the read. */
  readonly sums: readonly ColumnIncrement[];
  readonly sets: readonly (readonly [at: number, value: Expr])[];
  /** The first element of `sums`. */
  readonly sum: ColumnIncrement;
  /** `lookup` is the `case` on the read that contains the write, and `first` is its clause that inserts a missing row. */
  readonly lookup: Case | undefined;
  readonly first: Clause | undefined;
  /** The arguments of `update_counter` after the operation: the default row, or none. */
  readonly ifMissing: readonly string[];
  /** Code for the value of the `sum` column in the default row. */
  readonly start: string | undefined;
}

interface ColumnIncrement extends CounterStep {
  readonly at: number;
}

/**
 * Suggests `:ets.update_counter`. `all` holds the file's lost updates. Each that could overwrite the count is a conflict.
 */
export function updateCounterSuggestion(
  code: Code,
  file: FileFacts,
  update: LostUpdate,
  all?: readonly LostUpdate[],
): CounterEdit | undefined {
  const counter = counterOf(code, file, update);
  const tests = counter && testsBefore(counter);
  if (!counter || !isKeyedSet(file, update.write.store) || !tests || tests.length > 1) return undefined;
  const edits = tests[0]
    ? clampedIncrementEdits(counter, tests[0])
    : (replaceWriteWithIncrement(counter) ?? incrementInCaseSubject(counter));
  if (!edits) return undefined;
  const isConstant = counter.sums.every(({ by }) => by.kind === 'integer');
  const replaced = counter.section.statements.flatMap(callsBelow).filter((call) => edits.some(({ range }) => contains(range, call.range)));
  const helpers = removeUnusedHelpers(file, replaced, edits);
  const conflicts = all ? [...conflictingWritersOf(counter, all), ...floatAmountsOf(counter)] : [];
  return {
    title: 'Use :ets.update_counter',
    class: 'fix',
    ...(conflicts.length > 0 && { conflicts }),
    caveat: tests[0] ? 'A stored number beyond the limit becomes the limit.' : isConstant ? undefined : 'The amount must be an integer.',
    edits: [...edits, ...helpers],
    isPlain: isConstant && helpers.length === 0 && edits.every(({ newText }) => /^(?::ets\.update_counter\(.*\))?$/.test(newText)),
  };
}

const floatFlow = defineFlow('floats', { crosses: ['result', 'caller'], from: (_file, e, path) => path.length === 0 && isFractional(e) });

/** The first place from which a caller passes a float as the amount. */
const floatAmountsOf = ({ code, file, sums }: CounterUpdate): readonly Conflict[] =>
  sums
    .flatMap(({ by }) => floatFlow.into(file, by, code).sources.slice(0, 1))
    .map(({ at }) => ({ ...at, message: 'This float becomes the amount, on which `:ets.update_counter` raises. Count in integers.' }));

/** The other lost updates in this file that overwrite the count, and the inserts that store a float in it. */
function conflictingWritersOf({ code, file, row, sums }: CounterUpdate, all: readonly LostUpdate[]): readonly Conflict[] {
  const mayBeSame = (other: WrittenRow): boolean => {
    const [own, theirs] = [row, other].map(({ key }) => /^\{?:\w+/.exec(key)?.[0]);
    return other.table === row.table && (own === undefined || theirs === undefined || own === theirs);
  };
  return conflictingWritesIn(all, { code, file }).flatMap((other) =>
    mayBeSame(other) && sums.some(({ at }) => other.columns.has(at)) ? other.conflict : [],
  );
}

/** Returns the rows written by lost updates that `update_counter` cannot replace, and the columns in which an insert stores a float. */
const conflictingWritesIn = onceFor((all: readonly LostUpdate[], { code, file }: Pick<CounterUpdate, 'code' | 'file'>) => {
  const rowsOf = (calls: readonly Call[], advice: string) =>
    calls.flatMap((call) => {
      const row = rowWrittenBy(code, file, call);
      return row ? { ...row, conflict: conflictAt(file, call, advice) } : [];
    });
  const fractional = rowsOf(
    callsTo(file, [':ets.insert/2']),
    'This stores a float, on which `:ets.update_counter` raises. Store an integer.',
  ).flatMap((row) => {
    const columns = new Map([...row.columns].filter(([, value]) => isFractional(definitionOf(file, value))));
    return columns.size > 0 ? { ...row, columns } : [];
  });
  const racy = all.filter((each) => !updateCounterSuggestion(code, file, each)).map(({ write }) => write.call);
  return [...fractional, ...rowsOf(racy, 'This writes back a count that it has read, over any increment in between. Make it atomic too.')];
});

function counterOf(code: Code, file: FileFacts, { read: { call: read }, write: { call: write } }: LostUpdate): CounterUpdate | undefined {
  const [row, section, reading] = [rowWrittenBy(code, file, write), criticalStatementsOf(file, [read, write]), { code, file, read }];
  if (!row || !section || !statementConsistsOf(statementOf(file, write), write)) return undefined;
  const columns = [...row.columns].map(([at, value]) => ({ at, value, old: columnOf(reading, value) }));
  if (columns.some(({ at, value, old }) => (old ? old.at !== at : dependsOn(file, value, read)))) return undefined;
  const sums = columns.flatMap(({ at, old }) => (old?.step ? { at, ...old.step } : []));
  const [sum] = sums;
  if (!sum || sums.some(({ by }) => dependenciesInFileOf(file, by).some(isFractional))) return undefined;

  const parent = parentOf(file, read);
  const lookup = parent?.kind === 'case' && contains(parent.range, write.range) ? parent : undefined;
  const missing = lookup && notFoundClauseOf(lookup.clauses);
  const [opening] = missing ? statementsOf(missing.body) : [];
  const initial = opening?.kind === 'call' ? rowWrittenBy(code, file, opening) : undefined;
  const isFirst = initial?.table === row.table && initial.key === row.key && initial.columns.size >= row.columns.size;
  // Any other write would stay a race.
  const writes = section.statements.flatMap(callsBelow).filter((call) => call.name === write.name || call.module === ':ets');
  if (writes.some((call) => call !== read && call !== write && !(isFirst && call === opening))) return undefined;

  const defaults = isFirst
    ? [...initial.columns].map(([at, value]) => {
        const step = sums.find((each) => each.at === at);
        return step ? valueBeforeStep(file, value, step) : codeOf(file, value.range);
      })
    : columns.map(({ value, old }) => (old ? old.missing : codeOf(file, value.range)));
  const start = defaults[sum.at - 1];
  const hasDefault = isFirst || (!lookup && columns.some(({ old }) => old?.missing !== undefined));
  if (hasDefault && (defaults.includes(undefined) || !(isFirst || row.inserts) || /^nil$|\d\.\d/.test(start ?? ''))) return undefined;
  const sets = columns.flatMap(({ at, value, old }) => (old ? [] : [[at, value] as const]));
  const ifMissing = hasDefault ? [`{${[row.key, ...defaults].join(', ')}}`] : [];
  return { ...reading, write, row, section, sums, sum, sets, lookup, first: isFirst ? missing : undefined, ifMissing, start };
}

const isFractional = (e: Expr): boolean => e.kind === 'float' || (e.kind === 'binary' && e.operator === '/');

/** A condition, and the truth value it must have for the write to run. */
type WriteCondition = readonly [condition: Expr, holds: boolean];

/** Returns the conditions that guard the write within the section. Undefined if a pattern match decides whether it runs. */
function testsBefore({ file, write, section, lookup }: CounterUpdate): readonly WriteCondition[] | undefined {
  const tests: WriteCondition[] = [];
  for (const { branch, within } of branchesAround(file, write)) {
    if (!contains(section.range, branch.range)) break;
    if (branch.kind === 'if') tests.push([branch.condition, within === branch.consequent]);
    else if (branch.kind === 'cond' || branch === lookup) {
      for (const clause of branch.clauses.filter(({ id, range }) => id === within.id || range.start < within.range.start)) {
        const condition = branch.kind === 'cond' ? clause.patterns[0] : clause.guard;
        if (branch === lookup && clause !== notFoundClauseOf(branch.clauses) && !takesAnyRow(clause.patterns[0])) return undefined;
        if (condition && !isAtom(condition, 'true')) tests.push([condition, clause === within]);
      }
    } else return undefined;
  }
  return tests;
}

const takesAnyRow = (pattern: Expr | undefined): boolean =>
  pattern !== undefined &&
  ![...descendants(pattern)].some((e) => isOneOf(e.kind, 'integer', 'string', 'map') || (e.kind === 'atom' && e.value !== 'ok'));

export const signedAmountCode = (file: FileFacts, { by, subtracts }: CounterStep): string =>
  subtracts ? `-${asOperand(codeOf(file, by.range))}` : codeOf(file, by.range);

export const oldValueCode = (file: FileFacts, sum: string, { by, subtracts }: CounterStep): string =>
  `${sum} ${subtracts ? '+' : '-'} ${asOperand(codeOf(file, by.range))}`;

const updateCounterCode = ({ row, ifMissing }: CounterUpdate, operation: string): string =>
  `:ets.update_counter(${[row.table, row.key, operation, ...ifMissing].join(', ')})`;

const itemOrListCode = (items: readonly string[]): string => (items.length === 1 ? items.join() : `[${items.join(', ')}]`);

const incrementCode = (counter: CounterUpdate): string =>
  updateCounterCode(counter, itemOrListCode(counter.sums.map((sum) => `{${sum.at + 1}, ${signedAmountCode(counter.file, sum)}}`)));

/** Returns the lines still needed after `update_counter`: an update of the other columns, and the write's result. */
function restOfWrite({ file, write, row, sets }: CounterUpdate): readonly string[] {
  const changes = sets.map(([at, value]) => `{${at + 1}, ${codeOf(file, value.range)}}`);
  const setting = changes.length > 0 ? [`:ets.update_element(${row.table}, ${row.key}, ${itemOrListCode(changes)})`] : [];
  const isReturned = isResultUsed(file, write) && statementOf(file, write) === write;
  return isReturned && (setting.length === 0 || row.result !== 'true') ? [...setting, row.result] : setting;
}

/** Replaces the write with `update_counter`, binds the values that later code uses, and removes the statements that computed the sum. */
function replaceWriteWithIncrement(counter: CounterUpdate): readonly TextEdit[] | undefined {
  const { file, read, write, row, section, sums, sum, lookup, first } = counter;
  const own = lookup?.clauses.find(({ body }) => contains(body.range, write.range));
  const statements = own ? statementsOf(own.body) : section.statements;
  const written = statementOf(file, write);
  const inputs = new Set(write.args.flatMap((arg) => [...dependenciesOf(file, arg)]));
  const feeds = (e: Expr): boolean =>
    e.kind === 'match' && e !== written && (contains(e.range, read.range) || (inputs.has(e.value) && dependsOn(file, e.value, read)));
  const steps = statements.filter(feeds);
  if (!statements.includes(written) || steps.some(({ range }) => losesComment(file, range))) return undefined;
  if (!own && ![...steps, written].some(({ range }) => contains(range, read.range))) return undefined;

  const remaining = (binding: Binding) =>
    usesOf(file, binding).filter(({ range }) => ![...steps, written].some((e) => contains(e.range, range)));
  const bindings = [...steps, ...(own?.patterns ?? [])].flatMap((e) =>
    [...descendants(e)].flatMap((part) => bindingCreatedBy(file, part) ?? []),
  );
  const uses = bindings.flatMap(remaining);
  const isSum = (e: Expr | undefined): boolean => isNewCounterValue(counter, e);
  if (uses.some((use) => sums.length > 1 || use.range.start < written.range.start || columnOf(counter, use)?.at !== sum.at))
    return undefined;
  const repeated = uses.map((use) => parentOf(file, use)).filter((e): e is Expr => e?.kind === 'binary' && isSum(e));
  const olds = uses.filter((use) => !isSum(use) && !repeated.includes(parentOf(file, use) as Expr));
  const named = uses.find(isSum)?.name;
  const [old] = olds;
  if (olds.some((use) => use.name !== old?.name || columnOf(counter, use)?.step) || uses.some((use) => isSum(use) && use.name !== named))
    return undefined;

  const total = named ?? (repeated[0] && freshName(file, write, `new_${uses[0]?.name}`));
  const [result, later] = statementsAfter(file, written);
  // If the total is only returned, return the call directly instead of `total = …; total`.
  const isResult =
    !later &&
    uses.length === 1 &&
    (isSum(result) || result === old) &&
    counter.sets.length === 0 &&
    result !== undefined &&
    !losesComment(file, { start: written.range.end, end: result.range.start });
  const [sumTo, oldTo] = isResult ? [] : [total && `${total} = `, old && `${old.name} = `];
  const lines = [
    old && !total ? [] : (sumTo ?? '') + incrementCode(counter),
    old ? (oldTo ?? '') + oldValueCode(file, total ?? incrementCode(counter), sum) : [],
    restOfWrite(counter),
  ].flat();
  const edits = [
    ...steps.map(({ range }) => removeWithSpaceAfter(file, range)),
    replaceCode(file, { start: written.range.start, end: (isResult ? result : written).range.end }, lines.join('\n')),
    ...(isResult ? [] : repeated.map(({ range }) => replace(range, total ?? ''))),
  ];
  if (!lookup || !own) return edits;
  // With no clause that inserts a missing row, keep the lookup as an existence check.
  if (!first) return [...edits, ...underscoreUnusedBindings(counter, own, bindings)];

  const isKeyBound = bindings.some((binding) => binding.name === row.key);
  const body = codeOf(file, codeRangeOf(own.body), edits);
  if (lookup.clauses.length > 2 || (isKeyBound && !isKeyPassedToRead(counter)) || losesComment(file, lookup.range, [codeRangeOf(own.body)]))
    return undefined;
  const isInline = statementOf(file, lookup) === lookup || !body.includes('\n');
  return isInline && branchesContinueAlike(counter) ? [replaceCode(file, lookup.range, body)] : undefined;
}

const isKeyPassedToRead = ({ file, read, row }: CounterUpdate): boolean => read.args.some(({ range }) => codeOf(file, range) === row.key);

/** Returns edits that prefix the row pattern's now unused variables with an underscore. */
function underscoreUnusedBindings(
  { row }: CounterUpdate,
  { patterns: [pattern] }: Clause,
  bindings: readonly Binding[],
): readonly TextEdit[] {
  const gone = bindings.filter(({ at, name }) => pattern && contains(pattern.range, at.range) && !name.startsWith('_') && name !== row.key);
  return gone.map(({ at, name }) => replace(at.range, `_${name}`));
}

/** Whether the code after the initial insert equals the code after the write, with the initial value substituted for the sum. */
function branchesContinueAlike(counter: CounterUpdate): boolean {
  const { code, file, write, sum, first } = counter;
  const [opening] = first ? statementsOf(first.body) : [];
  const initial = opening?.kind === 'call' ? rowWrittenBy(code, file, opening)?.columns.get(sum.at) : undefined;
  const after = (statement: Expr | undefined): string => {
    const rest = statement ? statementsAfter(file, statement) : [];
    const firstValues = (e: Expr) =>
      [...descendants(e)].flatMap((part) =>
        initial && isNewCounterValue(counter, part) ? replace(part.range, codeOf(file, initial.range)) : [],
      );
    return rest.map((e) => codeOf(file, e.range, firstValues(e))).join('\n');
  };
  return after(opening) === after(statementOf(file, write));
}

/** Whether `e` is the new value of the first incremented column. */
function isNewCounterValue(counter: CounterUpdate, e: Expr | undefined): boolean {
  const [{ at, step } = { at: 0, step: undefined }, { sum }] = [columnOf(counter, e), counter];
  return at === sum.at && step?.subtracts === sum.subtracts && sameValue(counter.file, step.by, sum.by);
}

/** Keeps the `case`, but matches on the counter's old value. Needed if the branch for a missing row does something different. */
function incrementInCaseSubject(counter: CounterUpdate): readonly TextEdit[] | undefined {
  const { sum, sums } = counter;
  if (sums.length > 1 || sum.by.kind !== 'integer') return undefined;
  return caseOnOldValue(counter, oldValueCode(counter.file, incrementCode(counter), sum), (old) => old);
}

/**
 * Rewrites a step of 1 that is guarded by a limit. `update_counter` clamps at the limit, and also returns the old value for the existing
 * check.
 */
function clampedIncrementEdits(counter: CounterUpdate, test: WriteCondition): readonly TextEdit[] | undefined {
  const { code, file, read, write, section, sums, sum, sets, lookup, start } = counter;
  const limit = !sums[1] && sets.length === 0 && sum.by.kind === 'integer' && sum.by.value === 1 ? limitOf(counter, test) : undefined;
  // If the default is already at the limit, `update_counter` would insert a row that the original code refuses.
  if (limit === undefined || limit === start) return undefined;
  const operation = `[{${sum.at + 1}, 0}, {${sum.at + 1}, ${signedAmountCode(file, sum)}, ${limit}, ${limit}}]`;
  if (lookup) return caseOnOldValue(counter, updateCounterCode(counter, operation), (old) => (old === '_' ? old : `[${old}, _]`));
  const [reads, ...later] = section.statements;
  const [old, other] = reads?.kind === 'match' ? bindingsUsedOutside(file, [reads], reads.range) : [];
  const use = old && usesOf(file, old)[0];
  const mayFail = later.slice(0, -1).some((e) => callsBelow(e).some((call) => call.name === 'raise' || !isPureCall(code, call)));
  if (!reads || !old || other || columnOf(counter, use)?.at !== sum.at || columnOf(counter, use)?.step || mayFail) return undefined;
  if (!contains(reads.range, read.range) || losesComment(file, reads.range)) return undefined;
  return [
    replaceCode(file, reads.range, `[${old.name}, _] = ${updateCounterCode(counter, operation)}`),
    ...removeWriteEdits(counter, write),
  ];
}

/** Returns code for the highest value that the check lets the counter reach, or the lowest if it counts down. */
function limitOf(counter: CounterUpdate, [condition, holds]: WriteCondition): string | undefined {
  const { file, read, section, sum } = counter;
  if (condition.kind !== 'binary') return undefined;
  for (const [value, limit] of bothOrders(condition)) {
    const [column, given] = [
      columnOf(counter, value),
      value === condition.left ? condition.operator : mirroredOperators[condition.operator],
    ];
    const operator = holds ? given : negatedOperators[given ?? ''];
    if (column?.at !== sum.at || !operator?.startsWith(sum.subtracts ? '>' : '<') || !negatedOperators[operator]) continue;
    if (dependsOn(file, limit, read) || !isKnownBefore(file, limit, section) || dependenciesInFileOf(file, limit).some(isFractional))
      continue;
    if (column.step && !sameValue(file, column.step.by, sum.by)) continue;
    const beyond = (Number(operator.endsWith('=')) - Number(column.step !== undefined)) * (sum.subtracts ? -1 : 1);
    if (beyond === 0) return codeOf(file, limit.range);
    return limit.kind === 'integer' ? String(limit.value + beyond) : `${codeOf(file, limit.range)} ${beyond > 0 ? '+' : '-'} 1`;
  }
  return undefined;
}

/** Removes a write that `update_counter` replaces, and any sum variable that only it used. */
function removeWriteEdits(counter: CounterUpdate, write: Call): readonly TextEdit[] {
  const { file, row } = counter;
  const statement = statementOf(file, write);
  const parent = parentOf(file, statement);
  const sums = [...descendants(write)].flatMap((e) => {
    const binding = columnOf(counter, e)?.step && bindingOf(file, e);
    const match = binding && usesOf(file, binding).length === 1 ? parentOf(file, binding.at) : undefined;
    return match?.kind === 'match' ? removeWithSpaceAfter(file, match.range) : [];
  });
  const isLone = parent?.kind === 'if' && !(parent.consequent && parent.alternative) && !isResultUsed(file, parent);
  const gone = isLone ? parent : statement;
  return [...sums, isStatement(file, gone) ? removeWithSpaceAfter(file, gone.range) : replace(gone.range, row.result)];
}

/** Rewrites the lookup's `case` to match on the counter's old value instead of on the row. */
function caseOnOldValue(counter: CounterUpdate, subject: string, patternFor: (old: string) => string): readonly TextEdit[] | undefined {
  const { file, write, sum, sets, lookup, first, start } = counter;
  const opening = first && statementsOf(first.body)[0];
  if (!lookup || !first || opening?.kind !== 'call' || !start || sets.length > 0) return undefined;
  const found = lookup.clauses.filter((clause) => clause !== first);
  const bodies = lookup.clauses.map(({ body }) => codeRangeOf(body));
  if (losesComment(file, lookup.range, bodies)) return undefined;
  const edits = [...removeWriteEdits(counter, write), ...removeWriteEdits(counter, opening)];
  const bodyOf = ({ body }: Clause): string =>
    codeOf(
      file,
      codeRangeOf(body),
      edits.filter(({ range }) => contains(body.range, range) || contains(body.range, { start: range.start, end: range.start })),
    );
  const heads = found.map((clause) => {
    const used = clause.patterns.flatMap((pattern) => bindingsUsedOutside(file, [pattern], pattern.range));
    const left = used.filter((each) => usesOf(file, each).some((use) => !edits.some(({ range }) => contains(range, use.range))));
    const isOld = (each: Binding): boolean => columnOf(counter, usesOf(file, each)[0])?.at === sum.at;
    const guard = clause.guard ? ` when ${codeOf(file, clause.guard.range)}` : '';
    return left.every(isOld) ? patternFor(left[0]?.name ?? '_') + guard : undefined;
  });
  if (heads.includes(undefined) || found.at(-1)?.guard) return undefined;
  const isAlike = branchesContinueAlike(counter);
  if (!isAlike && !/^-?\d+$|^@\w+$/.test(start)) return undefined;
  const clauses = [
    ...(isAlike ? [] : [clauseCode(patternFor(start), bodyOf(first))]),
    ...found.map((clause, at) => clauseCode(heads[at] ?? '', bodyOf(clause))),
  ];
  const [only, other] = found;
  if (isAlike && only && !other && statementOf(file, lookup) === lookup)
    return [replaceCode(file, lookup.range, `${heads[0]} = ${subject}\n${bodyOf(only)}`)];
  const gap = clauses.some((clause) => clause.includes('\n')) ? '\n\n' : '\n';
  return [replaceCode(file, lookup.range, `case ${subject} do\n  ${indented(clauses.join(gap), '  ')}\nend`)];
}
