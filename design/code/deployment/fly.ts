/** Fly.io: nodes named by their private IPv6 address, or by their Machine's id, which outlasts a deploy and a move to another host. */
import type { Cluster, Layout } from './layout';
import { listStrategy } from './topology';

export function fly({ isStable, kept, listed }: Cluster): Layout {
  const isNamed = isStable || kept?.dials === 'list';
  return {
    host: isNamed ? `\${FLY_MACHINE_ID}.vm.\${FLY_APP_NAME}.internal` : `\${FLY_PRIVATE_IP}`,
    marker: 'FLY_APP_NAME',
    query: `\${FLY_APP_NAME}.internal`,
    strategy: isNamed ? listStrategy(listed) : undefined,
  };
}
