import { enclosingRunnersOf } from '../../analysis/calls/call-graph';
import { waitLimitOf } from '../../analysis/processes/waiting';
import { codeAround } from '../../analysis/summaries/project-code';
import { bindingOf, usesVariableBoundIn } from '../../analysis/values/bindings';
import { mayComeFrom } from '../../analysis/values/origins';
import { patternHasTag } from '../../analysis/values/pattern-matching';
import { patternsMatching } from '../../analysis/values/result-branches';
import { ancestorsOf, callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, type Expr, tupleItems } from '../../elixir/ir';
import { argumentOf, functionsWhere, hasAnyEffect, libraryFunctionOf } from '../../libraries/functions';
import type { RelatedPlace, Rule } from '../../lint/rule';
import { isInteractive } from '../../project/usage/remote';
import { contains } from '../../text/positions';

const blockingRemoteFunctions = [...functionsWhere(({ waits, node }) => waits && node !== undefined), 'GenServer.call'];

/** Matches functions that run a callback for every element, without stopping early. */
const fullIterationPattern =
  /^(?:each|map|flat_map|reduce|map_reduce|filter|reject|into|group_by|split_with|sum_by|map_join|foldl|foldr|with_index|count|sort_by)$/;

export default {
  id: 'rpc-in-loop',
  summary: 'Nodes are called sequentially in a loop.',
  category: 'availability',
  severity: 'info',
  whyNoEdit: 'A multicall changes the order of the calls and the shape of their results, and the code does not show whether order matters.',
  triggers: { calls: blockingRemoteFunctions },

  *check(file, { project }) {
    const reported = new Set<Expr>();
    for (const call of callsTo(file, blockingRemoteFunctions)) {
      const node = nodeOf(call);
      const loop = node && loopOver(file, call, node);
      if (!loop || reported.has(loop) || isHandledByWrapper(file, call)) continue;
      const silencedBy = taskPerItem(file, call, loop) ?? waitLimitOf(codeAround(file, project), file, call);
      if (!silencedBy) reported.add(loop);
      const raises =
        !libraryFunctionOf(call)?.badrpc && !enclosingRunnersOf(file, call).includes(call.module === 'GenServer' ? 'catch' : 'rescue');
      const differs = call.args.slice(1).some((arg) => usesVariableBoundIn(file, arg, loop.range));
      const instead = differs ? '`Task.async_stream/3`' : call.module === 'GenServer' ? '`GenServer.multi_call/4`' : '`:erpc.multicall/5`';
      yield {
        range: call.callee,
        message: `Sequential remote calls in a loop: a node that hangs delays the rest${raises ? ', and one that is down aborts the loop' : ''}. Use ${instead}.`,
        silencedBy,
        ...(isInteractive(file, call) && { severity: 'hint' }),
      };
    }
  },
} satisfies Rule;

/** Whether the call is in a wrapper that may handle failures. Switching to a multicall would bypass that wrapper. */
const isHandledByWrapper = (file: FileFacts, call: Call): boolean =>
  call.writtenIn !== undefined &&
  (enclosingRunnersOf(file, call).length > 0 || patternsMatching(file, call).some((pattern) => patternHasTag(pattern, 'badrpc')));

function taskPerItem(file: FileFacts, call: Call, loop: Expr): RelatedPlace | undefined {
  const task = [...ancestorsOf(file, call)].find(
    (e) => e.kind === 'call' && contains(loop.range, e.range) && hasAnyEffect(e, 'another process'),
  );
  return task && { message: 'Each call runs in a process of its own.', range: task.range };
}

/** The node that is called. */
function nodeOf(call: Call): Expr | undefined {
  return call.module === 'GenServer' ? tupleItems(call.args[0], 2)[1] : argumentOf(call, 'node');
}

/** Returns the enclosing loop that supplies `node`: a loop over nodes, or over pids if `node` is `node(pid)`. */
function loopOver(file: FileFacts, call: Call, node: Expr): Expr | undefined {
  const isOfProcess = node.kind === 'call' && node.name === 'node' && node.args.length === 1;
  const variable = isOfProcess ? node.args[0] : node;
  const binding = bindingOf(file, variable);
  const loop = binding && [...ancestorsOf(file, call)].find((a) => isLoop(a) && contains(a.range, binding.at.range));
  if (!binding || !loop) return undefined;
  const { source } = binding;
  if (source.from === 'argument') return isOfProcess && loop.kind === 'call' && loop.module === ':ets' ? loop : undefined;
  return source.from === 'element' && (isOfProcess || areNodes(file, source.expr)) ? loop : undefined;
}

function isLoop(e: Expr): boolean {
  if (e.kind === 'for') return true;
  return e.kind === 'call' && fullIterationPattern.test(e.name) && /^(?:Enum|:lists|:ets|Map|Keyword|MapSet)$/.test(e.module ?? '');
}

function areNodes(file: FileFacts, list: Expr): boolean {
  if (mayComeFrom(file, list, 'nodes')) return true;
  const name = list.kind === 'variable' || list.kind === 'field' ? list.name : '';
  return /^(?:\w+_)?nodes$/.test(name);
}
