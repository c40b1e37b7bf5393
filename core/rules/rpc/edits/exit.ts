/** Catches the exit of a call to a process that may be gone. */

import { runnersOf } from '../../../analysis/calls/call-graph';
import { bindingOf, callBehind, usesOfPattern } from '../../../analysis/values/bindings';
import { resultsOf } from '../../../analysis/values/data-flow';
import { isStatement, statementOf } from '../../../analysis/values/result-branches';
import { callsTo, type FileFacts, functionClauseOf, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, type Clause, descendants, type Expr, isAtom, type Try, tagOf, tupleItems } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/edits/basic';
import { clauseOf, codeOf, elixir, endOfLastLine, indented, insertAfter, replaceCode, suggest } from '../../../lint/edits/code';
import { addFunction, requireLogger } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { restOfBlock } from '../../../lint/edits/statements';
import type { Fix, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { contains, indentationAt, type TextEdit } from '../../../text/positions';
import { continuesAfter, failureIn, failureOf, skippedNodeOf } from './failure-flow';

const tryCatch = (body: string, clauses: string): string => elixir`
  try do
    ${body}
  catch
    ${clauses}
  end`;

/** For a call in a process that has to survive it. What depends on the reply moves into the `try`. */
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
    : (skippedNodeOf(file, call, statement, reason, project) ?? failureOf(file, statement, reason, project));
  if (!failure) return [];
  const { range } = isAlone ? statement : restOfBlock(file, statement);
  const body = `${log}\n${failure.code}`.trimEnd();
  return suggest(
    { title: 'Catch the exit and log it', caveat: failure.caveat },
    ...failure.edits,
    ...requireLogger(file, moduleOf(file, call)),
    replaceCode(file, range, tryCatch(codeOf(file, range), clauseOf(`:exit, ${reason}`, body))),
  );
}

/** For `Task.Supervisor.async` on another node, whose function awaits the task. `Task.await` would exit without the link too. */
export function unlinkTaskSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  const own = functionClauseOf(file, call);
  if (!own || callsTo(file, ['Task.async', 'Task.Supervisor.async', 'Task.await_many'], own).length > 1) return [];
  const calls = callsTo(file, ['Task.await'], own);
  const captures = (file.captures.get('Task.await') ?? []).filter(({ range }) => contains(own.clause.range, range));
  const [arity, otherArity] = new Set([...calls.map(({ args }) => args.length), ...captures.map((capture) => capture.arity)]);
  if (arity === undefined || otherArity !== undefined) return [];
  if ([...calls, ...captures].some((awaited) => continuesAfter(file, awaited))) return [];
  const [start, name] = [freshName(file, call, 'async_remote'), freshName(file, call, 'await_remote')];
  const params = ['supervisor', ...(call.args.length < 4 ? ['fun'] : ['module', 'function', 'args']), 'options']
    .slice(0, call.args.length)
    .join(', ');
  // `async_nolink` itself exits if the node is already down.
  const isCaught = runnersOf(file, call).includes('catch');
  const starter = elixir`
    defp ${start}(${params}) do
      Task.Supervisor.async_nolink(${params})
    catch
      :exit, reason ->
        Logger.warning("Task on another node did not start: #{inspect(reason)}")
        {:not_started, reason}
    end

    defp ${name}({:not_started, reason}${arity === 2 ? ', _timeout' : ''}), do: ${tabStop('{:error, reason}')}`;
  const helper = elixir`
    defp ${name}(task${arity === 2 ? ', timeout' : ''}) do
      case Task.yield(task, ${arity === 2 ? 'timeout' : '5_000'}) || Task.shutdown(task) || {:exit, :timeout} do
        {:ok, result} ->
          result

        {:exit, reason} ->
          Logger.warning("Task on another node failed: #{inspect(reason)}")
          ${tabStop('{:error, reason}')}
      end
    end`;
  return suggest(
    'Use async_nolink and handle a failed task',
    ...requireLogger(file, own.def.module),
    isCaught ? insertAt(call.callee.end, '_nolink') : replace(call.callee, start),
    ...calls.map(({ callee }) => replace(callee, name)),
    ...captures.map(({ range }) => replace(range, `&${name}/${arity}`)),
    addFunction(file, call, isCaught ? helper : `${starter}\n\n${helper}`),
  );
}

const exitPatterns: Readonly<Record<string, string>> = { noproc: ':noproc', nodedown: '{:nodedown, _node}', timeout: ':timeout' };

/** Adds the missing clauses. A node that does not answer never gets the result of a missing process: that process may still be running. */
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
  const failureFor = (reason: string) => (isBoolean ? undefined : failureIn(file, attempt, `:${reason}`, project));
  const added = missing.map((reason) => {
    if (isCopied) return codeOf(file, unreachable.range, [replace(down.range, `:${reason}`)]).trimEnd();
    const failure = failureFor(reason);
    return failure && clauseOf(`:exit, {${exitPatterns[reason]}, _call}`, failure.code);
  });
  const last = clauses.at(-1);
  if (!last || added.includes(undefined)) return [];
  return suggest(
    { title: 'Handle the other exit reasons', caveat: 'A process that did not answer may still be running.' },
    ...((!isCopied && failureFor('')?.edits) || []),
    insertAfter(file, last.range, added.join('\n')),
  );
}

/** Turns the `rescue` between the body and its first pattern into `catch`. */
function rescueAsCatch(file: FileFacts, body: Expr, pattern: Expr): TextEdit | undefined {
  const at = textOf(file, { start: body.range.end, end: pattern.range.start }).lastIndexOf('rescue');
  return at < 0 ? undefined : replace({ start: body.range.end + at, end: body.range.end + at + 'rescue'.length }, 'catch');
}

export function rescueToCatchFix(file: FileFacts, { body, rescue }: Try): Fix | undefined {
  const [clause, ...others] = rescue;
  const pattern = clause?.patterns[0];
  if (pattern?.kind !== 'variable' || others.length > 0) return undefined;
  // The reason of an exit is no exception: only what hands it on can do with it.
  if (usesOfPattern(file, pattern).some((use) => parentOf(file, use)?.kind !== 'tuple')) return undefined;
  const keyword = rescueAsCatch(file, body, pattern);
  return keyword && { title: 'Replace rescue with catch :exit', edits: [keyword, insertAt(pattern.range.start, ':exit, ')] };
}

/** For a `rescue` that reads its variable. An exit reason is no exception: only `inspect` and a message carry over. */
export function rescueToCatchSuggestions(file: FileFacts, { body, rescue }: Try): readonly Suggestion[] {
  const [[first, other], last] = [rescue, rescue.at(-1)];
  const pattern = first?.patterns[0];
  if (!first || !last || !pattern) return [];
  const uses = [...descendants(first.body)].filter((e) => bindingOf(file, e)?.at === pattern);
  const users = uses.map((use) => parentOf(file, use));
  const messages = users.filter((by): by is Call => by?.kind === 'call' && by.module === 'Exception' && by.name === 'message');
  const carriesOver = (by: Expr | undefined) =>
    by?.kind === 'tuple' || (by?.kind === 'call' && (by.name === 'inspect' || messages.includes(by)));
  const keyword = rescueAsCatch(file, body, pattern);
  if (other || !keyword || !users.every(carriesOver)) {
    const outer = indentationAt(file.text, last.range.start).slice(2);
    const clause = indented(`\ncatch\n  :exit, reason -> ${tabStop('{:error, reason}')}`, outer);
    return suggest('Catch the exit too', insertAt(endOfLastLine(file, last.range), clause));
  }
  return suggest(
    'Catch the exit instead',
    keyword,
    insertAt(pattern.range.start, ':exit, '),
    ...messages.map(({ callee }) => replace(callee, 'Exception.format_exit')),
  );
}

/** For a `stop` of a process that may be gone. Any other exit, such as a crash in `terminate/2`, stays one. */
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
  return suggest('Continue if the process is gone', replace(call.callee, name), addFunction(file, call, helper));
}
