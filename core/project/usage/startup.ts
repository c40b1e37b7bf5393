/** Detects code that runs during application or process startup. */

import { type CallSite, callSiteOf } from '../../analysis/calls/call-graph';
import { findOnSomeCallPath } from '../../analysis/solver/call-paths';
import { codeAround } from '../../analysis/summaries/project-code';
import type { Summary } from '../../analysis/summaries/summary';
import type { FileFacts } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { ProjectContext } from '../project';

/** Whether the call is directly in a startup callback. Returns undefined if the enclosing function is not a callback. */
export const isAtStart = ({ function: { callback } }: CallSite): boolean | undefined =>
  callback === undefined ? undefined : /^Application\.start\/2$|\.(?:init\/1|handle_continue\/2)$/.test(callback);

/** Returns an `Application.start/2`, `init/1` or `handle_continue/2` callback that reaches the call, possibly through a task. */
export function startCallbackOf(file: FileFacts, call: Call, { project }: ProjectContext): Summary | undefined {
  const site = callSiteOf(file, call);
  return site && findOnSomeCallPath(codeAround(file, project), site, isAtStart)?.function;
}
