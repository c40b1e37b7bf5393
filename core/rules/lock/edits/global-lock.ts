/** Suggestions that release a `:global` lock, or handle a failure to acquire it. */

import { definitionOf, resultsOf } from '../../../analysis/values/data-flow';
import { endsFunction, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, isProcess, moduleOf, parentOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, callsBelow, type Expr, isAtom } from '../../../elixir/ir';
import { clauseCode, codeOf, elixir, losesComment, replaceCode, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { addCaseClause, caseOnCallCode, failureCodeAt, restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { mayHaveDelLock } from './requester';

/**
 * Suggests a release for a `set_lock` that a `case` or `if` tests. Empty if the success branch only logs or returns, since the work is then
 * done elsewhere.
 */
export function releaseSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  const parent = parentOf(file, call);
  const held = parent?.kind === 'case' ? parent.clauses.find(({ patterns }) => !isAtom(patterns[0], 'false'))?.body : undefined;
  const work = parent?.kind === 'if' ? parent.consequent : held;
  const code = work && codeWithLockRelease(file, call, [work], codeOf(file, work.range));
  return code ? suggestFix('Release the lock after the work', replaceCode(file, work.range, code)) : [];
}

function codeWithLockRelease(file: FileFacts, { args: [id, nodes] }: Call, work: readonly Expr[], code: string): string | undefined {
  if (!id || !work.flatMap(callsBelow).some(({ module }) => module !== 'Logger')) return undefined;
  // `del_lock` evaluates the lock id again, so give up if it could yield a different value.
  if (callsBelow(id).some((part) => !/^(?:self|node)$/.test(part.name) && definitionOf(file, part) === part)) return undefined;
  return elixir`
    try do
      ${code}
    after
      :global.del_lock(${[id, ...(nodes ? [nodes] : [])].map(({ range }) => codeOf(file, range)).join(', ')})
    end`;
}

/** Whether the lock may be released by a `del_lock`, or by the exit of a process that holds it for its lifetime. */
export function isReleasedElsewhere(file: FileFacts, call: Call, project: ProjectFacts | undefined): boolean {
  const module = moduleOf(file, call);
  return mayHaveDelLock(file, call, project) || !module || isProcess(module);
}

/** Suggests handling a failure to acquire the lock. `logged` is the existing branch that only logs the failure, if any. */
export function lockFailureSuggestions(
  file: FileFacts,
  call: Call,
  logged: Expr | undefined,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const [refusal, success] = call.name === 'trans' ? [':aborted', '_result'] : ['false', 'true'];
  const title = `Handle ${refusal} when the lock is taken`;
  const statement = statementOf(file, call);
  const failure = failureCodeAt(file, statement, ':locked', 'Could not acquire the lock');
  const parent = parentOf(file, call);
  // The finding on a `case` is that it crashes, so the new clause must return an error instead of raising. A callback cannot return
  // `{:error, _}`.
  const isCallback = functionClauseOf(file, call)?.def.callback !== undefined && endsFunction(file, statement);
  if (!logged && parent?.kind === 'case') {
    const takesError = !isCallback && resultsOf(parent).some((e) => /^(?:ok|error)$/.test(atomOrTagOf(e) ?? ''));
    return takesError ? suggestTemplate(title, addCaseClause(file, parent, `${refusal} -> ${tabStop('{:error, :locked}')}`)) : [];
  }
  const rest = restOfBlock(file, statement);
  const needsRelease = call.name === 'set_lock' && !isReleasedElsewhere(file, call, project);
  const work = (needsRelease && codeWithLockRelease(file, call, statementsAfter(file, statement), rest.code)) || rest.code;
  if (!logged)
    return suggestTemplate(
      title,
      replaceCode(file, rest.range, caseOnCallCode(file, call, [clauseCode(refusal, failure), clauseCode(success, work)])),
    );
  // Rewrite only `unless lock, do: log` and equivalent one-branch forms.
  const isOnlyBranch = statement.kind === 'if' && (!statement.consequent || !statement.alternative);
  if (!isOnlyBranch || losesComment(file, statement.range, [logged.range])) return [];
  const clauses = [clauseCode('true', work), clauseCode('false', `${codeOf(file, logged.range)}\n${failure}`)];
  return suggestTemplate('Do the work only with the lock', replaceCode(file, rest.range, caseOnCallCode(file, call, clauses)));
}
