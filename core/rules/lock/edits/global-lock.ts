/** Releases a lock of `:global`, and handles its refusal. */

import { definitionOf, resultsOf } from '../../../analysis/values/data-flow';
import { endsFunction, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, isProcess, moduleOf, parentOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, callsBelow, type Expr, isAtom } from '../../../elixir/ir';
import { clauseOf, codeOf, elixir, losesComment, replaceCode, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { addCaseClause, caseOn, failureAt, restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { mayBeDeleted } from './requester';

/** For `set_lock` as the subject of a `case` or the condition of an `if`. None where that only reports the lock: the work is done elsewhere. */
export function releaseSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  const parent = parentOf(file, call);
  const held = parent?.kind === 'case' ? parent.clauses.find(({ patterns }) => !isAtom(patterns[0], 'false'))?.body : undefined;
  const work = parent?.kind === 'if' ? parent.consequent : held;
  const code = work && withRelease(file, call, [work], codeOf(file, work.range));
  return code ? suggestFix('Release the lock after the work', replaceCode(file, work.range, code)) : [];
}

function withRelease(file: FileFacts, { args: [id, nodes] }: Call, work: readonly Expr[], code: string): string | undefined {
  if (!id || !work.flatMap(callsBelow).some(({ module }) => module !== 'Logger')) return undefined;
  // The id is evaluated again, and has to be the same.
  if (callsBelow(id).some((part) => !/^(?:self|node)$/.test(part.name) && definitionOf(file, part) === part)) return undefined;
  return elixir`
    try do
      ${code}
    after
      :global.del_lock(${[id, ...(nodes ? [nodes] : [])].map(({ range }) => codeOf(file, range)).join(', ')})
    end`;
}

/** Whether something else ends the lock: a `del_lock`, or the end of a process that may hold it for life. */
export function isReleasedElsewhere(file: FileFacts, call: Call, project: ProjectFacts | undefined): boolean {
  const module = moduleOf(file, call);
  return mayBeDeleted(file, call, project) || !module || isProcess(module);
}

/** `logged` is the branch that only logs the refusal, if there is one. */
export function refusalSuggestions(
  file: FileFacts,
  call: Call,
  logged: Expr | undefined,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const [refusal, success] = call.name === 'trans' ? [':aborted', '_result'] : ['false', 'true'];
  const title = `Handle ${refusal} when the lock is taken`;
  const statement = statementOf(file, call);
  const failure = failureAt(file, statement, ':locked', 'Could not acquire the lock');
  const parent = parentOf(file, call);
  // The complaint is a crash here, so the new clause does not raise. A callback has no result for a failure.
  const isCallback = functionClauseOf(file, call)?.def.callback !== undefined && endsFunction(file, statement);
  if (!logged && parent?.kind === 'case') {
    const takesError = !isCallback && resultsOf(parent).some((e) => /^(?:ok|error)$/.test(atomOrTagOf(e) ?? ''));
    return takesError ? suggestTemplate(title, addCaseClause(file, parent, `${refusal} -> ${tabStop('{:error, :locked}')}`)) : [];
  }
  const rest = restOfBlock(file, statement);
  const needsRelease = call.name === 'set_lock' && !isReleasedElsewhere(file, call, project);
  const work = (needsRelease && withRelease(file, call, statementsAfter(file, statement), rest.code)) || rest.code;
  if (!logged)
    return suggestTemplate(title, replaceCode(file, rest.range, caseOn(file, call, [clauseOf(refusal, failure), clauseOf(success, work)])));
  // Only `unless lock, do: log`, in any spelling.
  const isOnlyBranch = statement.kind === 'if' && (!statement.consequent || !statement.alternative);
  if (!isOnlyBranch || losesComment(file, statement.range, [logged.range])) return [];
  const clauses = [clauseOf('true', work), clauseOf('false', `${codeOf(file, logged.range)}\n${failure}`)];
  return suggestTemplate('Do the work only with the lock', replaceCode(file, rest.range, caseOn(file, call, clauses)));
}
