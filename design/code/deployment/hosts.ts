/** Fixed hosts: machines that `CLUSTER_NODES` lists, or the services of a Compose file. */
import { joinWithAnd } from '../../../core/text/words';
import { hostFormOf } from './existing';
import { block, type Cluster, directoryFor, firstAddress, isSet, type Layout, lines } from './layout';
import { listStrategy } from './topology';

const hostCommands = {
  address: "$(hostname -I | cut -d' ' -f1)",
  short: '$(hostname -s)',
  long: '$(hostname -f)',
  unknown: '$(hostname -f)',
};
const cookie = 'Give every node the same `RELEASE_COOKIE` in its environment, from your secret store. `openssl rand -hex 32` makes one.';

const commandFor = (node: string): string => hostCommands[hostFormOf(node.replace(/.*@/, ''))];

export function hosts(cluster: Cluster): Layout {
  const { basename, deployed, kept, listed, name } = cluster;
  if (deployed[0]?.container) return compose(cluster, deployed[0].container.path);
  const host = kept?.dials === 'address' ? hostCommands.address : listed?.[0] ? commandFor(listed[0]) : hostCommands[name?.host ?? 'long'];
  const disks = cluster.disks.filter((disk) => !isSet(cluster, disk)).map((disk) => `\`${disk}\``);
  const notes: string[] = [];
  if (!listed && (!kept || cluster.isStable) && !isSet(cluster, 'CLUSTER_NODES'))
    notes.push(`On every host, set \`CLUSTER_NODES\` to the names of the ${cluster.isStable ? 'members' : 'nodes'}, separated by commas.`);
  if (!name)
    notes.push(
      `Each node is named \`${basename}@${host}\`. If ${host === hostCommands.long ? 'that host has no dot, or ' : ''}the others cannot reach it, set \`RELEASE_NODE\`.`,
    );
  if (disks.length > 0) notes.push(`Set ${joinWithAnd(disks)} to a persistent disk.`);
  return { host, strategy: listStrategy(listed), manifests: [], manual: [], notes, cookie };
}

function compose(cluster: Cluster, path: string): Layout {
  const { app, basename, isStable, kept, listed } = cluster;
  const found = cluster.deployed.flatMap((node) => (node.container?.path === path ? { name: node.container.name ?? app, node } : []));
  const first = found[0]?.name ?? app;
  // The replicas of one service have no names of their own, so each member needs a service.
  const added = Array.from({ length: cluster.members - found.length }, (_, index) => `${first}-${found.length + index + 1}`);
  const services = [...found, ...added.map((name) => ({ name, node: undefined }))];
  const isByAddress = kept?.dials === 'address' || (services.length === 1 && !isStable && !listed);
  const given = services.map(
    ({ name, node }) =>
      [node?.name?.literal, node?.container?.nodeName].find((one) => /@(?!127\.|localhost)/.test(one ?? '')) ??
      `${basename}@${node?.container?.hostname ?? name}`,
  );
  const names = listed ?? given;
  const needsHostnames = !isByAddress && (isStable || kept?.dials !== 'any');
  const alias =
    isByAddress &&
    services.length > 1 &&
    (!kept || kept.variable) &&
    !isSet(cluster, kept?.variable ?? 'CLUSTER_DNS') &&
    `${app.replaceAll('_', '-')}-nodes`;
  const disksOf = ({ node }: (typeof services)[number]) => cluster.disks.filter((disk) => !node || !isSet(cluster, disk, node));
  // A volume that the service has already may be shared with others.
  const data = cluster.manifest.includes('/data') ? '/member-data' : '/data';
  const additions = services.map((one, index) =>
    block(
      one.name,
      needsHostnames &&
        !one.node?.container?.hostname &&
        one.node?.name?.literal !== names[index] &&
        `hostname: ${names[index]?.replace(/.*@/, '') ?? one.name}`,
      block(
        'environment',
        !one.node && found[0]?.node.container?.nodeName && `RELEASE_NODE: ${names[index]}`,
        !(one.node ?? found[0]?.node)?.cookie && `RELEASE_COOKIE: \${RELEASE_COOKIE:?}`,
        ...disksOf(one).map((disk) => `${disk}: ${directoryFor(disk, data)}`),
      ),
      disksOf(one).length > 0 && block('volumes', `- ${one.name}-data:${data}`),
      alias && !cluster.manifest.includes(alias) && block('networks', block('default', `aliases: [${alias}]`)),
    ),
  );
  const volumes = block('volumes', ...services.map((one) => disksOf(one).length > 0 && `${one.name}-data:`));
  const copies =
    added.length > 0
      ? ` Each member needs its own service: make the new ones copies of \`${first}\`, all without replicas. No two may share a published port or a \`container_name\`.`
      : '';
  return {
    host: isByAddress ? firstAddress : commandFor(names[0] ?? ''),
    query: alias || first,
    names: names.slice(0, cluster.members || undefined),
    strategy: isByAddress ? undefined : listStrategy(listed),
    manifests: [],
    manual: [{ path, text: lines(block('services', ...additions), volumes), what: `Merge these lines into it.${copies}` }],
    notes: volumes ? [`In the image, create \`${data}\` and give it to the user that runs the release.`] : [],
    cookie,
  };
}
