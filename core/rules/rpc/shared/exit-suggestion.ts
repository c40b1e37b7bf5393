/** Catches the exit of a call to a process that may be gone. */

import { isStatement } from '../../../analysis/answers';
import { bindingAt, bindingOf, usesOf } from '../../../analysis/bindings';
import { callsTo, type FileFacts, functionClauseOf, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, type Clause, descendants, type Expr, isAtom, type Try } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/fix';
import {
  addFunction,
  clauseOf,
  codeOf,
  elixir,
  endOfLastLine,
  endsFunction,
  freshName,
  replaceCode,
  requireLogger,
  restOfBlock,
  statementOf,
  suggest,
} from '../../../lint/rewrite';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { contains, indentationAt, type TextEdit } from '../../../text/positions';

const tryCatch = (body: string, clauses: string): string => elixir`
  try do
    ${body}
  catch
    ${clauses}
  end`;

/** For a call in a process that has to survive it. What depends on the reply moves into the `try`. */
export function catchExitSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  const statement = statementOf(file, call);
  const holder = parentOf(file, statement);
  const fn = holder && parentOf(file, holder);
  if (fn?.kind === 'fn' && fn.capture) return [];
  const reason = freshName(file, call, 'reason');
  const log = `Logger.warning("Call to another node failed: #{inspect(${reason})}")`;
  const isAlone = statement.kind !== 'match' && isStatement(file, statement);
  const { range } = isAlone ? statement : restOfBlock(file, statement);
  const body = isAlone ? log : `${log}\n${tabStop(fallbackFor(file, statement, reason))}`;
  return suggest(
    isAlone ? 'Catch the exit and log it' : 'Catch the exit and log it (choose the result)',
    ...requireLogger(file, moduleOf(file, call)),
    replaceCode(file, range, tryCatch(codeOf(file, range), clauseOf(`:exit, ${reason}`, body))),
  );
}

/** A callback keeps its state; any other function returns the error. */
function fallbackFor(file: FileFacts, statement: Expr, reason: string): string {
  const own = functionClauseOf(file, statement);
  const error = `{:error, ${reason}}`;
  if (!own?.def.callback || !endsFunction(file, statement)) return error;
  const last = own.clause.patterns.at(-1);
  const state = (last?.kind === 'match' ? [last.pattern, last.value] : [last]).find((e) => e?.kind === 'variable');
  if (own.def.name === 'init') return `{:stop, ${reason}}`;
  const name = state?.kind === 'variable' ? state.name : 'state';
  return own.def.name === 'handle_call' ? `{:reply, ${error}, ${name}}` : `{:noreply, ${name}}`;
}

/** For `Task.Supervisor.async` on another node, whose function awaits the task. `Task.await` would exit without the link too. */
export function unlinkTaskSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  const own = functionClauseOf(file, call);
  if (!own || callsTo(file, ['Task.async', 'Task.Supervisor.async', 'Task.await_many'], own).length > 1) return [];
  const calls = callsTo(file, ['Task.await'], own);
  const captures = (file.captures.get('Task.await') ?? []).filter(({ range }) => contains(own.clause.range, range));
  const [arity, otherArity] = new Set([...calls.map(({ args }) => args.length), ...captures.map((capture) => capture.arity)]);
  if (arity === undefined || otherArity !== undefined) return [];
  const name = freshName(file, call, 'await_remote');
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
    'Use `async_nolink` and handle a failed task (choose the result)',
    ...requireLogger(file, own.def.module),
    insertAt(call.callee.end, '_nolink'),
    ...calls.map(({ callee }) => replace(callee, name)),
    ...captures.map(({ range }) => replace(range, `&${name}/${arity}`)),
    addFunction(file, call, helper),
  );
}

function insertAfterClause(file: FileFacts, { range }: Clause, code: string, outdent = 0): TextEdit {
  const indentation = indentationAt(file.text, range.start).slice(outdent);
  return insertAt(endOfLastLine(file, range), `\n${code}`.replace(/\n(?=.)/g, `\n${indentation}`));
}

/** Treats an unreachable node like a missing process, or the other way round. A timeout stays an exit: slow is not gone. */
export function missingExitSuggestions(file: FileFacts, clauses: readonly Clause[], missing: 'noproc' | 'nodedown'): readonly Suggestion[] {
  const reasonOf = ({ patterns: [, exit] }: Clause) => (exit?.kind === 'tuple' && exit.items.length === 2 ? exit.items[0] : undefined);
  const isSibling = (reason: Expr | undefined) =>
    missing === 'nodedown' ? isAtom(reason, 'noproc') : reason?.kind === 'tuple' && isAtom(reason.items[0], 'nodedown');
  const isRead = (e: Expr) => {
    const binding = e.kind === 'variable' ? bindingAt(file, e) : undefined;
    return binding !== undefined && usesOf(file, binding).length > 0;
  };
  const [sibling, last] = [clauses.find((clause) => isSibling(reasonOf(clause))), clauses.at(-1)];
  const reason = sibling && reasonOf(sibling);
  const added = missing === 'nodedown' ? '{:nodedown, _node}' : ':noproc';
  const what = missing === 'nodedown' ? 'an unreachable node' : 'a missing process';
  if (sibling && reason && ![...descendants(reason)].some(isRead)) {
    const copy = codeOf(file, sibling.range, [replace(reason.range, added)]).trimEnd();
    return suggest(`Handle ${what} in the same way`, insertAfterClause(file, sibling, copy));
  }
  const clause = `:exit, {${added}, _call} -> ${tabStop(`{:error, :${missing}}`)}`;
  return suggest(`Handle ${what} too (choose the result)`, last && insertAfterClause(file, last, clause));
}

/** For a `rescue` that reads its variable. An exit reason is no exception: only `inspect` and a message carry over. */
export function rescueToCatchSuggestions(file: FileFacts, { body, rescue }: Try): readonly Suggestion[] {
  const [[first, other], last] = [rescue, rescue.at(-1)];
  const pattern = first?.patterns[0];
  if (!first || !last || !pattern) return [];
  const uses = [...descendants(first.body)].filter((e) => e.kind === 'variable' && bindingOf(file, e)?.at === pattern);
  const users = uses.map((use) => parentOf(file, use));
  const messages = users.filter((by): by is Call => by?.kind === 'call' && by.module === 'Exception' && by.name === 'message');
  const carriesOver = (by: Expr | undefined) =>
    by?.kind === 'tuple' || (by?.kind === 'call' && (by.name === 'inspect' || messages.includes(by)));
  const at = textOf(file, { start: body.range.end, end: pattern.range.start }).lastIndexOf('rescue');
  if (other || at < 0 || !users.every(carriesOver)) {
    const clause = `catch\n  :exit, reason -> ${tabStop('{:error, reason}')}`;
    return suggest('Catch the exit too (choose the result)', insertAfterClause(file, last, clause, 2));
  }
  return suggest(
    'Catch the exit instead',
    replace({ start: body.range.end + at, end: body.range.end + at + 'rescue'.length }, 'catch'),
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
  const helper = elixir`
    defp ${name}(${params}) do
      ${textOf(file, call.callee)}(${params})
    catch
      :exit, ${wrapped(':noproc')} -> :ok
      # The process may still run on the unreachable node.
      :exit, ${wrapped('{{:nodedown, _node}, _request}')} -> :ok
    end`;
  return suggest('Continue if the process is already gone', replace(call.callee, name), addFunction(file, call, helper));
}
