/** Which of a decision's options its first screen names. */
import { fits, rivalIn, useOf } from './decide';
import { kinds } from './kinds/index';
import type { Considered, Decision } from './types';

type Loser = Pick<Considered, 'option' | 'name' | 'why'>;

/** What the team would have reached for, unless it is recommended, picked or the runner-up. */
function obviousLosers(decision: Decision): readonly Loser[] {
  const use = useOf(decision.situation);
  if (!use) return [];
  const { obvious = [], notRedis } = kinds[use.kind];
  const runsRedis = use.answers.runs?.includes('redis');
  const ids = [...obvious, ...(runsRedis ? ['redis'] : [])].filter(
    (id) => id !== rivalIn(decision)?.option && id !== decision.chosen?.option,
  );
  return [
    ...decision.others.filter(({ option }) => ids.includes(option)),
    ...(runsRedis && notRedis ? [{ option: 'redis', name: 'Redis', why: notRedis }] : []),
  ];
}

/** Why they lost. Those with one reason share it: `:global or Horde`. */
export function whyNot(decision: Decision): readonly Omit<Loser, 'option'>[] {
  const names = new Map<string, readonly string[]>();
  for (const { name, why } of obviousLosers(decision)) names.set(why, [...(names.get(why) ?? []), name]);
  return [...names].map(([why, all]) => ({ name: all.join(' or '), why }));
}

/** The options that fit, the picked one, the obvious losers, and Raft and the CRDT as the two ends of the trade-off. */
export function shortlist(decision: Decision): readonly Considered[] {
  const { recommended, chosen, others } = decision;
  const named = ['ra', 'delta-crdt', chosen?.option, ...obviousLosers(decision).map(({ option }) => option)];
  return [...(recommended ? [recommended] : []), ...others.filter((one) => fits(one) || named.includes(one.option))];
}
