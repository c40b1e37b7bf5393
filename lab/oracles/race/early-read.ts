/** Checks for a process that is triggered inside a transaction, and reads the transaction's tables before the commit. */
import type { History, Run, Step } from '../../history/race';
import { changesOf } from './changes';
import { differenceLines, differingParts } from './differences';
import { involvesTable } from './durable';
import { outcomeNormalizerOf } from './outcome';
import { createSecretMasker } from './secrets';
import { isRead } from './table-use';

export interface CrossProcessRead {
  readonly table: string;
  readonly commit: Step;
  /** The reader's last read of the table. */
  readonly read: Step;
  /** The first write to the table in the transaction. */
  readonly write: Step;
}

/**
 * For each table that a committed transaction wrote, returns the last read of that table by each other process that works for the same
 * call, such as a Task or a subscriber.
 */
function crossProcessReadsIn(steps: readonly Step[]): readonly CrossProcessRead[] {
  return steps.flatMap((commit, index) => {
    if (commit.label !== 'COMMIT') return [];
    const own = steps.slice(0, index).filter(({ actor, transaction }) => actor === commit.actor && transaction === commit.transaction);
    const inside = own.slice(own.map(({ label }) => label === 'COMMIT' || label === 'ROLLBACK').lastIndexOf(true) + 1);
    const writes = inside.filter(({ store, effect }) => store === 'sql' && effect === 'write');
    const helpers = steps.filter(({ side, actor, process }) => side === commit.side && actor !== commit.actor && process !== null);
    return [...new Set(writes.flatMap(({ changed, tables }) => changed ?? tables ?? []))].flatMap((table) => {
      const write = writes.find((step) => involvesTable(step, table));
      const lastReads = new Map(helpers.filter(isRead(table)).map((read) => [read.actor, read]));
      return write ? [...lastReads.values()].map((read) => ({ table, commit, read, write })) : [];
    });
  });
}

/**
 * Whether delaying a commit might expose an early read. True if a process that the call triggered read a written table after the commit,
 * and some such process was already runnable before the commit.
 */
export function mayReadEarly(steps: readonly Step[]): boolean {
  return crossProcessReadsIn(steps).some(
    ({ commit, read }) =>
      steps.indexOf(read) > steps.indexOf(commit) && commit.alternatives.some((actor) => actor.startsWith(`${commit.side}/`)),
  );
}

/** Finds a read that falls between another process's write and its commit, and that the reader does not repeat later. */
export function earlyReadOf({ steps }: Run): CrossProcessRead | undefined {
  return crossProcessReadsIn(steps).find(({ write, read, commit }) =>
    steps.slice(steps.indexOf(write), steps.indexOf(commit)).includes(read),
  );
}

/** Sorts the words of a term, so that an event log that merely has a different order is not reported as stale. */
const sortedWords = (text: string): string => (text.match(/[^\s,()[\]{}]+/g) ?? []).sort().join(' ');

/** How the memory and the rows after `run` differ from those of the runs in `history`, in which the commit came first. */
export function staleValuesOf(history: History, run: Run): readonly string[] {
  const outcomes = outcomeNormalizerOf(history);
  const [actual, [expected]] = [outcomes.of(run), history.runs.map(outcomes.of)];
  if (!expected || !outcomes.isStable) return [];
  const hide = createSecretMasker([run, ...history.runs]);
  const inMemory = actual.observed.flatMap((kept, node) => {
    const fresh = expected.observed[node] ?? '';
    if (sortedWords(kept) === sortedWords(fresh)) return [];
    const [got, wanted] = differingParts(hide(kept), hide(fresh));
    return [`in memory: ${got}; if the commit comes first: ${wanted}`];
  });
  const changes = changesOf(actual.tables, expected.tables, history.keys);
  const inRows = differenceLines({ actual, expected: { ...actual, tables: expected.tables }, changes, hide }, 'if the commit comes first');
  return [...new Set(inMemory), ...(changes.length > 0 ? inRows : [])];
}
