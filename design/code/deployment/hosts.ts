/** Fixed hosts: machines that `CLUSTER_NODES` lists, or the services of a Compose file. The names in that file stay in that file. */
import { type Cluster, firstAddress, type Layout } from './layout';
import { listStrategy } from './topology';

const serverAddress = "$(hostname -I | cut -d' ' -f1)";

export function hosts({ deployed, isStable, kept, listed }: Cluster): Layout {
  const container = deployed[0]?.container;
  const services = deployed.filter((node) => container && node.container?.path === container.path);
  // The replicas of one service have no names of their own.
  if (container && (kept?.dials === 'address' || (services.length === 1 && !isStable && !listed))) return { host: firstAddress };
  const strategy = listStrategy(listed);
  const host = listed?.[0]?.replace(/^.*@/, '') ?? (container && (container.hostname ?? ''));
  if (kept?.dials === 'address' || /^[\d.]+$/.test(host ?? '')) return { host: serverAddress, strategy };
  return host === undefined || host.includes('.')
    ? { host: '$(hostname -f)', strategy }
    : { host: '$(hostname -s)', isShort: true, strategy };
}
