/** Checks that the statically listed members of a Raft cluster have names that discovery can find. */

import { textOf } from '../../analysis/values/evaluation/value';
import { membership } from '../../libraries/ra';
import { effectiveSettingOf } from '../config';
import { nodeListsInCode } from '../contribution';
import { hostKindOf } from './node';
import { type CheckContext, type ManualCheck, placeOf, rpcCommandFor } from './problem';

export function* checkRaftMembers({ project, node, dialers }: CheckContext): Iterable<ManualCheck> {
  const isByAddress = dialers.every(({ host, site }) => host && host.host !== 'fqdn' && !site.isCustom);
  if (!dialers[0] || !isByAddress || !project.dependencies.has('ra') || !membership.forming.some(project.code.mayCall)) return;
  const configured = project.config.flatMap((entry) => {
    const { app, keys, evaluated } = entry;
    const items = evaluated.kind === 'list' ? evaluated.items : [];
    const nodes = items.flatMap((item) => textOf(item.kind === 'tuple' ? item.items[1] : item)?.match(/^[\w-]+@.+/) ?? []);
    const isRead = nodes.length > 1 && project.code.filesWith([`:${keys.at(-1)}`, membership.words]).length > 0;
    return isRead && effectiveSettingOf(project.config, app, keys) === entry ? { ...placeOf(entry), nodes } : [];
  });
  for (const { nodes, ...place } of [...nodeListsInCode(project.code), ...configured]) {
    if (!nodes.every((name) => !name.includes('#{') && ['hostname', 'fqdn'].includes(hostKindOf(name.split('@').slice(1))))) continue;
    yield {
      id: 'raft-members-not-discovered',
      message: `Raft members such as \`${nodes[0]}\` have host names, but \`${dialers[0].site.module}\` only finds nodes that are named after their IP address. Give the nodes stable names, and discover them by name.`,
      place,
      confirm: { command: rpcCommandFor(node, '[node() | Node.list()]'), expect: 'It lists every member.' },
    };
  }
}
