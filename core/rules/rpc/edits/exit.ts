/** Edits that catch the exit of a call to a process that may be gone. */

import { callBehind, usesOfPattern } from '../../../analysis/values/bindings';
import { resultsOf } from '../../../analysis/values/data-flow';
import { isStatement, statementOf } from '../../../analysis/values/result-branches';
import { type FileFacts, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, type Clause, children, descendants, type Expr, isAtom, type Try, tagOf, tupleItems } from '../../../elixir/ir';
import { withBlankComments } from '../../../elixir/tokens';
import { insertAt, replace } from '../../../lint/edits/basic';
import {
  clauseCode,
  codeOf,
  elixir,
  endOfLastLine,
  indented,
  insertAfter,
  replaceCode,
  suggestFix,
  suggestTemplate,
} from '../../../lint/edits/code';
import { addFunction, requireLogger } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { restOfBlock } from '../../../lint/edits/statements';
import type { Fix, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';
import { indentationAt, type TextEdit } from '../../../text/positions';
import { failureBranchForNewClause, failureBranchForStatement, failureBranchInNodeLoop, returnsError } from './failure-flow';

const tryCatch = (body: string, clauses: string): string => elixir`
  try do
    ${body}
  catch
    ${clauses}
  end`;

/** Suggests catching the call's exit, so that the caller survives. Code that depends on the reply moves into the `try`. */
export function catchExitSuggestions(file: FileFacts, call: Call, project: ProjectFacts | undefined): readonly Suggestion[] {
  const statement = statementOf(file, call);
  const holder = parentOf(file, statement);
  const fn = holder && parentOf(file, holder);
  if (fn?.kind === 'fn' && fn.capture) return [];
  const reason = freshName(file, call, 'reason');
  const log = `Logger.warning("Call to another node failed: #{inspect(${reason})}")`;
  const isAlone = statement.kind !== 'match' && isStatement(file, statement);
  const failure = isAlone
    ? { code: '', edits: [], caveat: 'Check that the code below may run after a failure.' }
    : (failureBranchInNodeLoop(file, call, statement, reason, project) ?? failureBranchForStatement(file, statement, reason, project));
  if (!failure) return [];
  const { range } = isAlone ? statement : restOfBlock(file, statement);
  const body = `${log}\n${failure.code}`.trimEnd();
  return suggestTemplate(
    { title: 'Catch the exit and log it', caveat: failure.caveat },
    ...failure.edits,
    ...requireLogger(file, moduleOf(file, call)),
    replaceCode(file, range, tryCatch(codeOf(file, range), clauseCode(`:exit, ${reason}`, body))),
  );
}

const exitPatterns: Readonly<Record<string, string>> = { noproc: ':noproc', nodedown: '{:nodedown, _node}', timeout: ':timeout' };

/** Adds the missing `catch` clauses. An unresponsive node is never treated like `:noproc`, because the process may still be running. */
export function missingExitSuggestions(
  file: FileFacts,
  attempt: Try,
  clauses: readonly Clause[],
  missing: readonly string[],
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const unreachable = clauses.find(({ patterns }) => tagOf(tupleItems(patterns[1], 2)[0]) === 'nodedown');
  const [down] = tupleItems(unreachable?.patterns[1], 2);
  const isCopied = unreachable && down && ![...descendants(down)].some((e) => usesOfPattern(file, e).length > 0);
  const isBoolean = clauses.some(({ body }) => resultsOf(body).some((e) => isAtom(e, 'true') || isAtom(e, 'false')));
  const failureFor = (reason: string) => (isBoolean ? undefined : failureBranchForNewClause(file, attempt, `:${reason}`, project));
  const added = missing.map((reason) => {
    if (isCopied) return codeOf(file, unreachable.range, [replace(down.range, `:${reason}`)]).trimEnd();
    const failure = failureFor(reason);
    return failure && clauseCode(`:exit, {${exitPatterns[reason]}, _call}`, failure.code);
  });
  const last = clauses.at(-1);
  if (!last || added.includes(undefined)) return [];
  return suggestTemplate(
    { title: 'Handle the other exit reasons', caveat: 'A process that did not answer may still be running.' },
    ...((!isCopied && failureFor('')?.edits) || []),
    insertAfter(file, last.range, added.join('\n')),
  );
}

/** Turns the `rescue` between the body and its first pattern into `catch`. */
function rescueAsCatch(file: FileFacts, body: Expr, pattern: Expr): TextEdit | undefined {
  const at = withBlankComments(textOf(file, { start: body.range.end, end: pattern.range.start })).lastIndexOf('rescue');
  return at < 0 ? undefined : replace({ start: body.range.end + at, end: body.range.end + at + 'rescue'.length }, 'catch');
}

/** Whether an argument such as `[fetch!(id)]` can raise in the caller, so that the `rescue` must stay. Fields are assumed to exist. */
function mayRaise(e: Expr): boolean {
  if (isOneOf(e.kind, 'fn', 'capture')) return false;
  if (e.kind === 'call') return e.module !== 'Kernel' || e.args.length > 0;
  if (e.kind === 'map' && e.base) return true;
  if (e.kind === 'string') return children(e).length > 0;
  const isData = isOneOf(e.kind, 'atom', 'alias', 'integer', 'float', 'variable', 'attribute', 'field', 'tuple', 'list', 'pair', 'map');
  return !isData || children(e).some(mayRaise);
}

export function rescueToCatchFix(file: FileFacts, { body, rescue }: Try, call: Call): Fix | undefined {
  const [clause, ...others] = rescue;
  const pattern = clause?.patterns[0];
  if (pattern?.kind !== 'variable' || others.length > 0 || call.args.some(mayRaise)) return undefined;
  // An exit reason is not an exception struct, so offer the fix only if the variable is just passed on in a tuple.
  if (usesOfPattern(file, pattern).some((use) => parentOf(file, use)?.kind !== 'tuple')) return undefined;
  const keyword = rescueAsCatch(file, body, pattern);
  return keyword && { title: 'Replace rescue with catch :exit', edits: [keyword, insertAt(pattern.range.start, ':exit, ')] };
}

/**
 * Suggests `catch :exit` for a `rescue` that uses its variable. An exit reason is not an exception, so the `rescue` is replaced only if the
 * uses are tuples, `inspect` or `Exception.message`.
 */
export function rescueToCatchSuggestions(file: FileFacts, { body, rescue }: Try, call: Call): readonly Suggestion[] {
  const [[first, other], last] = [rescue, rescue.at(-1)];
  const pattern = first?.patterns[0];
  if (!first || !last || !pattern) return [];
  const users = usesOfPattern(file, pattern).map((use) => parentOf(file, use));
  const messages = users.filter((by): by is Call => by?.kind === 'call' && by.module === 'Exception' && by.name === 'message');
  const carriesOver = (by: Expr | undefined) =>
    by?.kind === 'tuple' || (by?.kind === 'call' && (by.name === 'inspect' || messages.includes(by)));
  const keyword = rescueAsCatch(file, body, pattern);
  if (other || !keyword || !users.every(carriesOver) || call.args.some(mayRaise)) {
    const outer = indentationAt(file.text, last.range.start).slice(2);
    const result = rescue.some(returnsError) ? '{:error, reason}' : 'exit(reason)';
    const clause = indented(`\ncatch\n  :exit, reason -> ${tabStop(result)}`, outer);
    return suggestTemplate('Catch the exit too', insertAt(endOfLastLine(file, last.range), clause));
  }
  return suggestFix(
    'Catch the exit instead',
    keyword,
    insertAt(pattern.range.start, ':exit, '),
    ...messages.map(({ callee }) => replace(callee, 'Exception.format_exit')),
  );
}

/** Suggests a `stop` wrapper that tolerates a process that is gone. Other exits, such as a crash in `terminate/2`, still propagate. */
export function stopIfRunningSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  const [pid, ...others] = call.args;
  if (!pid || call.applied) return [];
  const name = freshName(file, call, 'stop_if_running');
  const params = ['pid', 'reason', 'timeout'].slice(0, others.length + 1).join(', ');
  const wrapped = (reason: string) => (call.module?.startsWith(':') ? reason : `{${reason}, _call}`);
  const isOwnNode = /^(?:Registry|Process)$/.test(callBehind(file, pid)?.module ?? '');
  const unreachable = `\n# The process may still run on the unreachable node.\n:exit, ${wrapped('{{:nodedown, _node}, _request}')} -> ${tabStop(':ok')}`;
  const helper = elixir`
    defp ${name}(${params}) do
      ${textOf(file, call.callee)}(${params})
    catch
      :exit, ${wrapped(':noproc')} -> :ok${isOwnNode ? '' : unreachable}
    end`;
  return (isOwnNode ? suggestFix : suggestTemplate)(
    'Continue if the process is gone',
    replace(call.callee, name),
    addFunction(file, call, helper),
  );
}
