/**
 * Finds flags of a struct that allow a step once, such as `bonus_claimed`. Two requests with the same stale struct both pass the test, and
 * write the same sum. With an increment or a lock that leaves the flag stale, they would add twice.
 */

import { maxCallDepth } from '../../../analysis/calls/call-graph';
import { bodiesCalledBy, exprsRunAcrossFiles } from '../../../analysis/calls/callees';
import { type ExprInFile, referencesTo } from '../../../analysis/calls/references';
import { type Code, onceInCode } from '../../../analysis/summaries/project-code';
import { conditionsOf, statementsBefore, testedValuesIn, testOutcomesAt } from '../../../analysis/values/control-dependence';
import { dependenciesOf, inputsOf, resultsOf } from '../../../analysis/values/data-flow';
import { patternAround, type ValuePart, withPath } from '../../../analysis/values/flow/parts';
import { directPatternsMatching } from '../../../analysis/values/result-branches';
import { callsIn, type FileFacts, functionClauseOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { isMulti } from '../../../libraries/ecto';
import { isRepoCall } from './commits';
import { assignmentAt } from './lookup-filters';
import { fieldOf } from './row-checks';
import { assignedIn } from './row-history';

/** A field that `test` reads. */
export interface Flag {
  readonly field: string;
  readonly test: Expr;
}

/**
 * Whether a field is tested on the way to `e`, and set by the same function or by a caller. `isCovered` says whether the edit makes the
 * test and the call that sets the field atomic. `below` has the flags of the function that `e` calls.
 */
export function followsStaleFlag(
  code: Code,
  [e, file]: ExprInFile,
  isCovered: (flag: Flag, setter: Call) => boolean,
  below: readonly Flag[] = [],
  hops = maxCallDepth,
): boolean {
  const clause = functionClauseOf(file, e);
  if (!clause) return false;
  const own = testsBefore(file, e).flatMap((part) => fieldsTestedBy(code, file, part).map((field) => ({ field, test: part[0] })));
  const sets = (call: Call) => (flag: Flag) => fieldsSetBy(code, file, call).has(flag.field) && !isCovered(flag, call);
  if (callsIn(file, clause).some((call) => own.some(sets(call)) || (call !== e && below.some(sets(call))))) return true;
  const callers = hops > 0 ? referencesTo(code, file, clause.def) : [];
  return callers.some((use) => followsStaleFlag(code, use, isCovered, [...below, ...own], hops - 1));
}

/** The values that decide whether `e` runs. An earlier call or match counts, since it may raise. */
const testsBefore = (file: FileFacts, e: Expr): readonly ValuePart[] => [
  ...conditionsOf(file, e),
  ...testOutcomesAt(file, e).map(([test]): ValuePart => [test, []]),
  ...withPath(
    statementsBefore(file, e).map((at) =>
      at.kind === 'match' ? testedValuesIn(at.pattern)[0] && at.value : at.kind === 'call' ? at : undefined,
    ),
    [],
  ),
];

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
    for (const value of directPatternsMatching(file, e).flatMap(testedValuesIn)) add(file)([e, patternAround(file, value)[1]]);
    const field = fieldOf(file, e);
    if (field) fields.add(field);
    // The value of a pair is data to store, and the result of a query is no stale struct.
    if (e.kind === 'pair' || (e.kind === 'call' && isRepoCall(e))) continue;
    const isAssign = e.kind === 'field' && fieldOf(file, e.subject) === 'assigns';
    withPath(isAssign ? assignedIn(file, e.name) : field ? [] : inputsOf(file, e), []).forEach(add(file));
    for (const [body, home] of e.kind === 'call' ? bodiesCalledBy(code, file, e) : [])
      for (const result of resultsOf(body)) [...withPath([result], []), ...conditionsOf(home, result)].forEach(add(home));
  }
  return [...fields];
}

const isUpdate = ([e]: ExprInFile): boolean => e.kind === 'call' && e.name.includes('update') && (isRepoCall(e) || isMulti(e));

/** The fields that a call may set in stored rows, itself or through functions of the project. A copy of the same field is no change. */
const fieldsSetBy = (code: Code, file: FileFacts, call: Call): ReadonlySet<string> =>
  setFieldsMemo(code, call, () => {
    const updates = isUpdate([call, file]) || exprsRunAcrossFiles(code, bodiesCalledBy(code, file, call)).some(isUpdate);
    const given = updates ? [...dependenciesOf(file, call)].map((e): ExprInFile => [e, file]) : [];
    const assignments = exprsRunAcrossFiles(code, given).flatMap(([e]) => assignmentAt(e) ?? []);
    return new Set(assignments.flatMap(({ column, value }) => (value.kind === 'field' && value.name === column ? [] : column)));
  });

const setFieldsMemo = onceInCode<Call, ReadonlySet<string>>();
