/** The lines of a new `rel/env.sh.eex`: only settings that none of the user's files has. */
import type { Platform } from '../../decide/questions';
import { indented } from '../source';
import { type Cluster, ipv6Line, isSet, type Layout, lines } from './layout';
import { nodesFromEnvironment } from './topology';

/** One image runs in every environment, so each value is only a default. */
export function scriptLines(cluster: Cluster, layout: Layout, platform: Platform, setsEctoIpv6: boolean): string {
  const { distribution, ipv6 } = cluster.deployed[0] ?? {};
  const byDefault = (variable: string, value: string) => `export ${variable}="\${${variable}:-${value}}"`;
  const missing = (variable: string, value: string | undefined) => value && !isSet(cluster, variable) && byDefault(variable, value);
  // A name of the wrong length would keep the node from booting.
  const namesNode = !cluster.name && (!distribution || distribution.mode === (layout.isShort ? 'short' : 'long'));
  const dialsList = !cluster.kept && layout.strategy?.setup === nodesFromEnvironment.setup;
  const text = lines(
    namesNode && !distribution && !layout.isShort && byDefault('RELEASE_DISTRIBUTION', 'name'),
    namesNode && byDefault('RELEASE_NODE', `${cluster.basename}@${layout.host}`),
    cluster.kept?.dials === 'address' && cluster.kept.variable && missing(cluster.kept.variable, layout.query),
    namesNode && (cluster.readsNodes || dialsList) && missing('CLUSTER_NODES', layout.names?.join()),
    setsEctoIpv6 && missing('ECTO_IPV6', 'true'),
    platform === 'fly' && !ipv6 && ipv6Line,
  );
  return text && layout.marker ? lines(`if [ -n "\${${layout.marker}:-}" ]; then`, indented(text), 'fi') : text;
}
