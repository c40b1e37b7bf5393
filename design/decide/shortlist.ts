/** Selects the options that a decision's first screen shows. */
import { isGoodFit, rivalIn, useCaseOf } from './decide';
import { kinds } from './kinds/index';
import type { ConsideredOption, Decision } from './types';

type Loser = Pick<ConsideredOption, 'option' | 'name' | 'why'>;

/** Returns the options that the team would likely have tried first, except the recommended, picked or runner-up option. */
function obviousLosers(decision: Decision): readonly Loser[] {
  const use = useCaseOf(decision.situation);
  if (!use) return [];
  const { obvious = [], notRedis } = kinds[use.kind];
  const runsRedis = use.answers.runs?.includes('redis');
  const ids = [...obvious, decision.capShortfall?.nearest, ...(runsRedis ? ['redis'] : [])].filter(
    (id) => id !== rivalIn(decision)?.option && id !== decision.chosen?.option,
  );
  return [
    ...decision.others.filter(({ option }) => ids.includes(option)),
    ...(runsRedis && notRedis ? [{ option: 'redis', name: 'Redis', why: notRedis }] : []),
  ];
}

/** Explains why the obvious options lost. Options with the same reason share an entry, such as `:global or Horde`. */
export function obviousLoserReasons(decision: Decision): readonly Omit<Loser, 'option'>[] {
  const names = new Map<string, readonly string[]>();
  for (const { name, why } of obviousLosers(decision)) names.set(why, [...(names.get(why) ?? []), name]);
  return [...names].map(([why, all]) => ({ name: all.join(' or '), why }));
}

/** The options that fit, the picked one, the obvious losers, and Raft and the CRDT as the two ends of the trade-off. */
export function shortlist(decision: Decision): readonly ConsideredOption[] {
  const { recommended, chosen, others } = decision;
  const named = ['ra', 'delta-crdt', chosen?.option, ...obviousLosers(decision).map(({ option }) => option)];
  return [...(recommended ? [recommended] : []), ...others.filter((one) => isGoodFit(one) || named.includes(one.option))];
}
