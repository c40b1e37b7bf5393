/** Decides whether a drafted drill may expect a server to be back after a crash. */

import { stepAt } from '../analysis/calls/call-graph';
import { startsOf } from '../analysis/servers/server-calls';
import { type Server, serverModules } from '../analysis/servers/servers';
import type { Code } from '../analysis/summaries/project-code';
import { findFunction, findModule } from '../elixir/facts';
import { restartModeOf, startedOnDemand } from '../project/on-demand';

/** Whether each start of the server is that of a permanent or transient child. False if the code does not show it. */
export function isRestarted(code: Code, server: Server): boolean {
  const file = code.factsAt(server.path);
  const module = file && findModule(file, server.module);
  const children = startedOnDemand(code).filter((child) => child.module === server.module);
  if (!module || children.length === 0 || startsOf(code, server.module).some((site) => stepAt(site).calls.endsWith('.start'))) return false;
  // A macro may write the specification, and an attribute may hold its `restart`.
  const hasPlainSpec = findFunction(module, 'child_spec', 1) !== undefined || module.uses.some((use) => serverModules.includes(use.module));
  const mayBeTemporary = (path: string) => code.factsAt(path)?.text.includes(':temporary');
  return children.every(({ restart = restartModeOf(module), path }) =>
    restart === undefined ? hasPlainSpec && ![server.path, path].some(mayBeTemporary) : restart !== 'temporary',
  );
}
