/** Edits that make an ETS check-then-insert atomic, so that only one process inserts the row. */

import { isRunByMany } from '../../../analysis/processes/entry-points';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingsUsedIn, usesVariableBoundIn } from '../../../analysis/values/bindings';
import { precedes } from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { endsFunction, statementOf } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { type Call, calledName, callsBelow, type Expr, isAtom, statementsOf } from '../../../elixir/ir';
import { withConflicts } from '../../../lint/conflicts';
import { replace } from '../../../lint/edits/basic';
import {
  codeOf,
  codeRangeOf,
  indented,
  losesComment,
  removeWithSpaceAfter,
  renameCall,
  replaceCode,
  suggestFix,
} from '../../../lint/edits/code';
import { conflictAt } from '../../../lint/edits/places';
import { effectsIn, retryCallCode } from '../../../lint/edits/retries';
import { criticalStatementsOf, isKnownBefore } from '../../../lint/edits/sections';
import { restOfBlock } from '../../../lint/edits/statements';
import type { Fix, Suggestion } from '../../../lint/rule';
import { contains, lineEnding } from '../../../text/positions';
import type { ConditionalInsert } from '../analysis/ets-conditional-inserts';
import { otherWriterOf } from '../analysis/other-writers';
import { lockSuggestion } from './critical-section';

/** Whether the statement is just `call`, `true = call` or `variable = call`. */
export const isBareCall = (statement: Expr, call: Call): boolean =>
  statement === call ||
  (statement.kind === 'match' && statement.value === call && (isAtom(statement.pattern, 'true') || statement.pattern.kind === 'variable'));

function ifInsertNewCode(file: FileFacts, insert: Call, won: string, lost: string | undefined): string {
  const otherwise = lost === undefined ? '' : `\nelse\n  ${indented(lost, '  ')}`;
  return `if ${codeOf(file, insert.range, [renameCall(insert, 'insert_new')])} do\n  ${indented(won, '  ')}${otherwise}\nend`;
}

/** Replaces the lookup with `:ets.insert_new`, if the insert is the first statement of its branch. */
export function insertNewFix(file: FileFacts, { asked, insert, absent, choice, present }: ConditionalInsert): Fix | undefined {
  const [first] = statementsOf(absent);
  const isTwoWay = choice?.kind === 'case' ? choice.clauses.length === 2 && !choice.clauses.some(({ guard }) => guard) : true;
  if (!choice || !isTwoWay || !contains(choice.range, asked.range) || !first || !isBareCall(first, insert)) return undefined;
  const isSelfContained = (e: Expr) =>
    !bindingsUsedIn(file, e).some(({ at }) => contains(choice.range, at.range) && !contains(e.range, at.range));
  const [rest, lost] = [restOfBlock(file, first), present && codeRangeOf(present)];
  if (!insert.args.every(isSafeToEvaluateEarly) || ![insert, present ?? insert].every(isSelfContained)) return undefined;
  if (losesComment(file, choice.range, [rest.range, lost ?? rest.range])) return undefined;
  const code = ifInsertNewCode(file, insert, rest.code || 'true', lost && codeOf(file, lost));
  const { range, newText } = replaceCode(file, choice.range, code);
  return {
    title: 'Check and insert atomically with :ets.insert_new',
    edits: [replace(range, newText.replaceAll('\n', lineEnding(file.text)))],
  };
}

/** Whether the value can be evaluated even if the row exists: it calls only clocks and `self()`. */
const isSafeToEvaluateEarly = (value: Expr): boolean =>
  callsBelow(value).every((call) => clockOf(call) || calledName(call) === 'Kernel.self');

/**
 * Suggests `:ets.insert_new` with a retry, on which the losing process finds the row. If the row holds the result of earlier work, may
 * suggest a lock instead.
 */
export function insertNewSuggestions(code: Code, file: FileFacts, found: ConditionalInsert): readonly Suggestion[] {
  const { asked, insert, table, key, absent, choice } = found;
  const clause = functionClauseOf(file, insert);
  const statement = statementOf(file, insert);
  const retry = clause && retryCallCode(file, clause);
  const rest = restOfBlock(file, statement);
  if (rest.code === retry) return suggestFix('Use :ets.insert_new', renameCall(insert, 'insert_new'));
  const isRepeatable = (call: Call) => call === asked || !precedes(file, call, insert) || call.name === 'new';
  if (retry && isBareCall(statement, insert) && endsFunction(file, statement) && effectsIn(clause, code, file).every(isRepeatable)) {
    const attempt = ifInsertNewCode(file, insert, rest.code || 'true', `# Another process inserted the row first.\n${retry}`);
    return suggestFix('Use :ets.insert_new, and retry if the row is there', replaceCode(file, rest.range, attempt));
  }
  const work = statementsOf(absent);
  const isClaimable =
    work.includes(statement) &&
    isBareCall(statement, insert) &&
    !usesVariableBoundIn(file, insert, absent.range) &&
    endsFunction(file, statement);
  if (retry && isClaimable && effectsIn(clause, code, file).every((call) => !precedes(file, call, asked))) {
    const range = codeRangeOf(absent);
    const without = work.at(-1) === statement ? replaceCode(file, statement.range, 'true') : removeWithSpaceAfter(file, statement.range);
    const attempt = ifInsertNewCode(file, insert, codeOf(file, range, [without]), retry);
    const advice = 'This would run before the work, so if the work fails, the row stays and no caller repeats it. Delete the row then.';
    return withConflicts(
      [conflictAt(file, insert, advice)],
      suggestFix('Insert with :ets.insert_new before the work', replaceCode(file, range, attempt)),
    );
  }
  if (isRunByMany(code, file, insert) || otherWriterOf(code, file, insert, (choice ?? absent).range)) return [];
  const section = criticalStatementsOf(file, [asked, insert]);
  const resource = `{${codeOf(file, table.range)}, ${codeOf(file, key.range)}}`;
  const lock =
    section && isKnownBefore(file, key, section) ? lockSuggestion(code, file, section, insert, { resource, isLocal: true }) : undefined;
  return lock ? [lock] : [];
}
