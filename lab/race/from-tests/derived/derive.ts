/**
 * The entry point for derived pairs: pairs of calls that no single test makes, built by varying recorded calls. See `siblings.ts`,
 * `copies.ts`, `rivals.ts`, `edits.ts`, `limits.ts` and `repeats.ts`. The pairs are guesses, which `screen.ts` filters with serial runs.
 */

import type { Columns } from '../../../database/database';
import { numericColumnsByTable } from '../order';
import { functionOf, type Pair } from '../pairs';
import type { CallEvent, RecordedEvent } from '../recording';
import type { PairCandidate, PairDraft, RowsLoader, SubstitutedCall } from './candidate';
import { copiedRowCandidates } from './copies';
import { editCandidates, multiRowEditCandidates } from './edits';
import { limitCandidates } from './limits';
import { repeatedCallPairs } from './repeats';
import { rivalCandidates } from './rivals';
import { RowIndex } from './rows';
import { compareText, sampleRecordedCalls } from './samples';
import { siblingCandidates } from './siblings';
import { substituteSource, substituteTerm } from './substitution';

/** The files of a recording. */
export interface RecordingFiles {
  bytes(name: string): Buffer;
  /** Stores the content and returns its file name. */
  store(content: Buffer): string;
}

export interface DerivedPairs {
  readonly pairs: readonly Pair[];
  /** The number of candidates that exceeded the budget. */
  readonly untried: number;
}

/**
 * The minimum for the cap on derived candidates. Above it, the cap is half the number of pairs taken directly from tests, which bounds the
 * extra run time.
 */
const minCandidateBudget = 80;
/** Candidates with copied rows get this extra fraction of the budget, so that they displace no candidate that uses a test's real rows. */
const shareOfCopies = 0.25;
/** Different edits get an extra fraction too. */
const shareOfEdits = 0.25;
const shareOfMultiRowEdits = 0.15;

const likeliestFirst = (x: PairCandidate, y: PairCandidate): number => x.rank - y.rank || compareText(x.key, y.key);

export async function derivePairs(
  events: AsyncIterable<RecordedEvent> | Iterable<RecordedEvent>,
  files: RecordingFiles,
  columns: Readonly<Record<string, Columns>>,
  made: readonly Pair[],
): Promise<DerivedPairs> {
  const all = await sampleRecordedCalls(events);
  const samples = all.filter(({ call, writes }) => typeof call.refusal !== 'string' && writes.size > 0);
  const refusals = all.filter(({ call, writes }) => typeof call.refusal === 'string' && writes.size === 0);
  const refusing = new Set(
    [...refusals.map(({ call }) => call), ...made.flatMap(({ kind, b }) => (kind === 'refused' ? [b] : []))].map(functionOf),
  );
  const rowsOf = cachedRows(files, columns);
  const candidates = [
    ...limitCandidates(samples, refusals, rowsOf),
    ...siblingCandidates(samples, rowsOf),
    ...rivalCandidates(samples, ({ call }) => refusing.has(functionOf(call)), rowsOf),
  ].sort(likeliestFirst);
  const copies = [...copiedRowCandidates(samples, rowsOf)].sort(likeliestFirst);
  const numbers = [...numericColumnsByTable(columns)].flatMap(([table, list]) => list.map(({ name }) => `${table}.${name}`));
  const edits = [...editCandidates(samples, new Set(numbers), rowsOf)].sort(likeliestFirst);
  const multiRowEdits = [...multiRowEditCandidates(samples, new Set(numbers), rowsOf)].sort(likeliestFirst);

  const most = Math.max(minCandidateBudget, made.length / 2);
  const tried = [
    ...candidates.slice(0, most),
    ...copies.slice(0, most * shareOfCopies),
    ...edits.slice(0, most * shareOfEdits),
    ...multiRowEdits.slice(0, most * shareOfMultiRowEdits),
  ];
  const unseen = (some: readonly Pair[]) => {
    const known = new Set(made.map(pairContentKey));
    return some.filter((pair) => !known.has(pairContentKey(pair)) && known.add(pairContentKey(pair)));
  };
  const pairs = tried.flatMap((candidate) => candidate.drafts().flatMap((draft, index) => pairOf(candidate, draft, index, files, rowsOf)));
  return {
    // The same two calls may be dropped as rivals and kept as edits.
    pairs: [
      ...unseen(pairs.filter(({ kind }) => kind !== 'edit')),
      ...unseen(pairs.filter(({ kind }) => kind === 'edit')),
      ...repeatedCallPairs(samples, refusing),
    ],
    untried: candidates.length + copies.length + edits.length + multiRowEdits.length - tried.length,
  };
}

/** Returns a key for deduplicating pairs. File names suffice, because they are content hashes. */
const pairContentKey = ({ a, b }: Pair): string =>
  JSON.stringify([a.snapshot, [a, b].map((call) => `${functionOf(call)} ${call.arguments}`).sort()]);

function pairOf(
  { key, kind, hasRival }: PairCandidate,
  { start, without, snapshot: edited, ...calls }: PairDraft,
  index: number,
  files: RecordingFiles,
  rowsOf: RowsLoader,
): readonly Pair[] {
  const [a, b] = [applySubstitution(calls.a, files), applySubstitution(calls.b, files)];
  if (!a || !b) return [];
  const rows = without ? rowsOf(start).edited(without(rowsOf(start))) : edited;
  const rest = rows && Object.entries(rows);
  const snapshot = rest ? Object.fromEntries(rest.map(([repo, text]) => [repo, files.store(Buffer.from(text))])) : start.snapshot;
  const { time, environment, environmentText = null } = start;
  // Report the test's location only if both calls and the snapshot come from that test, and never for a `limit` pair.
  const place = [a, b].every(({ test }) => test === start.test) && kind !== 'limit' ? (start.place ?? null) : null;
  return [
    {
      key: index === 0 ? key : `${key} (${index + 1})`,
      kind,
      ...(hasRival && { hasRival }),
      a: { ...a, snapshot, time, environment, environmentText },
      b: { ...b, place },
    },
  ];
}

function applySubstitution({ call, substitution }: SubstitutedCall, files: RecordingFiles): CallEvent | undefined {
  if (!substitution || [...substitution].every(([old, value]) => old === value)) return call;
  const term = substituteTerm(files.bytes(call.arguments), substitution);
  const inSources = <T extends object>(part: T): T =>
    Object.fromEntries(
      Object.entries(part).map(([name, value]) => [
        name,
        name.endsWith('Text') && typeof value === 'string' ? substituteSource(value, substitution) : value,
      ]),
    ) as T;
  return term && { ...inSources(call), ...(call.check && { check: inSources(call.check) }), arguments: files.store(term) };
}

/** The cache limit, in bytes of snapshot text. It is low because parsed rows take about twenty times as much memory. */
const maxCachedBytes = 1_000_000;

function cachedRows(files: RecordingFiles, columns: Readonly<Record<string, Columns>>): RowsLoader {
  const cache = new Map<string, { readonly rows: RowIndex; readonly size: number }>();
  let bytes = 0;
  return ({ snapshot, size }) => {
    const key = JSON.stringify(snapshot);
    const known = cache.get(key);
    if (known) return known.rows;
    for (const [oldest, entry] of cache) {
      if (bytes <= maxCachedBytes || cache.size < 2) break;
      cache.delete(oldest);
      bytes -= entry.size;
    }
    const rows = new RowIndex(
      Object.fromEntries(Object.entries(snapshot).map(([repo, name]) => [repo, files.bytes(name).toString()])),
      columns,
    );
    cache.set(key, { rows, size });
    bytes += size;
    return rows;
  };
}
