import { enclosingRunnersOf } from '../../analysis/calls/call-graph';
import { blockedCallerOf, exitTrapOf } from '../../analysis/processes/entry-points';
import { codeAround } from '../../analysis/summaries/project-code';
import { definitionOf } from '../../analysis/values/data-flow';
import { itemPickingFunctions } from '../../analysis/values/flow/containers';
import { mayComeFrom } from '../../analysis/values/origins';
import { callsTo, type FileFacts, moduleOf } from '../../elixir/facts';
import { type Call, calledName, tupleItems } from '../../elixir/ir';
import { noEdit } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { remotenessOf } from '../../project/usage/remote-targets';
import { groupMemberFlow } from './analysis/found-processes';
import { catchExitSuggestions } from './edits/exit';

export default {
  id: 'remote-call-exit-uncaught',
  summary: 'A process calls another node without catching exits, and crashes when that node goes down.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: "No result for a failed call is known to suit this function's callers.",
  triggers: { calls: ['GenServer.call', 'Task.Supervisor.async'], pattern: /\bNode\.list\b|\bnodes\(|members\b|\bSupervisor\.async\b/ },

  *check(file, { project }) {
    for (const call of callsTo(file, ['GenServer.call'])) {
      const isRemote =
        targetsVisibleNode(file, call) || (call.args[0] && groupMemberFlow.into(file, call.args[0], project?.code).verdict === 'yes');
      if (!isRemote || enclosingRunnersOf(file, call).includes('catch')) continue;
      const waiter = blockedCallerOf(codeAround(file, undefined), file, call);
      if (waiter?.kind !== 'process') continue;
      yield {
        range: call.callee,
        message: `Uncaught exit from a remote call: if the node is down or does not run the server, this process crashes in \`${waiter.callback}\`. Catch \`:exit\`.`,
        suggestions: () => catchExitSuggestions(file, call, project),
      };
    }
    for (const call of callsTo(file, ['Task.Supervisor.async'])) {
      const supervisor = call.args[0] && definitionOf(file, call.args[0]);
      const waiter =
        supervisor?.kind === 'tuple' && remotenessOf(file, supervisor)
          ? blockedCallerOf(codeAround(file, undefined), file, call)
          : undefined;
      const module = moduleOf(file, call);
      if (waiter?.kind !== 'process' || (module && exitTrapOf(file, module))) continue;
      yield {
        range: call.callee,
        severity: 'warning',
        message: `Linked task on another node: if that node goes down, this process crashes in \`${waiter.callback}\`. Use \`async_nolink\` and \`Task.yield\`.`,
        whyNoEdit: () => noEdit('Without the link, the code that awaits the task must handle its failure, and only you know how.'),
      };
    }
  },
} satisfies Rule;

/** Whether the call's target is `{name, node}` with a node from `Node.list()`. */
function targetsVisibleNode(file: FileFacts, call: Call): boolean {
  const target = call.args[0] && definitionOf(file, call.args[0]);
  const node = tupleItems(target, 2)[1];
  const chosen = node && definitionOf(file, node);
  const of = chosen?.kind === 'call' && itemPickingFunctions.test(calledName(chosen)) ? chosen.args[0] : node;
  return of !== undefined && mayComeFrom(file, of, 'nodes');
}
