/** The lines of `rel/env.sh.eex` that the user's own files do not have yet. */
import type { Platform } from '../../decide/questions';
import { hostFormOf, valueIn } from './existing';
import { type Cluster, isSet, type Layout, lines } from './layout';

/** Whether discovery can dial the name that the user's files give to the node. */
export function keepsName({ name, kept, basename, isStable, facts }: Cluster, layout: Layout, platform: Platform): boolean {
  if (!name) return false;
  const form = hostFormOf(layout.host);
  if (!isStable && kept?.dials === 'any') return true;
  if (platform === 'hosts' && !facts.compose && kept?.dials !== 'address') return true;
  return name.host === form && (name.basename === basename || (name.basename === undefined && form === 'address'));
}

export function scriptLines(cluster: Cluster, layout: Layout, platform: Platform): string {
  const texts = [...cluster.launchers.values()];
  const mode = hostFormOf(layout.host) === 'short' ? 'sname' : 'name';
  const given = texts.flatMap((text) => valueIn(text, 'RELEASE_DISTRIBUTION') ?? /^-(s?name) /m.exec(text)?.[1] ?? [])[0];
  const node = `${cluster.basename}@${layout.host}`;
  const query = cluster.kept?.dials === 'address' && cluster.kept.variable;
  return lines(
    !given?.startsWith(mode) && `export RELEASE_DISTRIBUTION=${mode}`,
    !keepsName(cluster, layout, platform) &&
      `export RELEASE_NODE="${platform === 'hosts' && !cluster.name ? `\${RELEASE_NODE:-${node}}` : node}"`,
    query && layout.query && !isSet(cluster, query) && `export ${query}="${layout.query}"`,
    cluster.readsNodes && layout.names && !isSet(cluster, 'CLUSTER_NODES') && `export CLUSTER_NODES="${layout.names.join()}"`,
    platform === 'fly' &&
      !texts.some((text) => /-proto_dist\W+inet6/.test(text)) &&
      `# The private network of Fly.io has only IPv6.\nexport ERL_AFLAGS="-proto_dist inet6_tcp \${ERL_AFLAGS:-}"`,
  );
}
