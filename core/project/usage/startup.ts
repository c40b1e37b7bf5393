/** What runs while a node or a process starts. */

import { type CallSite, callSiteOf } from '../../analysis/calls/call-graph';
import { someWayTo } from '../../analysis/solver/ways';
import { codeAround } from '../../analysis/summaries/project-code';
import type { Summary } from '../../analysis/summaries/summary';
import type { FileFacts } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { ProjectContext } from '../project';

/** Undefined outside of callbacks. */
export const isAtStart = ({ function: { callback } }: CallSite): boolean | undefined =>
  callback === undefined ? undefined : /^Application\.start\/2$|\.(?:init\/1|handle_continue\/2)$/.test(callback);

/** The `start/2` of an application, the `init/1` or the `handle_continue/2` that leads to the code, also through a task. */
export function startCallbackOf(file: FileFacts, call: Call, { project }: ProjectContext): Summary | undefined {
  const site = callSiteOf(file, call);
  return site && someWayTo(codeAround(file, project), site, isAtStart)?.function;
}
