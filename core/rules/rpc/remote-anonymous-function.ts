import { definitionOf } from '../../analysis/values/data-flow';
import { mayComeFrom } from '../../analysis/values/origins';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, type Capture, calledName, type Expr, type Fn, isAtom, tupleItems } from '../../elixir/ir';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import { queries } from '../../libraries/ra';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { isDependencyOlderThan } from '../../project/project';
import { targetsLocalNode } from '../../project/usage/remote';
import { mfaSuggestions, mfaTupleSuggestions } from './edits/named-function';

/** Functions that take code to run on another node. */
const remoteRunFunctions = [...functionsWhere(({ runs }) => runs !== undefined), ':erlang.spawn/2'];
/** Functions that start a task on another node if the supervisor is `{name, node}`. */
const supervisedTaskFunctions = ['Task.Supervisor.async', 'Task.Supervisor.async_nolink', 'Task.Supervisor.start_child'];

export default {
  id: 'remote-anonymous-function',
  summary: 'An anonymous function is sent to another node, which needs the same version of its module to run it.',
  category: 'correctness',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit covers only a function that makes one call with plain data, and has no other use.',
  triggers: { calls: [...remoteRunFunctions, ...supervisedTaskFunctions, ...queries] },

  *check(file, context) {
    for (const { fn, call } of sentFunctions(file)) {
      yield {
        range: fn.range,
        message:
          'Anonymous function sent to another node: it fails with `:badfun` if the builds differ, as in a rolling deploy. Send module, function and arguments.',
        related: [{ message: 'The function is sent here.', range: call.callee }],
        ...offering(() => mfaSuggestions(file, call, fn)),
      };
    }
    for (const call of callsTo(file, queries)) {
      const query = call.args[1] && definitionOf(file, call.args[1]);
      const isRefused = isDependencyOlderThan(context.project, 'ra', '3') === false;
      if (query?.kind !== 'fn' && !(isRefused && query?.kind === 'capture')) continue;
      yield {
        range: (call.args[1] as Expr).range,
        ...(isRefused && { severity: 'error' as const }),
        message: isRefused
          ? 'Function passed as a query: `:ra` 3 rejects it and raises. Pass `{module, function, arguments}`; the state is appended as the last argument.'
          : 'Anonymous function sent to the Raft leader: it fails if the leader runs a different build. Pass `{module, function, arguments}`, which `:ra` 3 requires.',
        suggestions: () => mfaTupleSuggestions(file, call, call.args[1] as Expr),
      };
    }
  },
} satisfies Rule;

function sentFunctions(file: FileFacts): readonly { readonly call: Call; readonly fn: Expr }[] {
  return callsTo(file, [...supervisedTaskFunctions, ...remoteRunFunctions]).flatMap((call) => {
    if (targetsLocalNode(file, call) || (supervisedTaskFunctions.includes(calledName(call)) && !hasRemoteSupervisor(file, call))) return [];
    const [code, name, args] = call.args.slice(libraryFunctionOf(call)?.runs ?? 1);
    // Also look inside `:rpc.call(node, :erlang, :apply, [fn …, arguments])`.
    const fn = isAtom(name, 'apply') && args?.kind === 'list' ? args.items[0] : code;
    return fn && isTiedToBuild(definitionOf(file, fn)) ? { call, fn } : [];
  });
}

/** Whether the first argument is `{name, node}` with a node other than this one. */
function hasRemoteSupervisor(file: FileFacts, call: Call): boolean {
  const node = tupleItems(call.args[0], 2)[1];
  return node !== undefined && !mayComeFrom(file, node, 'this-node');
}

/** Whether the function value is tied to one build of its module: a closure, or a local capture such as `&work/1`. */
function isTiedToBuild(e: Expr): e is Fn | Capture {
  return e.kind === 'fn' || (e.kind === 'capture' && !e.qualifier);
}
