/** The CAP choice: whether a node that is cut off refuses writes or continues with them. */
import type { Kind, Option } from './option';
import type { Answers } from './questions';
import type { CapAnswer, CapChoice, CapShortfall, ConsideredOption } from './types';

/** The label of the designs that each answer asks for. */
export const capByAnswer = { refuse: 'CP', continue: 'AP' } as const;

/** Whether the CAP choice applies to a kind. It does not if the nodes never make conflicting writes, or only hold copies of a source. */
export function hasCapChoice({ requires: [need], onlyCopies }: Kind): boolean {
  return need !== 'None' && !onlyCopies;
}

/** Returns whether an option refuses or continues writes on a node that is cut off. */
export function capAnswerOf({ cutOff, decides }: Option): CapAnswer {
  return cutOff ?? (decides === 'outside' || decides === 'majority' ? 'refuse' : 'continue');
}

/** Explains why an option contradicts the `partition` answer. Returns undefined if it does not. */
export function capConflict(option: Option, { partition, nodes }: Answers): string | undefined {
  if (partition === undefined || partition === capAnswerOf(option)) return undefined;
  if (nodes === 1 && !option.on) return undefined;
  return partition === 'refuse'
    ? 'A node that is cut off goes on by itself, and here it must refuse.'
    : 'A node that is cut off refuses writes, and here it must go on.';
}

/** Says that the winner is not on the chosen side, and names the best option that is. Returns undefined if the winner is. */
export function capShortfallOf(answer: CapAnswer, winner: ConsideredOption, others: readonly ConsideredOption[]): CapShortfall | undefined {
  const cap = capByAnswer[answer];
  if (winner.guarantee.cap === cap) return undefined;
  const nearest = others.find(({ guarantee }) => guarantee.cap === cap);
  if (!nearest) return { text: `Netsplit knows no ${cap} design for this use case.` };
  const verdict = nearest.ruledOut ? 'fits these answers' : 'is worth its cost here';
  return { text: `No ${cap} design ${verdict}; the nearest is “${nearest.name}”.`, nearest: nearest.option };
}

/** Formats the choice for the terminal, documents and assistants: `Cut-off nodes refuse work (assumed). …`. */
export function capChoiceText({ answer, given, open, otherwise }: CapChoice): string {
  if (open) return `No side chosen. ${otherwise}`;
  return `Cut-off nodes ${answer === 'refuse' ? 'refuse work' : 'keep working'}${given ? '' : ' (assumed)'}. ${otherwise}`;
}
