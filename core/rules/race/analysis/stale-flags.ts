/**
 * Finds flags of a struct that allow a step once, such as `bonus_claimed`. Two requests with the same stale struct both pass the test, and
 * write the same sum. With an increment or a lock that leaves the flag stale, they would add twice. A row that was
 * loaded earlier is such a flag too, if the step deletes or inserts it.
 */

import { maxCallDepth } from '../../../analysis/calls/call-graph';
import { bodiesCalledBy, exprsRunAcrossFiles } from '../../../analysis/calls/callees';
import { type ExprInFile, referencesTo } from '../../../analysis/calls/references';
import { type Code, onceInCode } from '../../../analysis/summaries/project-code';
import { bindingOf, parameterIndexOf } from '../../../analysis/values/bindings';
import {
  conditionsOf,
  statementsBefore,
  stepsMatchedBefore,
  testedValuesIn,
  testOutcomesAt,
} from '../../../analysis/values/control-dependence';
import { branchEndsOf, dependenciesOf, inputsOf, precedes, resultsOf } from '../../../analysis/values/data-flow';
import { patternAround, type ValuePart, withPath } from '../../../analysis/values/flow/parts';
import { directPatternsMatching } from '../../../analysis/values/result-branches';
import { ancestorsOf, callsIn, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Call, calledName, children, descendants, type Expr } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { isMulti } from '../../../libraries/ecto';
import { isRepoCall } from './commits';
import { assignmentAt, mayWriteBySql } from './lookup-filters';
import { fieldOf } from './row-checks';
import { argumentsOf, assignedIn } from './row-history';
import { operandsOfSum } from './row-updates';
import { deletedKey, isDeletedKey, loadedRowsBehind, rowsChangedAt } from './stale-rows';

/** A field that `test` reads, or the key of rows that it reads. */
export interface Flag {
  readonly field: string;
  readonly test: Expr;
  /** A call that sets a field of this name, but in another row. */
  readonly except?: Expr;
}

/** The tests and the calls on one path to an update, in its function and in the callers that were followed so far. */
interface Step {
  readonly flags: readonly Flag[];
  readonly calls: readonly (readonly [Call, FileFacts])[];
}

/**
 * Whether a field is tested on the way to `e`, and set on the same path, by its function or by a caller. `e` adds to the field `updated`.
 * `isCovered` says whether the edit makes the test and the call that sets the field atomic.
 */
export function followsStaleFlag(
  code: Code,
  [e, file]: ExprInFile,
  updated: string,
  isCovered: (flag: Flag, setter: Call) => boolean,
  below?: Step,
  hops = maxCallDepth,
): boolean {
  const clause = functionClauseOf(file, e);
  if (!clause) return false;
  const own = [...flagsIn(code, file, testsBefore(code, file, e)), ...flagsBehindArguments(code, file, e, updated)];
  const claims = claimsBefore(file, e);
  // In a caller, `below` stands for the call itself, without the branches that the update excludes.
  const onPath = callsIn(file, clause).filter((call) =>
    call === e ? !below : !claims.includes(call) && (precedes(file, call, e) || precedes(file, e, call)),
  );
  const flags = [...(below?.flags ?? []), ...own];
  const calls = [...(below?.calls ?? []), ...onPath.map((call) => [call, file] as const)];
  for (const [call, home] of flags.length > 0 ? calls : []) {
    const set = fieldsSetBy(code, home, call);
    // Any parameter has a key for its deletion, also a plain number, so raw SQL is no evidence of that.
    const isSet = ({ field }: Flag) => (set === 'any' ? !isDeletedKey(field) : set.has(field));
    if (flags.some((flag) => call !== flag.except && isSet(flag) && !isCovered(flag, call))) return true;
  }
  const callers = hops > 0 ? referencesTo(code, file, clause.def) : [];
  return callers.some((use) => followsStaleFlag(code, use, updated, isCovered, { flags, calls }, hops - 1));
}

/** The earlier calls of `Repo.delete/1`. It raises if the row is gone, so only one of two requests gets to `e`. */
const claimsBefore = (file: FileFacts, e: Expr): readonly Expr[] =>
  [...statementsBefore(file, e), ...stepsMatchedBefore(file, e).map(({ value }) => value)]
    .map((at) => (at.kind === 'match' ? at.value : at))
    .filter((at) => at.kind === 'call' && isRepoCall(at) && /^delete!?$/.test(at.name) && at.args.length === 1);

const flagsIn = (code: Code, file: FileFacts, tests: readonly ValuePart[]): readonly Flag[] =>
  tests.flatMap((part) =>
    [...fieldsTestedBy(code, file, part), ...loadedRowsBehind(code, [part[0], file])].map((field) => ({ field, test: part[0] })),
  );

const filterPattern = /^(?:Enum|Stream)\.(?:filter|reject|find|split_with|(?:take|drop)_while)$/;

/** The fields that choose the rows that `e` gets, or that make up its amount, as `pending` does in `credits + pending`. */
function flagsBehindArguments(code: Code, file: FileFacts, e: Expr, updated: string): readonly Flag[] {
  const given = [...dependenciesOf(file, (e.kind === 'capture' && parentOf(file, e)) || e)];
  const tests = given.flatMap((at) =>
    at.kind === 'call' && filterPattern.test(calledName(at))
      ? withPath([at.args.at(-1)], [])
      : (branchEndsOf(at) ?? []).flatMap((end) => conditionsOf(file, end)),
  );
  const sums = given.filter((at) => operandsOfSum(file, at).length > 0);
  // In `to.credits + from.credits`, the amount is the same field of another row.
  const moves = sums.filter((sum) => children(sum).filter((part) => sourcesOfAmount(code, [part, file]).includes(updated)).length > 1);
  const operands = sums.flatMap((sum) => children(sum).filter((operand) => moves.includes(sum) || fieldOf(file, operand) !== updated));
  const amounts = operands.flatMap((test) => sourcesOfAmount(code, [test, file]).map((field) => ({ field, test })));
  // A field that adds to itself is no flag, and a test of it is a clamp.
  const counters = given.flatMap((at) => assignmentAt(at) ?? []).filter(({ column, value }) => sumsField(file, value, column));
  const flags = [...flagsIn(code, file, tests), ...amounts].filter(
    ({ field }) => field !== updated && !counters.some(({ column }) => column === field),
  );
  return [...flags, ...moves.map((test) => ({ field: updated, test, except: e }))];
}

/** The fields that make up an amount, also where a caller passes it, and its rows. A row that is inserted with its amount is new. */
function sourcesOfAmount(code: Code, [amount, file]: ExprInFile): readonly string[] {
  const def = functionClauseOf(file, amount)?.def;
  const parts = [...dependenciesOf(file, amount)];
  const indexes = parts.flatMap((part) => parameterIndexOf(file, part) ?? []);
  const passed = def ? indexes.flatMap((index) => argumentsOf(code, file, def, index)) : [];
  const fields = [[amount, file] as const, ...passed].flatMap(([value, home]) => fieldsTestedBy(code, home, [value, []]));
  const rows = [amount, ...parts.flatMap((part) => variablesOfSameRow(file, part))].flatMap((value) =>
    loadedRowsBehind(code, [value, file]),
  );
  return [...fields, ...rows.map(deletedKey)];
}

/** Finds `id` and `coupon` for the `n` of a parameter `%Coupon{id: id, value: n} = coupon`. */
function variablesOfSameRow(file: FileFacts, variable: Expr): readonly Expr[] {
  const binding = bindingOf(file, variable);
  if (binding?.source.from !== 'parameter') return [];
  return [...ancestorsOf(file, binding.at)]
    .flatMap((above) => (above.kind === 'match' ? children(above) : above.kind === 'map' && above.struct ? [...descendants(above)] : []))
    .filter(({ kind }) => kind === 'variable');
}

const sumsField = (file: FileFacts, value: Expr, name: string): boolean =>
  [...dependenciesOf(file, value)].some((at) => operandsOfSum(file, at).some(({ field }) => field === name));

/** The values that decide whether `e` runs. An earlier match, or call of a project function, counts because it may raise. */
function testsBefore(code: Code, file: FileFacts, e: Expr): readonly ValuePart[] {
  const assertions = statementsBefore(file, e).flatMap((at) => {
    if (at.kind === 'match') return askedIn(at.pattern).length > 0 ? at.value : [];
    return at.kind === 'call' && bodiesCalledBy(code, file, at).length > 0 ? at : [];
  });
  const matched = stepsMatchedBefore(file, e).map(({ value }) => value);
  return [...branchTestsOf(file, e), ...withPath([...testOutcomesAt(file, e).map(([test]) => test), ...assertions, ...matched], [])];
}

/** What a pattern tests. A list counts, as in `%{claims: []}`. */
const askedIn = (pattern: Expr): readonly Expr[] => [
  ...testedValuesIn(pattern),
  ...[...descendants(pattern)].filter(({ kind }) => kind === 'list'),
];

/** The conditions of `e`, and the lists in its function's heads. A struct counts where it chooses among clauses. */
function branchTestsOf(file: FileFacts, e: Expr): readonly ValuePart[] {
  const clauses = functionClauseOf(file, e)?.def.clauses ?? [];
  const heads = clauses.flatMap(({ clause }) => clause.patterns).flatMap((pattern) => [...descendants(pattern)]);
  const asked = heads.filter((part) => part.kind === 'list' || (part.kind === 'map' && part.struct && clauses.length > 1));
  return [...conditionsOf(file, e), ...asked.map((part) => patternAround(file, part))];
}

/** The fields that decide a test: in its patterns, in the project functions that it calls, and in what was assigned to a tested assign. */
function fieldsTestedBy(code: Code, start: FileFacts, [test, path]: ValuePart): readonly string[] {
  const fields = new Set<string>();
  const reached = new Map([[test, start]]);
  const add =
    (home: FileFacts) =>
    ([e, within]: ValuePart) => {
      const key = within.filter((selector) => selector.startsWith('.')).at(-1);
      if (key) fields.add(key.slice(1));
      else reached.set(e, home);
    };
  add(start)([test, path]);
  for (const [e, file] of reached) {
    countSteps();
    for (const value of directPatternsMatching(file, e).flatMap(askedIn)) add(file)([e, patternAround(file, value)[1]]);
    const field = fieldOf(file, e);
    if (field) fields.add(field);
    // The value of a pair is data to store, and the result of a query is no stale struct.
    if (e.kind === 'pair' || (e.kind === 'call' && isRepoCall(e))) continue;
    const isAssign = e.kind === 'field' && fieldOf(file, e.subject) === 'assigns';
    withPath(isAssign ? assignedIn(file, e.name) : field ? [] : inputsOf(file, e), []).forEach(add(file));
    for (const [body, home] of e.kind === 'call' || e.kind === 'capture' ? bodiesCalledBy(code, file, e) : [])
      for (const result of resultsOf(body)) [...withPath([result], []), ...branchTestsOf(home, result)].forEach(add(home));
  }
  return [...fields];
}

const isUpdate = ([e]: ExprInFile): boolean => e.kind === 'call' && e.name.includes('update') && (isRepoCall(e) || isMulti(e));

/**
 * The fields that a call may set in stored rows, and the rows that it may delete or insert, itself or through functions of the project. A
 * copy of the same field is no change.
 */
const fieldsSetBy = (code: Code, file: FileFacts, call: Call): ReadonlySet<string> | 'any' =>
  setFieldsMemo(code, call, () => {
    const run = exprsRunAcrossFiles(code, [[call, file]]);
    if (run.some(mayWriteBySql)) return 'any';
    const updates = isUpdate([call, file]) || exprsRunAcrossFiles(code, bodiesCalledBy(code, file, call)).some(isUpdate);
    const given = updates ? [...dependenciesOf(file, call)].map((e): ExprInFile => [e, file]) : [];
    const assignments = exprsRunAcrossFiles(code, given).flatMap(([e]) => assignmentAt(e) ?? []);
    const rows = run.flatMap((at) => rowsChangedAt(code, at));
    return new Set([
      ...rows,
      ...assignments.flatMap(({ column, value }) => (value.kind === 'field' && value.name === column ? [] : column)),
    ]);
  });

const setFieldsMemo = onceInCode<Call, ReadonlySet<string> | 'any'>();
