/** Drops the edits that later ones make needless. Each edit builds on the text of those before it, so the rest is built and proven again. */
import type { Stop } from '../../stop';
import type { Fix } from './edit';

/** One pass over the findings, which are named by their indexes. */
export interface Round {
  readonly fixes: readonly Fix[];
  /** The findings with an edit of their own, whose code later edits have changed again. */
  readonly overtaken: readonly number[];
  readonly stop?: Stop;
}

const editsOf = ({ fixes }: Round): number => fixes.filter(({ status }) => status === 'proven').length;

/**
 * A second round puts the overtaken findings last. It counts if it fixes all that the first does, with fewer edits.
 * It costs as much as the first, so it runs only if `maySave` finds an edit needless in that order.
 */
export async function withFewestEdits(
  order: readonly number[],
  run: (order: readonly number[]) => Promise<Round>,
  maySave: (order: readonly number[], first: Round) => Promise<boolean | Stop>,
): Promise<Pick<Round, 'fixes' | 'stop'>> {
  const first = await run(order);
  const { fixes, overtaken } = first;
  if (first.stop || overtaken.length === 0) return first;
  const withStatus = (status: Fix['status']) => order.filter((index) => fixes[index]?.status === status && !overtaken.includes(index));
  const edited = [...withStatus('proven'), ...[...overtaken].reverse()];
  const saves = await maySave(edited, first);
  if (!saves) return first;
  const second = saves === true ? await run([...edited, ...withStatus('cured'), ...withStatus('unproven')]) : { ...first, stop: saves };
  // The proofs of the first round are complete, so only the user's wish to stop still matters.
  if (second.stop) return second.stop.why === 'interrupted' ? { fixes, stop: second.stop } : first;
  const losesFix = second.fixes.some(({ status }, index) => status === 'unproven' && fixes[index]?.status !== 'unproven');
  return !losesFix && editsOf(second) < editsOf(first) ? second : first;
}
