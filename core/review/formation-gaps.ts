/** What the nodes of a project that may run alone still need to find each other: discovery, long names and a shared cookie. */

import { formationOf } from '../project/formation/formation';
import type { Fact } from '../project/formation/model';
import type { ProjectFacts } from '../project/project';
import { lowercaseFirst } from '../text/words';
import { transportOf } from './answers/clustering';
import type { ReviewedCluster } from './facts';
import { type Point, placeOf } from './points';

/** Empty for a package, whose user forms the cluster. A setting counts as present if one deployment has it. */
export function formationGapsOf(project: ProjectFacts, cluster: ReviewedCluster): readonly Point[] {
  if (cluster.package || transportOf(cluster)) return [];
  const { deployments } = formationOf(project);
  const [distributions, cookies] = [deployments.map((each) => each.distribution), deployments.map((each) => each.cookie)];
  return [
    ...discoveryGaps(cluster),
    ...gapIn(distributions, 'Node names', 'did not find `RELEASE_DISTRIBUTION=name`, which discovery by address or DNS needs.', {
      short: 'they are short, and discovery by address or DNS needs long ones.',
      none: 'distribution is off.',
    }),
    ...gapIn(cookies, 'Cookie', 'did not find `RELEASE_COOKIE`. Without it, nodes of different builds reject each other.', {}),
  ];
}

function discoveryGaps({ discovery, connects }: ReviewedCluster): readonly Point[] {
  if (connects.length > 0 || discovery.some(({ state }) => state === 'started')) return [];
  if (discovery.length === 0) return [{ text: 'Discovery: did not find a library or a call that connects the nodes.' }];
  return discovery.map((each) => ({
    text: `Discovery: ${lowercaseFirst(each.note ?? 'It depends on a setting at run time.')}`,
    at: [placeOf(each)],
  }));
}

/** `unset` is the text for a setting that no file gives, and `texts` has those for the values that keep nodes apart. */
function gapIn<Value extends string>(
  facts: readonly Fact<Value>[],
  label: string,
  unset: string,
  texts: Partial<Record<Value, string>>,
): readonly Point[] {
  const gaps = facts.map((fact): Point | undefined => {
    if (fact.kind === 'default') return { text: `${label}: ${unset}` };
    if (fact.kind === 'unknown') return fact.place ? undefined : { text: `${label}: ${unset}` };
    const text = texts[fact.value];
    return text === undefined ? undefined : { text: `${label}: ${text}`, at: [placeOf(fact.place)] };
  });
  return gaps[0] && gaps.every(Boolean) ? [gaps[0]] : [];
}
