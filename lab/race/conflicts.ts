/** Finds the source locations at which the two calls of a failing run conflict. */
import type { Run, Step } from '../history/race';
import type { Change } from '../oracles/race/changes';
import { type StaleRead, touchSameState } from './culprit';
import type { Conflicts } from './reported';

export function conflictsOf({ steps }: Run, stale: StaleRead | undefined, written: readonly Change[]): Conflicts {
  const blind = steps.filter((step) => step.effect === 'write' && missesOtherWrite(step, steps));
  const placesOf = ({ stack }: Step) => stack.flatMap(({ own, path, line }) => (own ? { path, line } : []));
  const sharedBy = (a: Step, b: Step) => placesOf(a).filter((x) => placesOf(b).some((y) => x.path === y.path && x.line === y.line));
  const shared = blind.flatMap((a) =>
    blind.flatMap((b) => (a.side === 'a' && b.side === 'b' && a.label === b.label ? sharedBy(a, b) : [])),
  );
  const bothWrite = [...new Map(shared.map((place) => [`${place.path}:${place.line}`, place])).values()];
  const row = stale && staleRowOf(stale, steps, written);
  const staleRead = stale && { label: stale.read.label, place: placesOf(stale.read)[0], isArgument: stale.read.uses !== undefined };
  return { bothWrite, ...(staleRead && { staleRead }), ...(row && { staleRow: row }) };
}

/** Whether the call behind `write` had read the same state, without a lock, before a write by the other call took effect. */
function missesOtherWrite(write: Step, steps: readonly Step[]): boolean {
  const earlier = steps.slice(0, steps.indexOf(write)).filter((step) => step.side === write.side && touchSameState(step, write));
  const read = earlier.find(({ effect }) => effect === 'read');
  if (!read || earlier.some(({ effect, transaction }) => effect === 'lock' && transaction !== undefined)) return false;
  return steps.some(
    (other, index) =>
      other.side !== write.side &&
      other.effect === 'write' &&
      touchSameState(other, write) &&
      Math.max(index, commitOf(other, steps)) > steps.indexOf(read),
  );
}

/** Returns the index of the COMMIT step of the write's transaction, or -1. */
function commitOf(write: Step, steps: readonly Step[]): number {
  if (write.transaction === undefined) return -1;
  return steps.findIndex(({ side, label }, index) => index > steps.indexOf(write) && side === write.side && label === 'COMMIT');
}

function staleRowOf({ read }: StaleRead, steps: readonly Step[], written: readonly Change[]): Conflicts['staleRow'] {
  const update = steps
    .slice(steps.indexOf(read))
    .find((step) => step.side === read.side && step.effect === 'write' && touchSameState(step, read));
  const frame = update?.stack.find(({ own }) => own);
  const isUpdated = (table: string) => update?.tables?.some((name) => name.split('.').at(-1) === table.split('.').at(-1));
  const columns = [...new Set(written.flatMap(({ table, column }) => (column !== undefined && isUpdated(table) ? column : [])))];
  return frame && columns.length > 0
    ? { columns, isArgument: read.uses !== undefined, update: { path: frame.path, line: frame.line } }
    : undefined;
}
