/** Estimates whether a node-local table has a single writer. */

import { callSiteOf } from '../../../analysis/calls/call-graph';
import { runsInOrBeforeServer } from '../../../analysis/processes/before-start';
import { entryPointsOf, isRunByMany } from '../../../analysis/processes/entry-points';
import { isWrittenByEveryNode } from '../../../analysis/stores/lost-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import type { FileFacts } from '../../../elixir/facts';
import type { Call } from '../../../elixir/ir';
import { knownBehaviours } from '../../../libraries/functions';

/**
 * Whether the write seems to run in a single process: it is reached from one server, or from callbacks of a custom behaviour, and from no
 * task or request.
 */
export function mayHaveOneWriter(code: Code, file: FileFacts, write: Call): boolean {
  const site = callSiteOf(file, write);
  const entries = entryPointsOf(code, site);
  if (entries.some(({ kind }) => kind === 'task') || isRunByMany(code, file, write) || isWrittenByEveryNode(code, file, write))
    return false;
  const servers = new Set(entries.flatMap(({ kind, function: fn }) => (kind === 'callback' ? fn.module : [])));
  if (site && servers.size === 2) return [...servers].some((server) => runsInOrBeforeServer(code, site, server));
  const isDispatched = (module: string) => code.moduleNamed(module)?.behaviours.some((name) => !knownBehaviours.has(name));
  return (
    servers.size === 1 || (servers.size === 0 && entries.some(({ function: fn, through }) => through.length > 0 && isDispatched(fn.module)))
  );
}
