/** Suggestions for connections: check that one is made, set its cookie, and stop when it drops. */

import { type Binding, bindingsUsedIn } from '../../../analysis/values/bindings';
import { definitionOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { mayMatch } from '../../../analysis/values/pattern-matching';
import { statementOf, usesOfValue } from '../../../analysis/values/result-branches';
import { type FileFacts, type ModuleDef, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, type Capture, calledName, type Expr, isVariable, statementsOf } from '../../../elixir/ir';
import { codeOf, elixir, replaceCode, spliceArguments, suggest } from '../../../lint/edits/code';
import { addCallbackClause, requireLogger } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { insertBefore } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { restartIn } from '../../../project/on-demand';
import { contains } from '../../../text/positions';

/** Logging comes first: a node that is down at the moment is usually no reason to crash. */
export function checkedConnectSuggestions(file: FileFacts, at: Call | Capture): readonly Suggestion[] {
  const [node] = at.kind === 'call' ? at.args : [];
  const fn = at.kind === 'capture' ? at : isVariable(node, '&1') ? parentOf(file, parentOf(file, at) ?? at) : undefined;
  if (fn ? fn.kind !== 'capture' && fn.kind !== 'fn' : statementOf(file, at) !== at || textOf(file, at.range).includes('&')) return [];
  const isPlain = node !== undefined && /^(?:variable|attribute|field|atom)$/.test(node.kind);
  const name = isPlain && !fn ? textOf(file, node.range) : freshName(file, at, freshName(file, at, 'node') === 'node' ? 'node' : 'peer');
  const call = `${at.module}.${at.name}(${name})`;
  const binding = node && !isPlain ? `${name} = ${codeOf(file, node.range)}\n\n` : '';
  const logged = elixir`
    if ${call} != true do
      Logger.warning("Could not connect to #{inspect(${name})}")
    end`;
  const [logging, matching] = fn
    ? [
        elixir`
          fn ${name} ->
            ${logged}
          end`,
        `fn ${name} -> true = ${call} end`,
      ]
    : [binding + logged, `true = ${codeOf(file, at.range)}`];
  const { range } = fn ?? at;
  const module = moduleOf(file, at);
  return [
    ...(module ? suggest('Log a failed connection', ...requireLogger(file, module), replaceCode(file, range, logging)) : []),
    ...suggest('Raise if the connection fails', replaceCode(file, range, matching)),
  ];
}

export function cookieForOneNode(file: FileFacts, call: Call, target: Expr | undefined): readonly Suggestion[] {
  const known = target && codeAt(file, target, call);
  const node = known ?? tabStop('String.to_atom(System.fetch_env!("REMOTE_NODE"))');
  const title = { title: 'Set the cookie for that node only', caveat: known ? undefined : 'Name the node, or set `REMOTE_NODE`.' };
  const [first, second] = call.args;
  if (first && second) return suggest(title, replaceCode(file, first.range, node));
  if (!call.piped) return suggest(title, spliceArguments(file, call, 0, 0, [node]));
  const rest = { start: call.callee.start, end: call.range.end };
  return suggest(title, replaceCode(file, rest, `then(&${textOf(file, call.callee)}(${node}, &1))`));
}

/** The code for a value at an earlier place; undefined if it needs a variable that is bound later. */
function codeAt(file: FileFacts, value: Expr, place: Call): string | undefined {
  const isBound = ({ at }: Binding): boolean => at.range.end <= place.range.start;
  const usable = [value, definitionOf(file, value, 1)].find(
    (e) => bindingsUsedIn(file, e).every(isBound) && !contains(e.range, place.range),
  );
  return usable && !textOf(file, usable.range).includes('\n') ? codeOf(file, usable.range) : undefined;
}

/** Whether a failed `open` leads to a delay, not to a crash: immediate restarts would exhaust the supervisor while the broker is away. */
function retriesLater(file: FileFacts, open: Call): boolean {
  const branching = usesOfValue(file, open).flatMap((use) => (use.kind === 'matched' ? use.at : []));
  const holders = branching.map((at) => (at.kind === 'arrow' ? parentOf(file, at) : at));
  const failures = holders.flatMap((at) => (at?.kind === 'case' ? at.clauses : at?.kind === 'with' ? at.otherwise : []));
  const bodies = failures.flatMap(({ patterns, body }) => (mayMatch(patterns[0], ['error', undefined]) ? body : []));
  return exprsRunBy(file, bodies).some((e) => /^(?:Process|:timer|:erlang)\.(?:send_after|sleep)$/.test(calledName(e)));
}

export function stopWithChannel(file: FileFacts, module: ModuleDef, open: Call, consume: Call): readonly Suggestion[] {
  const isTemporary = module.uses.some(({ options }) => restartIn(options).restart === 'temporary');
  if (isTemporary || !retriesLater(file, open)) return [];
  const [channel] = consume.args;
  if ((channel?.kind !== 'variable' && channel?.kind !== 'field') || !module.behaviours.includes('GenServer')) return [];
  // In a `with`, the channel exists only in the body.
  const statement = statementOf(file, consume);
  const next = statement.kind !== 'with' ? consume : statementsOf(statement.body)[0];
  const clause = elixir`
    def handle_info({:DOWN, _ref, :process, _pid, reason}, state) do
      {:stop, {:channel_down, reason}, state}
    end`;
  return suggest(
    'Monitor the channel, and stop when it goes down',
    next && insertBefore(file, next, `Process.monitor(${textOf(file, channel.range)}.pid)`),
    ...addCallbackClause(file, module, 'handle_info', ['DOWN', undefined, 'process', undefined, undefined], clause),
  );
}
