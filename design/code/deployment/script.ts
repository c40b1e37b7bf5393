/** The lines of `rel/env.sh.eex` that the user's own files do not have yet. */
import type { Platform } from '../../decide/questions';
import { hostFormOf } from './existing';
import { type Cluster, isSet, type Layout, lines } from './layout';
import { nodesFromEnvironment } from './topology';

const memberHost = /^<FQDN>$|\.svc\.cluster\.local$|\.vm\..+\.internal$/;

/** Whether discovery can dial the name that the user's files give to the node. */
export function keepsName({ name, kept, basename, isStable, deployed }: Cluster, layout: Layout, platform: Platform): boolean {
  if (!name || /@(?:127\.|localhost)/.test(name.literal ?? '')) return false;
  const form = hostFormOf(layout.host);
  if (!isStable && (kept?.dials === 'any' || name.host === 'unknown')) return true;
  if (platform === 'hosts' && !deployed[0]?.container && kept?.dials !== 'address') return true;
  if (isStable && platform !== 'hosts' && !memberHost.test(name.hostText)) return false;
  return name.host === form && (name.basename === basename || (name.basename === undefined && !isStable));
}

/** One image runs in every environment, so each value is only a default. */
export function scriptLines(cluster: Cluster, layout: Layout, platform: Platform, setsEctoIpv6: boolean): string {
  const { distribution, ipv6 } = cluster.deployed[0] ?? {};
  const byDefault = (variable: string, value: string) => `export ${variable}="\${${variable}:-${value}}"`;
  const missing = (variable: string, value: string | undefined) => value && !isSet(cluster, variable) && byDefault(variable, value);
  const isKept = keepsName(cluster, layout, platform);
  const form = isKept ? cluster.name?.host : hostFormOf(layout.host);
  const [mode, given] = [form === 'short' ? 'short' : 'long', distribution ? distribution.mode : 'short'];
  const keepsMode = given === mode || (isKept && (!given || form === 'unknown'));
  const dialsList = !cluster.kept && layout.strategy?.setup === nodesFromEnvironment.setup;
  const text = lines(
    !keepsMode && byDefault('RELEASE_DISTRIBUTION', mode === 'short' ? 'sname' : 'name'),
    !isKept && byDefault('RELEASE_NODE', `${cluster.basename}@${layout.host}`),
    cluster.kept?.dials === 'address' && cluster.kept.variable && missing(cluster.kept.variable, layout.query),
    (cluster.readsNodes || dialsList) && missing('CLUSTER_NODES', layout.names?.join()),
    setsEctoIpv6 && missing('ECTO_IPV6', 'true'),
    platform === 'fly' &&
      !ipv6 &&
      `# The private network of Fly.io has only IPv6.\nexport ERL_AFLAGS="-proto_dist inet6_tcp \${ERL_AFLAGS:-}"`,
  );
  return text && layout.marker ? lines(`if [ -n "\${${layout.marker}:-}" ]; then`, text.replace(/^(?=.)/gm, '  '), 'fi') : text;
}
