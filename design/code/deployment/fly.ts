/** Fly.io: nodes named by their private IPv6 address, or by their Machine's id, which outlasts a deploy and a move to another host. */
import { type Cluster, directoryFor, isSet, type Layout, lines } from './layout';
import { listStrategy } from './topology';

export function fly(cluster: Cluster): Layout {
  const { basename, facts, isStable, kept, listed } = cluster;
  const container = cluster.deployed[0]?.container;
  const { path = `${facts.root}fly.toml`, volume } = container ?? {};
  const isNamed = isStable || kept?.dials === 'list';
  const variables = lines(...cluster.disks.map((disk) => !isSet(cluster, disk) && `  ${disk} = "${directoryFor(disk, volume)}"`));
  const text = lines(variables && `[env]\n${variables}`, isStable && !volume && '[mounts]\n  source = "data"\n  destination = "/data"');
  const notes: string[] = [];
  if (isStable && !volume)
    notes.push(`Before you deploy, give each Machine a volume in its region: \`fly volumes create data --count ${cluster.members}\`.`);
  if (isStable && !listed && !isSet(cluster, 'CLUSTER_NODES'))
    notes.push(
      `Deploy, and run \`fly scale count ${cluster.members}\`. Then set \`CLUSTER_NODES\` under \`[env]\` to the members, separated by commas, and deploy again. Each is \`${basename}@ID.vm.APP.internal\`, with an id from \`fly machine list\`.`,
    );
  if (isStable && (!container || /\bauto_stop_machines *= *["']?(?:true|stop|suspend)/.test(cluster.manifest)))
    notes.push(`Set \`auto_stop_machines = "off"\` in \`${path}\`: stopped members can cost the majority.`);
  if (isStable && /^[ \t]*strategy *= *["'](?:bluegreen|canary)/m.test(cluster.manifest))
    notes.push(`Set \`strategy = "rolling"\` in \`${path}\`: yours starts new Machines, which lack the members’ names and volumes.`);
  return {
    host: isNamed ? `\${FLY_MACHINE_ID}.vm.\${FLY_APP_NAME}.internal` : `\${FLY_PRIVATE_IP}`,
    marker: 'FLY_APP_NAME',
    stableHosts: /\.internal$/,
    query: `\${FLY_APP_NAME}.internal`,
    strategy: isNamed ? listStrategy(listed) : undefined,
    manifests: [],
    manual: [{ path, text, what: 'Merge these lines into it, to keep each member’s data on a volume.' }],
    notes,
    cookie: 'Set the cookie once, unless `fly secrets list` has it: `fly secrets set RELEASE_COOKIE="$(openssl rand -hex 32)"`.',
  };
}
