/** Finds Raft commands sent from a fire-and-forget process, so that nothing waits for the commit. */

import type { Code } from '../../analysis/summaries/project-code';
import { resultsOf } from '../../analysis/values/data-flow';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { commands, membership, unawaitedCommands } from '../../libraries/ra';
import { backtickedName as quoted } from '../../text/markdown';
import { type CustomComponent, enclosingNameOf } from './component';

export function unawaitedCommandsOf(code: Code): readonly CustomComponent[] {
  const functions = code.filesWith([membership.words]).flatMap((file) => file.functions);
  const wrappers = functions.filter(({ steps }) => steps.some(({ calls }) => commands.includes(calls)));
  if (wrappers.length === 0) return [];
  const senders = new Set([...commands, ...wrappers.map(({ module, name }) => `${module}.${name}`)]);
  return code
    .gather([/Task|spawn/], discardedCallsIn)
    .filter(({ callee }) => senders.has(callee))
    .map(({ callee, ...at }) => ({ ...at, kind: unawaitedCommands, note: `Calls ${quoted(callee)} in a process that nothing awaits.` }));
}

const fireAndForgetFunctions = ['Task.start', 'Task.start_link', 'Task.Supervisor.start_child', 'Kernel.spawn', 'Kernel.spawn_link'];

function discardedCallsIn(file: FileFacts) {
  return callsTo(file, fireAndForgetFunctions).flatMap((start) =>
    lastCallsOfSpawned(start.args).map((callee) => ({ callee, name: enclosingNameOf(file, start), path: file.path, range: start.callee })),
  );
}

/**
 * Returns the functions that the spawned process calls last. Earlier calls are ignored, since the process may still report their results.
 */
function lastCallsOfSpawned(args: readonly Expr[]): readonly string[] {
  return args.flatMap((arg, index) => {
    const next = args[index + 1];
    if (arg.kind === 'alias' && next?.kind === 'atom') return `${arg.name}.${next.value}`;
    const ends = arg.kind === 'fn' ? arg.clauses.flatMap(({ body }) => resultsOf(body)) : arg.kind === 'capture' ? [arg] : [];
    return ends.flatMap((e) => (e.kind === 'call' || e.kind === 'capture' ? `${e.module}.${e.name}` : []));
  });
}
