/** Checks that a server keeps no state that outlives it on its node. Its successor and its siblings may now run on another node. */

import { type CallSite, placeOf, stepAt } from '../../../../analysis/calls/call-graph';
import { sendsTo } from '../../../../analysis/servers/server-calls';
import type { Code } from '../../../../analysis/summaries/project-code';
import type { NamedServer } from './members';
import { Obstacle } from './obstacle';
import { serverNamed } from './server-code';
import { targetsAt } from './targets';

/** `inside` has the servers' calls, and `others` the project's servers outside the registry. */
export function checkStateIsNotLeftOnNode(code: Code, inside: readonly CallSite[], others: readonly NamedServer[]): void {
  const createsTable = inside.some((site) => stepAt(site).calls === ':ets.new');
  const writesSharedTable = (site: CallSite): boolean => {
    const { calls, args } = stepAt(site);
    return /^:ets\..*(?:insert|update|delete|take|replace)/.test(calls) && (!createsTable || args[0]?.constant !== undefined);
  };
  const store = inside.find((site) => writesSharedTable(site) || asksStore(code, site, others));
  if (store) throw new Obstacle(placeOf(store), 'This state stays on one node, and the process may start on another the next time.');
}

/** A store is a named server whose state changes. */
function asksStore(code: Code, site: CallSite, others: readonly NamedServer[]): boolean {
  if (/\.(?:cast|update)$/.test(stepAt(site).calls)) return false;
  return targetsAt(code, site)
    .flatMap(({ family }) => serverNamed(others, family) ?? [])
    .some(({ server, name }) => sendsTo(code, server, name).some(({ changesState }) => changesState));
}
