/** Runs a function that only accepts local pids on the node of the process. */

import { definitionOf } from '../../../analysis/values/data-flow';
import { statementOf } from '../../../analysis/values/result-branches';
import { callsTo, type FileFacts, findFunction, functionClauseOf, isInCapture, moduleOf } from '../../../elixir/facts';
import { type Call, type Capture, calledName, isAtom } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { replace } from '../../../lint/edits/basic';
import { codeOf, elixir, replaceCode, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { defaultTimeout } from '../../../lint/edits/settings';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { lookupOf } from '../../../project/usage/cluster-names';
import { hasErpc } from './failure-flow';

/**
 * Suggests running the call on `node(pid)`. `reported` lists the file's reported uses. Similar ones in the same clause are changed
 * together, since any of them raises.
 */
export function runOnPidNodeSuggestions(
  file: FileFacts,
  use: Call | Capture,
  reported: readonly (Call | Capture)[],
  project: ProjectFacts | undefined,
): Attempt {
  if (use.name === 'register')
    return noEdit('A name is local to one node, so only you know what must happen for a process of another node.');
  if (use.kind === 'call' && use.applied) return [];
  if (use.name === 'terminate_child') return use.kind === 'call' ? suggestTerminateOnPidNode(file, use) : [];
  const arity = arityOf(use);
  const isAlike = (other: Call | Capture): boolean =>
    calledName(other) === calledName(use) && arityOf(other) === arity && !(other.kind === 'call' && other.applied);
  const uses = reported.filter((other) => isAlike(other) && functionClauseOf(file, other) === functionClauseOf(file, use));
  const isInfo = use.name.endsWith('info');
  const wanted = isInfo ? 'process_info' : /alive/.test(use.name) ? 'process_alive?' : use.name;
  const params = ['pid', isInfo ? 'item' : 'options'].slice(0, arity).join(', ');
  const callStart = `${hasErpc(project) ? ':erpc' : ':rpc'}.call(node(pid), ${use.module}, :${use.name}, [${params}],`;
  const remote = `${callStart} ${defaultTimeout.code})`;
  const module = moduleOf(file, use);
  const existing = module && findFunction(module, wanted, arity);
  const isForwarded = ({ args: [node, , fun] }: Call): boolean => !!node && calledName(node) === 'Kernel.node' && isAtom(fun, use.name);
  const isThere = existing?.clauses.some((clause) => callsTo(file, [':erpc.call/5', ':rpc.call/5'], clause).some(isForwarded));
  const name = isThere ? wanted : freshName(file, use, wanted);
  const renamed = uses.map((each) => (each.kind === 'call' ? replace(each.callee, name) : replace(each.range, `&${name}/${arity}`)));
  const title = "Run the call on the process's node";
  if (isThere) return suggestFix(title, ...renamed);
  // The result that the local function gives for a dead process.
  const dead = isInfo ? (use.module === 'Process' ? 'nil' : ':undefined') : 'false';
  const pid = use.kind === 'call' && use.args[0] ? definitionOf(file, use.args[0]) : undefined;
  const absent = pid?.kind === 'call' ? lookupOf(file, pid)?.absent : undefined;
  const notFound = [absent === 'nil' ? 'nil' : ':undefined', ...(arity > 1 ? ['_'] : [])].join(', ');
  const comment = '# As for a monitor, an unreachable node counts as down. The process may still be running.';
  const helper = hasErpc(project)
    ? elixir`
      defp ${name}(${params}) do
        ${remote}
      catch
        ${comment}
        :error, {:erpc, :noconnection} -> ${dead}
      end`
    : elixir`
      defp ${name}(${params}) do
        case ${remote} do
          ${comment}
          {:badrpc, :nodedown} -> ${dead}
          {:badrpc, reason} -> exit(reason)
          result -> result
        end
      end`;
  const unregistered = absent && absent !== 'empty' ? `defp ${name}(${notFound}), do: ${dead}\n\n` : '';
  const caveat = defaultTimeout.request;
  return suggestTemplate({ title, caveat }, ...renamed, addFunction(file, use, unregistered + helper));
}

const arityOf = (use: Call | Capture): number => (use.kind === 'call' ? use.args.length : use.arity);

function suggestTerminateOnPidNode(file: FileFacts, call: Call): readonly Suggestion[] {
  const [supervisor, pid] = call.args;
  if (!supervisor || !pid || call.piped) return [];
  const title = "Call the supervisor on the process's node";
  const isPlain = pid.kind === 'variable' || pid.kind === 'field';
  const name = isPlain ? codeOf(file, pid.range) : freshName(file, call, 'pid');
  const addressed = replace(supervisor.range, `{${codeOf(file, supervisor.range)}, node(${name})}`);
  if (isPlain) return suggestFix(title, addressed);
  if (statementOf(file, call) !== call || isInCapture(file, call)) return [];
  const code = `${name} = ${codeOf(file, pid.range)}\n${codeOf(file, call.range, [addressed, replace(pid.range, name)])}`;
  return suggestFix(title, replaceCode(file, call.range, code));
}
