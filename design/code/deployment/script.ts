/** The lines of a new `rel/env.sh.eex`: only settings that none of the user's files has. */
import type { Platform } from '../../decide/questions';
import { indented } from '../text';
import { type Cluster, ipv6Line, isSet, type Layout, lines } from './layout';
import { scriptForReleases } from './script-releases';
import { stampedPlatformOf } from './stamp';
import { nodesFromEnvironment } from './topology';

/**
 * One image runs in every environment, so each value is only a default. A running cluster may rely on the defaults of the `earlier`
 * script, so they stay where the layout has none.
 */
export function scriptLines(cluster: Cluster, layout: Layout, platform: Platform, setsEctoIpv6: boolean, earlier = ''): string {
  const { distribution, ipv6 } = cluster.deployed[0] ?? {};
  const byDefault = (variable: string, value: string) => `export ${variable}="\${${variable}:-${value}}"`;
  const shared = scriptForReleases(cluster, stampedPlatformOf(earlier) === platform ? earlier : '');
  const defaults = defaultsIn(shared.own);
  const missing = (variable: string, value = defaults.get(variable)) => value && !isSet(cluster, variable) && byDefault(variable, value);
  // A name of the wrong length would keep the node from booting.
  const namesNode = !cluster.name && (!distribution || distribution.mode === (layout.isShort ? 'short' : 'long'));
  const dialsList = !cluster.kept && layout.strategy?.setup === nodesFromEnvironment.setup;
  const text = lines(
    namesNode && !distribution && !layout.isShort && byDefault('RELEASE_DISTRIBUTION', 'name'),
    !namesNode && !distribution && missing('RELEASE_DISTRIBUTION'),
    namesNode && byDefault('RELEASE_NODE', `${cluster.basename}@${layout.host}`),
    cluster.kept?.dials === 'address' && cluster.kept.variable && missing(cluster.kept.variable, layout.query),
    missing('CLUSTER_NODES', namesNode && (cluster.readsNodes || dialsList) ? layout.names?.join() : undefined),
    setsEctoIpv6 && missing('ECTO_IPV6', 'true'),
    platform === 'fly' && !ipv6 && ipv6Line,
  );
  return text && shared.with(layout.marker ? lines(`if [ -n "\${${layout.marker}:-}" ]; then`, indented(text), 'fi') : text);
}

/** The default of each variable in lines that the wizard wrote. */
function defaultsIn(script: string): ReadonlyMap<string, string> {
  const found = [...script.matchAll(/^ *export (\w+)="\$\{\1:-(.*)\}"$/gm)];
  return new Map(found.map(([, variable = '', value = '']) => [variable, value]));
}
