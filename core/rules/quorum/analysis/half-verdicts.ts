/** Judges a threshold of half the members at each place where a count is compared with it. */

import { alwaysRequires, halfThresholdOf } from '../../../analysis/nodes/quorum';
import type { HalfThreshold } from '../../../analysis/nodes/quorum-comparison';
import { countsOverOthers, includesOwnVote, isNamedAsOthers, type QuorumCount } from '../../../analysis/nodes/quorum-count';
import { wordsOfExprs } from '../../../analysis/values/name-words';
import type { FileFacts } from '../../../elixir/facts';
import type { Expr } from '../../../elixir/ir';
import type { ProjectFacts } from '../../../project/project';
import { type TracedNumberUse, tracedUsesOfNumber } from './number-uses';

/** `presumed`: a name, or a formula that subtracts one from a majority, suggests that this node's vote is not counted. */
export type HalfVerdict = 'too few' | 'unclear' | 'presumed' | keyof typeof whyHalfIsEnough;

export const whyHalfIsEnough = {
  blocks: 'Reaching half only blocks the step.',
  'without own vote': 'The count leaves out this node.',
  'more than half': 'The count has to exceed the half.',
  index: 'The half is used as an index, and not as a count.',
};

export const isEnough = (verdict: HalfVerdict): verdict is keyof typeof whyHalfIsEnough => verdict in whyHalfIsEnough;

export interface JudgedUse extends TracedNumberUse {
  readonly verdict: HalfVerdict;
}

/** Judges a comparison that is satisfied by a count of half the members. */
export function judgeCount(file: FileFacts, half: HalfThreshold, count: QuorumCount): HalfVerdict {
  if (count.blocks) return 'blocks';
  const hasOwnVote = includesOwnVote(file, half, count);
  if (hasOwnVote !== undefined) return hasOwnVote ? 'too few' : 'without own vote';
  const isNamed = isNamedAsOthers([...count.words, ...wordsOfExprs(...half.through)]) || countsOverOthers(file, half, count);
  return isMajorityMinusOne(file, half) || isNamed ? 'presumed' : 'too few';
}

export const isMajorityMinusOne = (file: FileFacts, { decremented }: HalfThreshold): boolean =>
  (decremented && halfThresholdOf(file, decremented)?.needs.includes('majority')) ?? false;

/** Judges each use of `formula`, which computes the half, in the whole project. */
export function judgeUses(file: FileFacts, half: HalfThreshold, formula: Expr, project: ProjectFacts | undefined): readonly JudgedUse[] {
  const exceeded = halfThresholdOf(file, formula, '>');
  const verdictOf = ({ kind, comparison }: TracedNumberUse): HalfVerdict => {
    if (kind === 'index') return 'index';
    if (kind === 'added to' || (kind === 'exceeded' && exceeded && !alwaysRequires(exceeded, 'half'))) return 'more than half';
    return comparison ? judgeCount(file, half, comparison.count) : 'unclear';
  };
  return tracedUsesOfNumber(file, formula, project).map((use) => ({ ...use, verdict: verdictOf(use) }));
}
