/** Detects children that a singleton library runs on one node of the cluster. */

import { singletonStarters } from '../analysis/processes/instances';
import { contains, type Place } from '../text/positions';
import type { ProjectFacts } from './project';

/** Whether the child spec is nested in a singleton wrapper, such as `{Highlander, child}`. */
export function isInSingletonWrapper(project: ProjectFacts, { path, range }: Place): boolean {
  const around = singletonStarters.flatMap((name) => project.children.get(name) ?? []);
  return around.some((outer) => outer.path === path && contains(outer.range, range));
}
