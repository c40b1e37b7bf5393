/** Turns a loop of remote calls into one multicall, or into tasks that run at the same time. */

import { bindingOf } from '../../../analysis/values/bindings';
import { isStatement, isWholeOf, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { ancestorsOf, enclosing, type FileFacts, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, callsBelow, descendants, type Expr, isVariable, onlyClauseOf, soleStatementOf, statementsOf } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { replace } from '../../../lint/edits/basic';
import { assigned, clauseOf, codeOf, codeRangeOf, elixir, losesComment, replaceCode, suggest } from '../../../lint/edits/code';
import { requireLogger } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { contains } from '../../../text/positions';
import { runsFirst } from './failure-flow';

interface Loop {
  readonly whole: Expr;
  /** `for` counts as `map`. */
  readonly name: string;
  readonly list: Expr;
  readonly pattern: Expr;
  readonly body: Expr;
}

export function concurrentSuggestions(file: FileFacts, call: Call, whole: Expr): readonly Suggestion[] {
  const loop = loopOf(whole);
  if (!loop || losesComment(file, whole.range, [codeRangeOf(loop.body)]) || needsOrder(file, call, loop)) return [];
  const args = multicallArguments(file, call, loop);
  const multicall = args ? asMulticall(file, call, loop, args) : [];
  if (multicall.length > 0) return multicall;
  if (!mayFail(file, call, loop)) return asTasks(file, call, loop);
  return args && call.module !== ':rpc' ? asMulticallWithResults(file, call, loop, args) : [];
}

function loopOf(whole: Expr): Loop | undefined {
  if (whole.kind === 'for') {
    const [step, other] = whole.steps;
    if (step?.kind !== 'arrow' || other || step.guard || step.pattern.kind !== 'variable' || whole.options.length > 0) return undefined;
    return { whole, name: 'map', list: step.value, pattern: step.pattern, body: whole.body };
  }
  if (whole.kind !== 'call' || whole.module !== 'Enum' || !/^(?:each|map|flat_map)$/.test(whole.name)) return undefined;
  const [list, fn] = whole.args;
  const clause = onlyClauseOf(fn);
  const pattern = clause?.patterns[0];
  return list && clause && pattern ? { whole, name: whole.name, list, pattern, body: clause.body } : undefined;
}

/** Several steps per node, a pause, or a restart: one node after the other is what such a loop is for. */
function needsOrder(file: FileFacts, call: Call, { body }: Loop): boolean {
  const hasSteps = callsBelow(body).some((e) => e !== call && (libraryFunctionOf(e)?.waits || e.name === 'sleep'));
  return hasSteps || /[:_](?:stop|restart|upgrade|drain|migrate)/.test(textOf(file, call.range));
}

/** Whether a failed node makes the body raise or exit. In a linked task, no caller could catch that. */
function mayFail(file: FileFacts, call: Call, { body }: Loop): boolean {
  const around = [...ancestorsOf(file, call)].filter(({ range }) => contains(body.range, range));
  if (around.some((e) => e.kind === 'try' && (e.catch.length > 0 || (e.rescue.length > 0 && call.module !== 'GenServer')))) return false;
  const asserts = (e: Expr) =>
    (e.kind === 'match' && e.pattern.kind !== 'variable') || (e.kind === 'call' && /^(?:raise|exit|throw)$|!$/.test(e.name));
  return !libraryFunctionOf(call)?.badrpc || [...descendants(body)].some(asserts);
}

/** What follows the nodes in a multicall; undefined unless every node gets the same arguments. */
function multicallArguments(file: FileFacts, call: Call, { whole, pattern }: Loop): string | undefined {
  const [target, ...rest] = call.args;
  const [server, node] = call.module === 'GenServer' && target?.kind === 'tuple' ? target.items : [undefined, target];
  const given = server ? [server, ...rest] : rest;
  if (pattern.kind !== 'variable' || node?.kind !== 'variable' || node.name !== pattern.name || losesComment(file, whole.range))
    return undefined;
  if (call.name !== 'call' || !/^(?::rpc|:erpc|GenServer)$/.test(call.module ?? '')) return undefined;
  const isOfLoop = (e: Expr) => e.kind === 'variable' && contains(whole.range, (bindingOf(file, e)?.at ?? e).range);
  if (given.some((e) => [...descendants(e)].some(isOfLoop))) return undefined;
  const hasTimeout = given.length === (server ? 3 : given.length <= 2 ? 2 : 4);
  return [...given.map((e) => codeOf(file, e.range)), ...(hasTimeout ? [] : [tabStop('5_000')])].join(', ');
}

/** `Enum.each(nodes, fn node -> call end)`. */
function asMulticall(file: FileFacts, call: Call, { whole, name, list, body }: Loop, given: string): readonly Suggestion[] {
  const isOnlyCall = soleStatementOf(body) === call;
  const isDropped = name === 'each' || isStatement(file, whole);
  const listed = codeOf(file, list.range);
  if (!isOnlyCall || !isDropped || statementOf(file, whole) !== whole || listed.includes('\n')) return [];
  const args = `${listed}, ${given}`;
  const [bad, results] = [freshName(file, call, call.module === ':erpc' ? 'failures' : 'bad_nodes'), freshName(file, call, 'results')];
  const callee = call.module === 'GenServer' ? 'GenServer.multi_call' : `${call.module}.multicall`;
  // What raised for a failed node still raises, after all nodes have been called.
  const report = `${call.module === ':rpc' ? 'Logger.warning' : 'raise'}("${call.module === ':erpc' ? 'Remote calls failed:' : 'No reply from'} #{inspect(${bad})}")`;
  const lines = [
    ...(call.module === ':erpc'
      ? [`${results} = ${callee}(${args})`, `${bad} = Enum.reject(${results}, &match?({:ok, _}, &1))`]
      : [`{_replies, ${bad}} = ${callee}(${args})`]),
    `if ${bad} != [], do: ${report}`,
    ...(isStatement(file, whole) ? [] : [':ok']),
  ];
  const required = call.module === ':rpc' ? requireLogger(file, moduleOf(file, call)) : [];
  return suggest(`Call all nodes at once with ${callee}`, ...required, replaceCode(file, whole.range, lines.join('\n')));
}

/** The loop runs over the results of a multicall. A failed node still raises, in the caller and after all nodes have been called. */
function asMulticallWithResults(file: FileFacts, call: Call, loop: Loop, given: string): readonly Suggestion[] {
  const { whole, name, list, body } = loop;
  const [statement, first] = [statementOf(file, whole), statementsOf(body)[0]];
  let head = whole;
  for (const above of ancestorsOf(file, whole)) if (above.kind === 'call' && above.piped && above.args[0] === head) head = above;
  const isAssigned = statement.kind === 'match' && statement.value === head;
  if (!isWholeOf(statement, head) || !runsFirst(file, statement, statement)) return [];
  if (statementOf(file, call) !== first || !(isCapture(loop) || runsFirst(file, call, first))) return [];
  const fresh = (wanted: string) => freshName(file, call, wanted);
  const [nodes, results, failure] = [list.kind === 'variable' ? list.name : fresh('nodes'), fresh('results'), fresh('failure')];
  const { param, renamed } = parameterOf(file, call, loop);
  // In `size = call` the variable moves into the pattern of the clause.
  const second = statementsAfter(file, first)[0];
  const binding = second && first.kind === 'match' && first.value === call && first.pattern.kind === 'variable' ? first.pattern : undefined;
  const value = binding?.name ?? fresh('value');
  const work =
    binding && second
      ? codeOf(file, { ...codeRangeOf(body), start: second.range.start })
      : codeOf(file, codeRangeOf(body), [replace(call.range, value), ...renamed.filter(({ range }) => !contains(call.range, range))]);
  const usesNode = [...descendants(body)].some(
    (e) => e.kind === 'variable' && e.name === (isCapture(loop) ? '&1' : param) && !contains(call.range, e.range),
  );
  const listed = codeOf(file, list.range);
  const bound = listed === nodes ? '' : `${assigned(nodes, listed)}\n`;
  const isServer = call.module === 'GenServer';
  const callee = isServer ? 'GenServer.multi_call' : ':erpc.multicall';
  const visit = isServer
    ? elixir`
        ${nodes}
        |> Enum.${name}(fn ${param} ->
          case List.keyfind(${results}, ${param}, 0) do
            ${clauseOf(`{^${param}, ${value}}`, work)}
            nil -> ${tabStop(`raise "No reply from #{${param}}"`)}
          end
        end)`
    : elixir`
        ${nodes}
        |> Enum.zip(${results})
        |> Enum.${name}(fn
          ${clauseOf(`{${usesNode ? '' : '_'}${param}, {:ok, ${value}}}`, work)}
          {${param}, ${failure}} -> ${tabStop(`raise "Call to #{${param}} failed: #{inspect(${failure})}"`)}
        end)`;
  const rest = codeOf(file, { start: whole.range.end, end: head.range.end })
    .replace(/^\s*\|>/, '\n|>')
    .replace(/\n +\|>/g, '\n|>');
  const pipeline = `${visit}${rest}`;
  const used = isAssigned ? `${codeOf(file, statement.pattern.range)} =${`\n${pipeline}`.replaceAll('\n', '\n  ')}` : pipeline;
  const code = `${bound}${isServer ? `{${results}, _bad_nodes}` : results} = ${callee}(${nodes}, ${given})\n\n${used}`;
  return suggest(`Call all nodes at once with ${callee}`, replaceCode(file, statement.range, code));
}

const isCapture = ({ pattern }: Loop): boolean => isVariable(pattern, '&1');

/** The loop's parameter, and the edits that give `&1` this name. */
function parameterOf(file: FileFacts, call: Call, loop: Loop) {
  const param = isCapture(loop) ? freshName(file, call, 'target') : codeOf(file, loop.pattern.range);
  const uses = [...descendants(loop.body)].filter((e) => isCapture(loop) && isVariable(e, '&1'));
  return { param, renamed: uses.map((e) => replace(e.range, param)) };
}

function asTasks(file: FileFacts, call: Call, loop: Loop): readonly Suggestion[] {
  const { whole, name, list, body } = loop;
  // A task has another pid, and its failure cannot be rescued by the caller.
  const isCaughtOutside = enclosing(file, whole, 'try');
  if (isCaughtOutside || callsBelow(body).some((e) => e.name === 'self' || e.module === 'Process')) return [];
  const parent = parentOf(file, whole);
  const isPipedOn = parent?.kind === 'call' && parent.piped && parent.args[0] === whole;
  if (statementOf(file, whole) !== whole && parent?.kind !== 'match' && !isPipedOn) return [];
  if (isPipedOn && whole.kind === 'for') return [];
  const { param, renamed } = parameterOf(file, call, loop);
  const work = codeOf(file, codeRangeOf(body), renamed);
  const task = work.includes('\n')
    ? elixir`
        Task.async(fn ->
          ${work}
        end)`
    : `Task.async(fn -> ${work} end)`;
  const known = libraryFunctionOf(call);
  const timeout = known?.endless?.includes(call.args.length) ? tabStop('5_000') : ':infinity';
  const code = elixir`
    ${codeOf(file, list.range)}
    |> Enum.map(fn ${param} ->
      ${task}
    end)
    |> Task.await_many(${timeout})${name === 'flat_map' ? '\n|> Enum.concat()' : ''}`;
  const needsOk = name === 'each' && !isStatement(file, whole);
  if (list.kind === 'binary' || (needsOk && statementOf(file, whole) !== whole)) return [];
  return suggest('Call all nodes at once, each in a task', replaceCode(file, whole.range, needsOk ? `${code}\n\n:ok` : code));
}
