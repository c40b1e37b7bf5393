/** What the user must know before applying the edit. */

import type { CallSite } from '../../../../analysis/calls/call-graph';
import { mayConnectWithoutDiscovery } from '../../../../project/evidence';
import { projectDiscoverySites } from '../../../../project/formation/formation';
import type { ProjectFacts } from '../../../../project/project';
import { joinWithAnd } from '../../../../text/words';
import type { NamedServer } from './members';

const maxNamed = 4;

/** `others` has the project's servers outside the registry, and `listings` the listings that go on covering one node. */
export function caveatOf(project: ProjectFacts, others: readonly NamedServer[], listings: readonly CallSite[]): string {
  const named = new Set([
    ...listings.map(({ function: { module, name, arity } }) => `the listing in \`${module}.${name}/${arity}\``),
    ...others.flatMap(({ server, name }) => (name.kind === 'other' ? [] : `\`${server.module}\``)),
  ]);
  const local = [...[...named].slice(0, maxNamed), ...(named.size > maxNamed ? ['other named processes'] : []), 'any ETS tables and files'];
  const isConnected = projectDiscoverySites(project).length > 0 || mayConnectWithoutDiscovery(project);
  return [
    'Each process still exits with its node, and is not restarted after a crash.',
    'When a partition heals, one of two copies is killed, whatever its state.',
    'While a node is silent, new processes wait to start.',
    `Still local to each node: ${joinWithAnd(local)}.`,
    'For state that must survive, use the CAP wizard: `netsplit decide --kind entity`.',
    ...(isConnected ? [] : ['Nothing connects the nodes yet, so add discovery next: `netsplit decide --kind cluster`.']),
  ].join(' ');
}
