/**
 * Determines whether each write in a scenario file survived.
 *
 * The scenario is run again with each write replaced by adding a distinct power of two. Values do not affect timing, so the same events
 * occur, and each value becomes a bit set of the writes that it includes.
 */

import { majority } from '../../../core/libraries/quorum';
import { precedes } from '../checks';
import { frameAt } from '../links';
import { type Frame, isRequest, type NodeName, type NodeView, type Operation, type Scenario, type Trace } from '../types';
import { type FileProtocol, protocols } from './protocols';

/**
 * `kept`: in effect, or replaced by a write that had seen it. `merged`: in effect beside a concurrent write. `divergent`: in effect in some
 * copies only. `lost`: confirmed, and in no copy. `absent`: never confirmed, and in no copy.
 */
export type WriteFate = 'kept' | 'merged' | 'divergent' | 'lost' | 'absent';

export interface History {
  /** The fate of each write, by operation id. */
  readonly fates: ReadonlyMap<number, WriteFate>;
  /** Reads that missed a write that was confirmed before they began. */
  readonly stale: readonly { readonly read: Operation; readonly missed: Operation }[];
}

export function historyOf(scenario: Scenario, { until, operations }: Trace): History {
  // Operations are numbered in the order in which they are asked.
  const ordered = scenario.steps.filter(isRequest).sort((a, b) => a.at - b.at);
  const steps = scenario.steps.map((step) =>
    step.do === 'put' || step.do === 'add' ? { ...step, do: 'add' as const, value: String(1n << BigInt(ordered.indexOf(step) + 1)) } : step,
  );
  const { frames, operations: results } = (protocols[scenario.way] as FileProtocol).way.run({ ...scenario, steps, until });
  const resultOf = ({ id }: Operation): bigint => writeSetOf(results[id - 1]?.value);
  const writes = operations.filter(({ request }) => request.do !== 'read');
  const removes = writes.filter(({ request, outcome }) => request.do === 'remove' && outcome === 'yes');

  /**
   * Whether a value reflects a write: it includes the write, or a remove deleted that write. A remove is reflected if the writes that it
   * deleted are absent, or if another write is present.
   */
  const reflects = (value: bigint, write: Operation): boolean =>
    write.request.do === 'remove'
      ? (value & resultOf(write)) === 0n ||
        writes.some((later) => later.id !== write.id && writeSetIncludes(value, later) && !writeSetIncludes(resultOf(write), later))
      : writeSetIncludes(value, write) || removes.some((remove) => writeSetIncludes(resultOf(remove), write));

  const seenBy = ({ request: { node, key }, answeredAt }: Operation): bigint =>
    writeSetOf(frameAt(frames, answeredAt).nodes.find(({ name }) => name === node)?.data?.[key]);
  const seen = new Map(scenario.way === 'counter' ? writes.map((write) => [write, seenBy(write)]) : []);
  const areConcurrent = (a: Operation, b: Operation): boolean =>
    !writeSetIncludes(seen.get(a) ?? -1n, b) && !writeSetIncludes(seen.get(b) ?? -1n, a);

  const byMajority = scenario.way === 'raft' || scenario.options?.majority === 'true';
  const copies = lastCopies(frames, byMajority);

  function fateOf(write: Operation): WriteFate {
    const having = copies.map((data) => writeSetOf(data[write.request.key])).filter((value) => reflects(value, write));
    const applied = write.outcome === 'yes';
    if (having.length === 0 || (write.request.do === 'remove' && !applied)) return applied ? 'lost' : 'absent';
    // Raft applies an entry only once a majority has it, so one copy is proof.
    const needed = scenario.way === 'raft' ? 1 : byMajority ? majority(scenario.nodes) : copies.length;
    if (having.length < needed) return 'divergent';
    return having.every((value) => writes.some((other) => other !== write && writeSetIncludes(value, other) && areConcurrent(write, other)))
      ? 'merged'
      : 'kept';
  }

  const stale = operations.flatMap((read) => {
    if (read.request.do !== 'read' || read.outcome !== 'yes') return [];
    const earlier = writes.filter((write) => write.outcome === 'yes' && write.request.key === read.request.key && precedes(write, read));
    const missed = earlier.filter((write) => !reflects(resultOf(read), write)).at(-1);
    return missed ? [{ read, missed }] : [];
  });
  return { fates: new Map(writes.map((write) => [write.id, fateOf(write)])), stale };
}

/** Returns each node's final data. With `durable`, a node that is down or replaying its log contributes its most complete earlier data. */
function lastCopies(frames: readonly Frame[], durable: boolean): readonly Readonly<Record<string, string>>[] {
  const latest = new Map<NodeName, NodeView>();
  for (const frame of durable ? frames : frames.slice(-1)) {
    for (const node of frame.nodes) {
      const isReplaying = (node.details?.committed ?? 0) < (latest.get(node.name)?.details?.committed ?? 0);
      if (node.data && !isReplaying) latest.set(node.name, node);
    }
  }
  return [...latest.values()].map(({ data = {} }) => data);
}

function writeSetOf(value: unknown): bigint {
  return typeof value === 'string' && /^\d+$/.test(value) ? BigInt(value) : 0n;
}

function writeSetIncludes(set: bigint, { id }: Operation): boolean {
  return ((set >> BigInt(id)) & 1n) === 1n;
}
