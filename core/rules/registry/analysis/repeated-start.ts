/** Determines whether a process can be started again, on a node that is already running, without changing shared state. */

import { bodiesCalledBy, moduleWithFile } from '../../../analysis/calls/callees';
import type { ExprInFile } from '../../../analysis/calls/references';
import type { Code } from '../../../analysis/summaries/project-code';
import { utilityModules } from '../../../analysis/summaries/summary';
import { usesOfPattern } from '../../../analysis/values/bindings';
import { bodiesOf, calledFunction, clausesOf, definitionOf } from '../../../analysis/values/data-flow';
import { clockOf, isOwnNodeCall, settingReaders } from '../../../analysis/values/known-functions';
import { type FileFacts, findFunction, functionClauseOf, type ModuleDef, parentOf } from '../../../elixir/facts';
import {
  atomOrTagOf,
  type Call,
  type Capture,
  type Clause,
  calledName,
  descendants,
  type Expr,
  statementsOf,
  tagOf,
  tupleItems,
} from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { libraryFunctionOf } from '../../../libraries/functions';
import { isOneOf } from '../../../text/one-of';
import type { Place } from '../../../text/positions';

/**
 * Finds code that may change shared state, among all that a start runs: the function around `start`, `init/1`,
 * `handle_continue/2`, and the handlers of the messages that these send to the process. Code that the project does not define counts as a
 * change, unless it is known to compute, read or subscribe.
 */
export function unrepeatablePartOf(code: Code, file: FileFacts, start: Call): Place | undefined {
  const [own, first] = [functionClauseOf(file, start), start.args[0] && definitionOf(file, start.args[0])];
  const isServer = calledName(start) === 'GenServer.start_link' && first?.kind === 'alias';
  const isAgent = calledName(start) === 'Agent.start_link' && isOneOf(first?.kind, 'fn', 'capture');
  const server = isServer ? moduleWithFile(code, file, first.name) : undefined;
  if (!own || !(server || isAgent) || server?.module.uses.some(({ module }) => module !== 'GenServer'))
    return { path: file.path, range: start.range };

  const pending = new Map<Expr, FileFacts>([[own.clause.body, file]]);
  const follow = (bodies: readonly ExprInFile[]): void => {
    for (const [body, home] of bodies) if (!pending.has(body)) pending.set(body, home);
  };
  if (server) follow(startCallbacksOf(server.module).map((body) => [body, server.file]));
  for (const [body, home] of pending) {
    for (const e of descendants(body)) {
      countSteps();
      const message = messageToSelfIn(home, e);
      if (message) {
        if (server) follow(oneTimeHandlersOf(server.file, server.module, message.tag).map((handler) => [handler, server.file]));
      } else if (e.kind === 'apply') return { path: home.path, range: e.range };
      else if ((e.kind === 'call' || e.kind === 'capture') && e !== start && !leavesSharedStateAlone(e)) {
        const bodies = bodiesCalledBy(code, home, e);
        if (bodies.length === 0) return { path: home.path, range: e.range };
        follow(bodies);
      }
    }
  }
  return undefined;
}

const startCallbacksOf = (module: ModuleDef): readonly Expr[] =>
  [findFunction(module, 'init', 1), findFunction(module, 'handle_continue', 2)].flatMap(bodiesOf);

/** Recognizes a message that a process sends to itself: directly, by a timer, or as the timeout in a callback's result. */
function messageToSelfIn(file: FileFacts, e: Expr): { readonly tag: string | undefined } | undefined {
  const timeout = isOneOf(tagOf(e), 'ok', 'noreply') ? tupleItems(e, 3)[2] : undefined;
  if (timeout) return tagOf(timeout) === 'continue' ? undefined : { tag: 'timeout' };
  if (e.kind !== 'call') return undefined;
  const isDelayFirst = /^(?::erlang\.send_after|:timer\.send_(?:after|interval))$/.test(calledName(e));
  if (!isDelayFirst && !/^(?:Kernel\.send|Process\.send(?:_after)?)$/.test(calledName(e))) return undefined;
  const [target, message] = e.args.slice(isDelayFirst ? 1 : 0).map((arg) => definitionOf(file, arg));
  // `:timer.send_after/2` and `:timer.send_interval/2` have no target.
  if (!message) return { tag: atomOrTagOf(target) };
  return target && calledName(target) === 'Kernel.self' ? { tag: atomOrTagOf(message) } : undefined;
}

/** The `handle_info/2` bodies that may get the message, except periodic work, which is repeated with or without a new start. */
function oneTimeHandlersOf(file: FileFacts, module: ModuleDef, tag: string | undefined): readonly Expr[] {
  const schedulesAgain = (body: Expr, hops = 1): boolean =>
    statementsOf(body).some((statement) => {
      const call = statement.kind === 'match' ? statement.value : statement;
      if (call.kind !== 'call') return false;
      const [helper, other] = hops > 0 ? bodiesOf(calledFunction(file, call)) : [];
      return helper && !other ? schedulesAgain(helper, hops - 1) : messageToSelfIn(file, call)?.tag === tag;
    });
  const handlers = clausesOf(findFunction(module, 'handle_info', 2)).filter(
    ({ patterns: [head] }) => tag === undefined || (atomOrTagOf(head) ?? tag) === tag,
  );
  const [first] = handlers;
  const isPeriodic = tag !== undefined && first && runsAlikeEachTime(file, first) && schedulesAgain(first.body);
  return isPeriodic ? [] : handlers.map(({ body }) => body);
}

/** Whether a handler cannot tell its first run from a later one: its message has no data, and it only returns its state. */
const runsAlikeEachTime = (file: FileFacts, { patterns: [message, state], guard }: Clause): boolean =>
  !guard &&
  message?.kind === 'atom' &&
  state?.kind === 'variable' &&
  usesOfPattern(file, state).every((use) => tagOf(parentOf(file, use)) === 'noreply');

/** Standard functions that compute or look up a value, or affect only the calling process and what it owns. */
const ownProcessCallPattern =
  /^(?:Process\.(?:flag|link|monitor|put|get|sleep|whereis)|:global\.(?:sync|whereis_name)|:ets\.new|:timer\.(?:seconds|minutes|hours)|:(?:queue|maps|lists|sets|gb_trees|gb_sets|math|rand)\.\w+)$/;

function leavesSharedStateAlone(call: Call | Capture): boolean {
  const name = calledName(call);
  if (utilityModules.has(call.module ?? '')) return !/^Kernel\.(?:send|spawn|apply)/.test(name);
  if (ownProcessCallPattern.test(name) || settingReaders.has(name)) return true;
  if (call.kind === 'call' && (clockOf(call) || isOwnNodeCall(call))) return true;
  const library = libraryFunctionOf(call);
  return (
    !library?.commands && isOneOf(library?.does, 'reads rows', 'reads store', 'reads cache', 'listens', 'lists nodes', 'monitors nodes')
  );
}
