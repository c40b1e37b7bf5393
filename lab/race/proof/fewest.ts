/**
 * Drops edits that later ones make redundant. Each edit builds on the earlier ones, so the remaining edits are generated and proven again.
 */
import type { Stop } from '../../stop';
import type { Fix } from './edit';

/** The result of one pass over the findings, which are identified by index. */
export interface ProofRound {
  readonly fixes: readonly Fix[];
  /** The findings that have their own fix, but whose code also runs through later edits, which may make that fix redundant. */
  readonly overtaken: readonly number[];
  readonly stop?: Stop;
}

const countProvenEdits = ({ fixes }: ProofRound): number => fixes.filter(({ status }) => status === 'proven').length;

/**
 * Proves the fixes in `order`. If later edits may have made earlier ones redundant, proves them again with those earlier findings moved
 * back, and keeps that result if it fixes the same findings with fewer edits. The second round is as slow as the first, so the cheaper
 * `maySave` must first find a redundant edit.
 */
export async function withFewestEdits(
  order: readonly number[],
  run: (order: readonly number[]) => Promise<ProofRound>,
  maySave: (order: readonly number[], first: ProofRound) => Promise<boolean | Stop>,
): Promise<Pick<ProofRound, 'fixes' | 'stop'>> {
  const first = await run(order);
  const { fixes, overtaken } = first;
  if (first.stop || overtaken.length === 0) return first;
  const withStatus = (status: Fix['status']) => order.filter((index) => fixes[index]?.status === status && !overtaken.includes(index));
  const edited = [...withStatus('proven'), ...[...overtaken].reverse()];
  const saves = await maySave(edited, first);
  if (!saves) return first;
  const second = saves === true ? await run([...edited, ...withStatus('cured'), ...withStatus('unproven')]) : { ...first, stop: saves };
  // If the second round was cut short, the first round's proofs still hold. Return those, and report the early end only if the user
  // interrupted.
  if (second.stop) return second.stop.why === 'interrupted' ? { fixes, stop: second.stop } : first;
  const losesFix = second.fixes.some(({ status }, index) => status === 'unproven' && fixes[index]?.status !== 'unproven');
  return !losesFix && countProvenEdits(second) < countProvenEdits(first) ? second : first;
}
