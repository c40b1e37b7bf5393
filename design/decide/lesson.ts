/** Explains why the chosen side of the CAP trade-off has no sound design, and what teams do instead. */
import { Prose } from '../shared/prose';
import type { UseCase } from './assessment';
import page from './lessons.md';
import type { CapAnswer, Lesson, Relaxation } from './types';

type Label = 'Headline' | 'Reason' | 'Before' | 'One side' | 'Other side' | 'Outcome' | 'Compromises';

/** Returns the lesson for a use case that no option fits, or undefined if the CAP choice is not the cause. */
export function lessonFor(use: UseCase, relax: readonly Relaxation[]): Lesson | undefined {
  const { partition } = use.answers;
  return partition && (conflictLesson(use) ?? prerequisiteLesson(partition, relax));
}

/** Returns the lesson for a requirement that cannot hold while both sides go on. */
export function conflictLesson({ kind, answers }: Pick<UseCase, 'kind' | 'answers'>): Lesson | undefined {
  const { partition, twice, survives = false, late } = answers;
  if (partition !== 'continue') return undefined;
  const prose = new Prose<Label>(page, page, { [kind]: true, damage: twice === 'damage', survives, immediate: late === 'now' });
  if (!prose.has('Headline')) return undefined;
  return {
    headline: prose.text('Headline'),
    reason: prose.text('Reason'),
    example: { before: prose.text('Before'), sides: [prose.text('One side'), prose.text('Other side')], outcome: prose.text('Outcome') },
    compromises: prose.pairs('Compromises').map(([label, text]) => ({ label, text })),
  };
}

/** Names the design that this side would have with one other answer, provided that the opposite side has a design already. */
function prerequisiteLesson(partition: CapAnswer, relax: readonly Relaxation[]): Lesson | undefined {
  const sameSide = relax.find(({ answers }) => answers.partition === undefined);
  if (!sameSide || relax.every(({ answers }) => answers.partition === undefined)) return undefined;
  const [goal, need] =
    partition === 'refuse'
      ? ['consistency', 'To refuse safely, nodes need a service or a quorum that decides which side may write.']
      : ['availability', 'To go on, a node must keep its changes and hand them over later.'];
  return {
    headline: `For ${goal}, choose “${sameSide.name}”, provided that ${sameSide.condition}.`,
    reason: `${need} With your current answers, no option does that well.`,
    compromises: [],
  };
}
