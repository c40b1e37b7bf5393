/**
 * Finds claims: a row is written because a dirty read found it missing or free, and either the writer does further work or callers that
 * find the row taken are refused.
 */

import { isPureCall } from '../../../analysis/stores/backing';
import type { OperationSite } from '../../../analysis/stores/helper-calls';
import type { Code } from '../../../analysis/summaries/project-code';
import { boundTo } from '../../../analysis/values/bindings';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { branchesOf, dependenciesOf, dependsOn, precedes, resultsOf } from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { clauseMatches } from '../../../analysis/values/pattern-matching';
import { isResultUsed } from '../../../analysis/values/result-branches';
import { ancestorPairsOf, collect, type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Clause, calledName, callsBelow, type Expr, isEmptyList, tupleItems } from '../../../elixir/ir';
import { isDirtyOperation, type RowUpdate, rowReads, rowWrites, sameTerm, transactionAround, updateOf } from './mnesia';

export function rowClaimsIn(code: Code, file: FileFacts): readonly RowUpdate[] {
  const reads = rowReads(file);
  return collect(reads.size > 0 ? rowWrites(file) : [], (write) => {
    const { items, record, call } = write;
    if (!write.transaction && !isDirtyOperation(file, write.operation)) return [];
    const tested = conditionsOf(file, call).flatMap(([condition]) =>
      [...dependenciesOf(file, condition)].flatMap((e) => reads.get(e) ?? []),
    );
    const read = tested.find((each) => {
      const [table, key] = [each.table, each.key ?? each.operation.args.map(each.given)[1]];
      const holders = items.length === 0 ? [...dependenciesOf(file, record)] : each.key ? items.slice(1, 2) : items;
      const isSameRow = table && key && (!items[0] || sameTerm(file, items[0], table)) && holders.some((item) => sameTerm(file, item, key));
      return (
        isSameRow && isDirtyOperation(file, each.operation) && precedes(file, each.call, call) && isClaim(code, file, each, write, items)
      );
    });
    return read ? { ...updateOf(read, write), isClaim: true as const } : [];
  });
}

function isClaim(code: Code, file: FileFacts, read: OperationSite, write: OperationSite, items: readonly Expr[]): boolean {
  const writes = (e: Expr): boolean => callsBelow(e).some(({ name }) => name === write.call.name);
  for (const [branch, within] of ancestorPairsOf(file, write.call)) {
    const [ifMissing, ifFound] = ['[]', '[_]'].map((rows) => isBranchTaken(branch, within, (e) => evaluateAbstractly(file, read, rows, e)));
    const needsMissing = ifFound === false ? ifMissing !== false : ifMissing === true && ifFound === undefined;
    if (!needsMissing && !takesFreeRow(file, read, branch, within, items)) continue;
    const body = within.kind === 'clause' ? within.body : branch.kind === 'with' ? branch.body : within;
    const others = branchesOf(branch).filter((each) => each !== body);
    const [won, lost] = [resultsOf(body), others.filter((each) => !writes(each)).flatMap(resultsOf)];
    const row = new Set(write.call.args.flatMap((arg) => [...dependenciesOf(file, arg)]));
    const isWork = (call: Call): boolean => call !== write.call && call.module !== ':mnesia' && !isPureCall(code, call) && !clockOf(call);
    // Memoisation is not a claim: a hit returns the stored value, and a miss returns the computed one.
    const isMemo =
      lost.some((e) => atomOrTagOf(e) !== 'error' && dependsOn(file, e, read.call)) &&
      won.some((e) => e !== write.call && [...dependenciesOf(file, e)].some((each) => row.has(each) && each.kind !== 'variable'));
    if (isMemo || (others.length > 0 && lost.length === 0)) return false;
    if (
      callsBelow(body).some(
        (call) => isWork(call) && !row.has(call) && !dependsOn(file, call, write.call) && transactionAround(file, write.call) !== call,
      )
    )
      return true;
    const refuses = (e: Expr): boolean => {
      const tag = atomOrTagOf(e);
      if (tag === undefined) return calledName(e) === 'Kernel.raise';
      return isResultUsed(file, branch) && !noOpResultTags.test(tag) && !won.some((each) => atomOrTagOf(each) === tag);
    };
    // Require a row that varies by caller. If all callers write the same row, they are only seeding data.
    return (
      lost.some(refuses) &&
      [...row].some((e) => (e.kind === 'variable' && !boundTo(file, e)) || /^Kernel\.(?:self|node)$/.test(calledName(e)))
    );
  }
  return false;
}

/** Matches result atoms that mean "nothing to do" rather than a refusal. */
const noOpResultTags = /^(?:ok|nil|noop|skip(?:ped)?|ignored?|exists|unchanged)$/;

/** Whether the clause matches an atom in a column and overwrites it, as in `[{:seat, id, nil}] -> write({:seat, id, user})`. */
function takesFreeRow(file: FileFacts, read: OperationSite, branch: Expr, within: Expr, items: readonly Expr[]): boolean {
  const isOnRead = branch.kind === 'case' && (boundTo(file, branch.subject) ?? branch.subject) === read.operation;
  const [pattern] = isOnRead && within.kind === 'clause' ? within.patterns : [];
  const columns = tupleItems(pattern?.kind === 'list' ? pattern.items[0] : undefined);
  return columns.some((column, at) => at > 1 && column.kind === 'atom' && !sameTerm(file, column, items[at] ?? column));
}

/**
 * An abstract value: `[]`, `[_]` (a non-empty list), an atom, `{tag` (a tagged tuple), a number, or `?` (any truthy value). Undefined means
 * unknown.
 */
type AbstractValue = string | undefined;

const truthOf = (value: AbstractValue): boolean | undefined => (value === undefined ? undefined : value !== 'nil' && value !== 'false');

const abstractBoolean = (truth: boolean | undefined): AbstractValue => (truth === undefined ? undefined : String(truth));

function literalOf(e: Expr): AbstractValue {
  if (e.kind === 'atom' || e.kind === 'integer') return String(e.value);
  if (e.kind === 'list') return isEmptyList(e) ? '[]' : '[_]';
  return e.kind === 'tuple' ? `{${atomOrTagOf(e)}` : undefined;
}

/** Evaluates `e` abstractly, assuming that the read returns `rows`. */
function evaluateAbstractly(file: FileFacts, read: OperationSite, rows: AbstractValue, e: Expr | undefined): AbstractValue {
  const of = (part: Expr | undefined): AbstractValue => evaluateAbstractly(file, read, rows, part);
  if (e === read.operation) return rows;
  if (e === read.call) return of(functionClauseOf(file, read.operation)?.clause.body);
  switch (e?.kind) {
    case 'variable':
      return boundTo(file, e) ? of(boundTo(file, e)) : dependsOn(file, e, read.operation) ? '?' : undefined;
    case 'block':
      return of(e.body.at(-1));
    case 'unary':
      return /^(?:not|!)$/.test(e.operator) ? abstractBoolean(negation(truthOf(of(e.operand)))) : undefined;
    case 'case':
      return of(e.clauses.find((clause) => matchesAbstractValue(clause, of(e.subject)) !== false && of(e.subject) !== undefined)?.body);
    case 'binary': {
      const [left, right] = [of(e.left), of(e.right)];
      if (/^(?:and|&&)$/.test(e.operator)) return [left, right].map(truthOf).includes(false) ? 'false' : left && right;
      if (/^(?:or|\|\|)$/.test(e.operator)) return [left, right].map(truthOf).includes(true) ? 'true' : left && right;
      return left && right && abstractBoolean(compare(left, e.operator, right));
    }
    case 'call': {
      const [first, second] = e.args;
      if (e.name === 'match?') return first && abstractBoolean(matchesAbstractValue({ patterns: [first] }, of(second)));
      const [ifEmpty, otherwise] = emptinessTestResults[calledName(e)] ?? [];
      const value = ifEmpty && !second ? of(first) : undefined;
      return value && (value === '[]' || value === 'nil' ? ifEmpty : otherwise);
    }
    default:
      return e && literalOf(e);
  }
}

function compare(left: string, operator: string, right: string): boolean | undefined {
  if (/^[!=]==?$/.test(operator)) return (left === right) === operator.startsWith('=');
  const gap = Number(left) - Number(right);
  return Number.isNaN(gap) ? undefined : { '<': gap < 0, '<=': gap <= 0, '>': gap > 0, '>=': gap >= 0 }[operator];
}

/** For each function: its result for `[]` or `nil`, then its result for any other argument. */
const emptinessTestResults: Readonly<Record<string, readonly [string, string]>> = {
  'Enum.empty?': ['true', 'false'],
  'Enum.any?': ['false', 'true'],
  'Kernel.is_nil': ['true', 'false'],
  'Kernel.length': ['0', '1'],
  'List.first': ['nil', '?'],
};

const negation = (truth: boolean | undefined): boolean | undefined => (truth === undefined ? undefined : !truth);

const matchesAbstractValue = ({ patterns, guard }: Pick<Clause, 'patterns' | 'guard'>, value: AbstractValue): boolean | undefined =>
  value === undefined ? undefined : clauseMatches({ patterns }, value, literalOf) && (guard ? undefined : true);

/** Whether the part `within` of `branch` runs when expressions are evaluated with `of`. Undefined if unknown. */
function isBranchTaken(branch: Expr, within: Expr, of: (e: Expr | undefined) => AbstractValue): boolean | undefined {
  if (branch.kind === 'if' && within !== branch.condition)
    return within === branch.consequent ? truthOf(of(branch.condition)) : negation(truthOf(of(branch.condition)));
  if (branch.kind === 'with' && within.kind !== 'clause') {
    const steps = branch.steps
      .filter(({ range }) => range.end <= within.range.start)
      .map((step) => step.kind !== 'arrow' || matchesAbstractValue({ patterns: [step.pattern], guard: step.guard }, of(step.value)));
    return steps.includes(false) ? false : undefined;
  }
  if ((branch.kind !== 'case' && branch.kind !== 'cond') || within.kind !== 'clause') return undefined;
  const holds = (clause: Clause) =>
    branch.kind === 'case' ? matchesAbstractValue(clause, of(branch.subject)) : truthOf(of(clause.patterns[0]));
  const earlier = branch.clauses.slice(0, branch.clauses.indexOf(within)).map(holds);
  return earlier.includes(true) ? false : holds(within) && (earlier.includes(undefined) ? undefined : true);
}
