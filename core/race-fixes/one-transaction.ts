import type { Evidence } from '../lab/race-evidence';
import { wrapInTransaction } from '../rules/race/edits/locking/transaction';
import { isWrite } from './conflicts';
import { type Draft, toFileEdits } from './draft';
import { transactionContextOf } from './observed-transactions';
import { lastSharedIndex } from './paths';
import { functionLabelOf, movedEffectCaveat } from './row-lock';
import { callsLeadingTo, traceOf } from './rows';
import type { RaceProject } from './scene';

export function singleTransactionDrafts(scene: RaceProject, evidence: Evidence): readonly Draft[] {
  const [call] = evidence.calls;
  const writes = call?.steps.filter((step) => step.isBlamed && isWrite(step)) ?? [];
  if (!call || writes.length < 2) return [];
  const trace = traceOf(scene, evidence, call);
  const [path = [], ...others] = writes.map(trace.pathTo);
  const link = path[Math.min(...others.map((other) => lastSharedIndex(path, other)))];
  const setting = link && transactionContextOf([link]);
  if (!setting) return [];
  const enclosed = wrapInTransaction({
    ...setting,
    isAtomic: true,
    operations: callsLeadingTo(link, writes),
    prelude: [],
    edits: [],
    isInTransaction: false,
  });
  if (!enclosed) return [];
  const title = `Make the writes of ${functionLabelOf(link)} one transaction`;
  const caveats = enclosed.movesEffect ? [movedEffectCaveat(functionLabelOf(link))] : [];
  // This is the only draft for a crash, so its cost does not matter.
  return [{ kind: 'transaction', title, caveats, edits: toFileEdits(link.file, enclosed.edits), cost: 0 }];
}
