/** Decides whether code runs for a message, a job or an event. Its senders are callers too, and they cannot be listed. */

import { enclosing, functionClauseOf } from '../../elixir/facts';
import { knownBehaviours } from '../../libraries/functions';
import { callersOfFunction, summaryAround } from '../calls/call-graph';
import type { ExprInFile } from '../calls/references';
import type { Code } from '../summaries/project-code';

/** The callbacks that a client starts, in a behaviour that serves clients. */
const clientCallbacks = /^(?:call|mount|handle_params|handle_event|join|handle_in|websocket_handle)$/;

/** A module may adopt its behaviour in a way that is not recognised. */
const messageCallbacks = /^(?:handle_(?:call|cast|info|continue|async|message|batch|events)|perform)$/;

export function mayHaveSender(code: Code, [e, file]: ExprInFile): boolean {
  if (enclosing(file, e, 'receive')) return true;
  const [def, fn] = [functionClauseOf(file, e)?.def, summaryAround(file, e)];
  if (!def || !fn) return false;
  if (messageCallbacks.test(def.name)) return true;
  const behaviour = knownBehaviours.get(fn.behaviour ?? '');
  if (behaviour) return !behaviour.per || (def.callback !== undefined && !clientCallbacks.test(def.name));
  // What the project does not call may be a callback of a library that is not known. An Agent has no callbacks.
  const adopted = [...def.module.uses.map(({ module }) => module), ...def.module.behaviours];
  const mayBeCallback = !def.module.schema && adopted.some((module) => module !== 'Agent' && !knownBehaviours.has(module));
  return mayBeCallback && callersOfFunction(code, fn).length === 0;
}
