/** Decides which answers stay when the use case changes. */
import { searchKinds } from './kind-search';
import type { QuestionId } from './questions';
import type { Situation } from './types';

/** Questions about the cluster itself, whose answers hold for every use case. */
export const clusterQuestions: readonly string[] = ['runs', 'network', 'nodes', 'regions', 'disks', 'platform'] satisfies QuestionId[];

/** Whether the answers were given for another use case. */
export const isOtherKind = (situation: Situation, kind: string): boolean => situation.kind !== undefined && situation.kind !== kind;

/** Sets the use case. Of another one's answers, it keeps those about the cluster, and a name that describes the new use case. */
export function withKind(situation: Situation, kind: string): Situation {
  if (!isOtherKind(situation, kind)) return { ...situation, kind };
  const { name = '' } = situation;
  const fitsName = /\p{L}/u.test(name) && searchKinds(name)[0]?.id === kind;
  const kept = Object.entries(situation).filter(([id]) => clusterQuestions.includes(id) || id === 'app' || (id === 'name' && fitsName));
  return { ...Object.fromEntries(kept), kind };
}
