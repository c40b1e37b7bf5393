/** What the configured node names say about how many nodes run a project. */

import { textOf } from '../analysis/values/evaluation/value';
import type { ProjectFacts } from './project';

const baseNameOf = (node: string | undefined): string | undefined => node?.split('@')[0];

/** Whether a fixed list of hosts has the name of this release once, beside other names: a cluster of services with one node each. */
export function isOnlyNodeOfItsName({ config, release }: Pick<ProjectFacts, 'config' | 'release'>): boolean {
  const own = baseNameOf(release.find(({ name }) => name === 'RELEASE_NODE')?.value);
  return config.some(({ keys, evaluated }) => {
    const hosts = keys.at(-1) === 'hosts' && evaluated.kind === 'list' && !evaluated.open ? evaluated.items : [];
    return own !== undefined && hosts.length > 1 && hosts.filter((host) => baseNameOf(textOf(host)) === own).length === 1;
  });
}
