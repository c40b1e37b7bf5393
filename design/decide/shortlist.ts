/** Which of a decision's options its first screen names. */
import { fits, rivalIn, useOf } from './decide';
import { kinds } from './kinds/index';
import type { Considered, Decision } from './types';

/** What the team would have reached for and why it lost, unless it is shown already as picked or as `rival`. */
export function obviousLosers(decision: Decision, rival: Considered | undefined): readonly Pick<Considered, 'option' | 'name' | 'why'>[] {
  const use = useOf(decision.situation);
  if (!use) return [];
  const { obvious = [], notRedis } = kinds[use.kind];
  const runsRedis = use.answers.runs?.includes('redis');
  const ids = [...obvious, ...(runsRedis ? ['redis'] : [])].filter((id) => id !== rival?.option && id !== decision.chosen?.option);
  return [
    ...decision.others.filter(({ option }) => ids.includes(option)),
    ...(runsRedis && notRedis ? [{ option: 'redis', name: 'Redis', why: notRedis }] : []),
  ];
}

/** The options that fit, the picked one, the obvious losers, and Raft and the CRDT as the two ends of the trade-off. */
export function shortlist(decision: Decision): readonly Considered[] {
  const { recommended, chosen, others } = decision;
  const named = ['ra', 'delta-crdt', chosen?.option, ...obviousLosers(decision, rivalIn(decision)).map(({ option }) => option)];
  return [...(recommended ? [recommended] : []), ...others.filter((one) => fits(one) || named.includes(one.option))];
}
