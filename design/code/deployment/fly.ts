/** Fly.io: nodes named by their private IPv6 address, or by their Machine's id, which outlasts a deploy and a move to another host. */
import { type Cluster, directoryFor, isSet, type Layout, lines } from './layout';
import { listStrategy, literalNodes, nodesFromEnvironment } from './topology';

export function fly(cluster: Cluster): Layout {
  const { basename, facts, isStable, kept, listed } = cluster;
  const path = facts.fly ?? `${facts.root}fly.toml`;
  const settings = cluster.launchers.get(path) ?? '';
  const isNamed = isStable || kept?.dials === 'list';
  const nodes = listed ? literalNodes(listed) : nodesFromEnvironment;
  const volume = /\bdestination *= *["']([\w./-]+)/.exec(settings)?.[1];
  const variables = lines(...cluster.disks.map((disk) => !isSet(cluster, disk) && `  ${disk} = "${directoryFor(disk, volume)}"`));
  const text = lines(variables && `[env]\n${variables}`, isStable && !volume && '[mounts]\n  source = "data"\n  destination = "/data"');
  const notes: string[] = [];
  if (isStable && !listed && !isSet(cluster, 'CLUSTER_NODES'))
    notes.push(
      `Deploy, and run \`fly scale count ${cluster.members}\`. Then set \`CLUSTER_NODES\` under \`[env]\` to the members, separated by commas, and deploy again. Each is \`${basename}@ID.vm.APP.internal\`, with an id from \`fly machine list\`.`,
    );
  if (isStable && (!facts.fly || /\bauto_stop_machines *= *["']?(?:true|stop|suspend)/.test(settings)))
    notes.push(`Set \`auto_stop_machines = "off"\` in \`${path}\`: stopped members can cost the majority.`);
  return {
    host: isNamed ? `\${FLY_MACHINE_ID}.vm.\${FLY_APP_NAME}.internal` : `\${FLY_PRIVATE_IP}`,
    stableHosts: /\.internal$/,
    query: `\${FLY_APP_NAME}.internal`,
    strategy: isNamed ? listStrategy(nodes) : undefined,
    members: () => nodes,
    manifests: [],
    manual: [{ path, text, what: 'Merge these lines into it, to keep each member’s data on a volume.' }],
    notes,
    cookie: 'Set the cookie once, unless `fly secrets list` has it: `fly secrets set RELEASE_COOKIE="$(openssl rand -hex 32)"`.',
  };
}
