/** Fixed hosts: machines that `CLUSTER_NODES` lists, or the services of a Compose file. */
import { joinWithAnd } from '../../../core/text/words';
import type { ComposeService } from '../types';
import { hostFormOf, valueIn } from './existing';
import { block, type Cluster, directoryFor, isSet, type Layout, lines } from './layout';
import { listStrategy, literalNodes, nodesFromEnvironment } from './topology';

const hostCommands = {
  address: "$(hostname -I | cut -d' ' -f1)",
  short: '$(hostname -s)',
  long: '$(hostname -f)',
  unknown: '$(hostname -f)',
};
const cookie = 'Give every node the same `RELEASE_COOKIE` in its environment, from your secret store. `openssl rand -hex 32` makes one.';

const commandFor = (node: string): string => hostCommands[hostFormOf(node.replace(/.*@/, ''))];

export function hosts(cluster: Cluster): Layout {
  const { basename, facts, kept, listed, name } = cluster;
  if (facts.compose) return compose(cluster, facts.compose.path, facts.compose.services);
  const nodes = listed ? literalNodes(listed) : nodesFromEnvironment;
  const host = kept?.dials === 'address' ? hostCommands.address : listed?.[0] ? commandFor(listed[0]) : hostCommands[name?.host ?? 'long'];
  const disks = cluster.disks.filter((disk) => !isSet(cluster, disk)).map((disk) => `\`${disk}\``);
  const notes: string[] = [];
  if (!listed && (!kept || cluster.isStable) && !isSet(cluster, 'CLUSTER_NODES'))
    notes.push(`On every host, set \`CLUSTER_NODES\` to the names of the ${cluster.isStable ? 'members' : 'nodes'}, separated by commas.`);
  if (!name) notes.push(`Each node is named \`${basename}@${host}\`. If the others cannot reach it by that name, set \`RELEASE_NODE\`.`);
  if (disks.length > 0) notes.push(`Set ${joinWithAnd(disks)} to a persistent disk.`);
  return { host, strategy: listStrategy(nodes), members: () => nodes, manifests: [], manual: [], notes, cookie };
}

function compose(cluster: Cluster, path: string, found: readonly ComposeService[]): Layout {
  const { app, basename, isStable, kept, listed } = cluster;
  const first = found[0]?.name ?? app;
  // The replicas of one service have no names of their own, so each member needs a service.
  const added = Array.from({ length: cluster.members - found.length }, (_, index) => `${first}-${found.length + index + 1}`);
  const services = [...found, ...added.map((name): ComposeService => ({ name, hostname: undefined, text: '' }))];
  const isByAddress = kept?.dials === 'address' || (services.length === 1 && !isStable && !listed);
  const ownName = ({ text }: ComposeService) => /^[\w-]+@[\w.-]+/.exec(valueIn(text, 'RELEASE_NODE') ?? '')?.[0];
  const names = listed ?? services.map((one) => ownName(one) ?? `${basename}@${one.hostname ?? one.name}`);
  const alias =
    isByAddress && services.length > 1 && !isSet(cluster, kept?.variable ?? 'CLUSTER_DNS') && `${app.replaceAll('_', '-')}-nodes`;
  const disksOf = ({ text }: ComposeService) => cluster.disks.filter((disk) => !text.includes(disk));
  const additions = services.map((one, index) =>
    block(
      one.name,
      !isByAddress && !one.hostname && !ownName(one) && `hostname: ${names[index]?.replace(/.*@/, '') ?? one.name}`,
      block(
        'environment',
        !one.text.includes('RELEASE_COOKIE') && `RELEASE_COOKIE: \${RELEASE_COOKIE:?}`,
        ...disksOf(one).map((disk) => `${disk}: ${directoryFor(disk)}`),
      ),
      disksOf(one).length > 0 && block('volumes', `- ${one.name}-data:/data`),
      alias && !one.text.includes(alias) && block('networks', block('default', `aliases: [${alias}]`)),
    ),
  );
  const volumes = block('volumes', ...services.map((one) => disksOf(one).length > 0 && `${one.name}-data:`));
  const copies =
    added.length > 0 ? ` Each member needs its own service: make the new ones copies of \`${first}\`, all without replicas.` : '';
  return {
    host: isByAddress ? '$(hostname -i)' : commandFor(names[0] ?? ''),
    query: alias || first,
    names,
    strategy: isByAddress ? undefined : listStrategy(literalNodes(names)),
    members: (count) => literalNodes(names.slice(0, count)),
    manifests: [],
    manual: [{ path, text: lines(block('services', ...additions), volumes), what: `Merge these lines into it.${copies}` }],
    notes: volumes ? ['In the image, create `/data` and give it to the user that runs the release.'] : [],
    cookie,
  };
}
