/** Turns a loop of remote calls into one multicall, or into tasks that run at the same time. */

import { isStatement } from '../../../analysis/answers';
import { bindingOf } from '../../../analysis/bindings';
import { ancestorsOf, type FileFacts, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, descendants, type Expr } from '../../../elixir/ir';
import { libraryFunctionOf } from '../../../libraries/functions';
import { replace } from '../../../lint/fix';
import { codeOf, elixir, freshName, losesComment, replaceCode, requireLogger, statementOf, suggest } from '../../../lint/rewrite';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { contains } from '../../../text/positions';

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
  if (!loop || losesComment(file, whole.range, [loop.body.range]) || needsOrder(file, call, loop)) return [];
  const multicall = asMulticall(file, call, loop);
  return multicall.length > 0 ? multicall : asTasks(file, call, loop);
}

function loopOf(whole: Expr): Loop | undefined {
  if (whole.kind === 'for') {
    const [step, other] = whole.steps;
    if (step?.kind !== 'arrow' || other || step.guard || step.pattern.kind !== 'variable' || whole.options.length > 0) return undefined;
    return { whole, name: 'map', list: step.value, pattern: step.pattern, body: whole.body };
  }
  if (whole.kind !== 'call' || whole.module !== 'Enum' || !/^(?:each|map|flat_map)$/.test(whole.name)) return undefined;
  const [list, fn] = whole.args;
  const [clause, other] = fn?.kind === 'fn' ? fn.clauses : [];
  const pattern = clause?.patterns[0];
  return list && clause && pattern && !other && !clause.guard ? { whole, name: whole.name, list, pattern, body: clause.body } : undefined;
}

/** Several steps per node, a pause, or a restart: one node after the other is what such a loop is for. */
function needsOrder(file: FileFacts, call: Call, { body }: Loop): boolean {
  const hasSteps = [...descendants(body)].some(
    (e) => e.kind === 'call' && e !== call && (libraryFunctionOf(e)?.waits || e.name === 'sleep'),
  );
  return hasSteps || /[:_](?:stop|restart|upgrade|drain|migrate)/.test(textOf(file, call.range));
}

/** `Enum.each(nodes, fn node -> call end)`, where every node gets the same arguments. */
function asMulticall(file: FileFacts, call: Call, { whole, name, list, pattern, body }: Loop): readonly Suggestion[] {
  const [target, ...rest] = call.args;
  const [server, node] = call.module === 'GenServer' && target?.kind === 'tuple' ? target.items : [undefined, target];
  const given = server ? [server, ...rest] : rest;
  const isOnlyCall = body === call || (body.kind === 'block' && body.body.length === 1 && body.body[0] === call);
  const isDropped = name === 'each' || isStatement(file, whole);
  if (!isOnlyCall || !isDropped || statementOf(file, whole) !== whole || pattern.kind !== 'variable' || node?.kind !== 'variable')
    return [];
  const isOfLoop = (e: Expr) => e.kind === 'variable' && contains(whole.range, (bindingOf(file, e)?.at ?? e).range);
  if (
    call.name !== 'call' ||
    !/^(?::rpc|:erpc|GenServer)$/.test(call.module ?? '') ||
    given.some((e) => [...descendants(e)].some(isOfLoop))
  )
    return [];
  const listed = codeOf(file, list.range);
  if (listed.includes('\n') || losesComment(file, whole.range)) return [];
  const hasTimeout = given.length === (server || given.length <= 2 ? (server ? 3 : 2) : 4);
  const args = [listed, ...given.map((e) => codeOf(file, e.range)), ...(hasTimeout ? [] : [tabStop('5_000')])].join(', ');
  const [bad, results] = [freshName(file, call, call.module === ':erpc' ? 'failures' : 'bad_nodes'), freshName(file, call, 'results')];
  const callee = server ? 'GenServer.multi_call' : `${call.module}.multicall`;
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
  return suggest(`Call all nodes at once with \`${callee}\``, ...required, replaceCode(file, whole.range, lines.join('\n')));
}

function asTasks(file: FileFacts, call: Call, { whole, name, list, pattern, body }: Loop): readonly Suggestion[] {
  // A task has another pid, and its failure cannot be rescued by the caller.
  const isCaughtOutside = [...ancestorsOf(file, whole)].some(({ kind }) => kind === 'try');
  if (isCaughtOutside || [...descendants(body)].some((e) => e.kind === 'call' && (e.name === 'self' || e.module === 'Process'))) return [];
  const parent = parentOf(file, whole);
  const isPipedOn = parent?.kind === 'call' && parent.piped && parent.args[0] === whole;
  if (statementOf(file, whole) !== whole && parent?.kind !== 'match' && !isPipedOn) return [];
  if (isPipedOn && whole.kind === 'for') return [];
  const isCapture = pattern.kind === 'variable' && pattern.name === '&1';
  const param = isCapture ? freshName(file, call, 'target') : codeOf(file, pattern.range);
  const renamed = [...descendants(body)]
    .filter((e) => isCapture && e.kind === 'variable' && e.name === '&1')
    .map((e) => replace(e.range, param));
  const work = codeOf(file, body.range, renamed);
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
