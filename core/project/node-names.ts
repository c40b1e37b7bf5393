/** Infers from the configured node names whether the project runs on only one node. */

import { textOf } from '../analysis/values/evaluation/value';
import type { ProjectFacts } from './project';

const baseNameOf = (node: string | undefined): string | undefined => node?.split('@')[0];

/** Whether a static list of several hosts has exactly one node with this release's basename, as when each service runs on one node. */
export function isOnlyNodeOfItsName({ config, release }: Pick<ProjectFacts, 'config' | 'release'>): boolean {
  const own = baseNameOf(release.find(({ name }) => name === 'RELEASE_NODE')?.value);
  return config.some(({ keys, evaluated }) => {
    const hosts = keys.at(-1) === 'hosts' && evaluated.kind === 'list' && !evaluated.open ? evaluated.items : [];
    return own !== undefined && hosts.length > 1 && hosts.filter((host) => baseNameOf(textOf(host)) === own).length === 1;
  });
}
