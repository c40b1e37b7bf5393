/** The rows and times from which each run of a recorded scenario starts. They are moved to the present anew for each run. */
import { readFileSync } from 'node:fs';
import type { Snapshot } from '../database/database';
import type { LabNode } from '../nodes/node';
import { request } from '../nodes/protocol';
import type { RecordedState, Scenario } from './scenario';

/** A time among the arguments, settings or mock responses, as in a marker of `from-tests/times.ts`. */
interface ListedTime {
  readonly kind: string;
  readonly text: string;
}

export interface RecordedStart {
  /** The moment to which the times were moved: a whole second, in epoch milliseconds. */
  readonly movedTo: number;
  readonly rows: Snapshot | undefined;
  /** The times that the nodes must replace. */
  readonly times: readonly (ListedTime & { readonly moved: string })[];
}

const listTimes = request<{ terms: readonly string[]; answers: readonly string[] }, readonly ListedTime[]>('Netsplit.Replay.Times', 'list');

/** Returns a function that gives the start of a run that begins now. Within one second, it returns the same object. */
export async function recordedStartsOf(state: RecordedState, { a, b }: Scenario, node: LabNode): Promise<() => RecordedStart> {
  const calls = [a, b].filter((call) => call.kind === 'recorded');
  const listed = await node.call(listTimes, {
    terms: [state.environmentFile ?? [], calls.map(({ argumentsFile }) => argumentsFile)].flat(),
    answers: calls.flatMap(({ answersFile }) => answersFile ?? []),
  });
  const recorded: Snapshot | undefined =
    state.snapshotFile === undefined ? undefined : JSON.parse(readFileSync(state.snapshotFile, 'utf8'));
  let last: RecordedStart | undefined;
  return () => {
    const movedTo = Math.floor(Date.now() / 1000) * 1000;
    if (last?.movedTo === movedTo) return last;
    const move = state.movedTo?.(movedTo);
    const times = move ? listed.map((time) => ({ ...time, moved: move.time(time.kind, time.text) })) : [];
    last = { movedTo, rows: recorded && (move?.rows(recorded) ?? recorded), times: times.filter(({ text, moved }) => text !== moved) };
    return last;
  };
}
