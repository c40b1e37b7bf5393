/** Checks of a simulation's history. Each reports whether its guarantee held, citing nodes, keys and times. */

import { formatSeconds } from '../../core/text/words';
import { describeOffset, listOf } from './describe';
import { describeCuts, frameAt } from './links';
import type { ClientCommand, Hold, NodeName, Operation, Trace } from './types';

export interface CheckResult {
  /** The violation in one sentence. Absent if the guarantee held. */
  readonly failure?: string;
  /** The evidence from the run. */
  readonly facts: string;
  /** Whether a confirmed write is in some copies only, so that a heal may yet lose it. */
  readonly copiesDiffer?: boolean;
}

export type Check = (trace: Trace) => CheckResult;

/** Checks mutual exclusion. `had` completes a sentence about a holder, such as `bought the last socks`. */
export function checkExclusive(had: (key: string) => string): Check {
  return (trace) => {
    const { clashes, holds, operations, until } = trace;
    const [first] = clashes;
    if (first === undefined) {
      const keys = new Set(operations.map(({ request }) => request.key));
      const owners = [...keys].map((key) => describeOwners(trace, key, had(key)));
      return { facts: owners.join(' ') || 'No client made a request.' };
    }
    const facts = clashes.slice(0, 2).map(({ key, holders, from, to }, index) => {
      const overlapping = holds.filter((hold) => hold.key === key && hold.from <= to && hold.to >= from && holders.includes(hold.holder));
      const lead = index === 0 ? '' : `The same happened with ${key}. `;
      if (!holders.every(isNode))
        return `${lead}The requests of ${listOf(overlapping.map((hold) => describeHold(trace, hold)))} were accepted.`;
      const starts = listOf(
        overlapping.map((hold, number) => `${hold.holder} ${number === 0 ? 'began ' : ''}at ${formatSeconds(hold.from)}`),
      );
      return `${lead}${starts}; they ${to < until ? `overlapped until ${formatSeconds(to)}` : 'still overlap at the end'}.`;
    });
    return {
      failure: `${listOf(first.holders)} ${first.holders.length === 2 ? 'both' : 'all'} ${had(first.key)}.`,
      facts: joinSentences(...facts.slice(0, 1), describeFaults(trace, first.from), ...facts.slice(1)),
    };
  };
}

function describeOwners(trace: Trace, key: string, had: string): string {
  const holds = trace.holds.filter((hold) => hold.key === key);
  const [hold] = holds;
  if (holds.length > 1) return `${listOf(holds.map((one) => describeHold(trace, one)))} ${had} one after the other.`;
  const stored = finalReplicas(trace).find(({ data }) => data[key] !== undefined)?.data[key];
  const holder = hold?.holder ?? stored;
  const requests = trace.operations.filter(({ request }) => request.key === key && request.value === holder);
  const unanswered = requests.some(({ outcome }) => outcome === 'yes') ? undefined : requests.find(({ uncertain }) => uncertain);
  if (unanswered) return `Only ${holder} ${had}: the request (${nodeAndTime(unanswered)}) got no answer, but was applied.`;
  return hold ? `Only ${describeHold(trace, hold)} ${had}.` : `Nobody ${had}.`;
}

/** Formats a holder as `Bob (n5, 4.5 s)` or, for a node, `n5 (4.5 s)`. */
function describeHold({ operations }: Trace, { key, holder, from }: Hold): string {
  const asked = operations.filter(({ request }) => request.key === key && request.value === holder && request.at <= from).at(-1);
  return `${holder} (${asked && !isNode(holder) ? nodeAndTime(asked) : formatSeconds(from)})`;
}

/** Checks that every replica has every confirmed item. With `transient`, an item may vanish if the node that accepted it crashes. */
export function checkCollection(transient = false): Check {
  return (trace) => {
    const nodes = finalReplicas(trace);
    const crashedSince = ({ request }: Operation): boolean =>
      trace.frames.some((frame) => frame.at >= request.at && frame.nodes.some(({ name, up }) => name === request.node && !up));
    const writes = confirmedOperations(trace, 'put').filter((write) => !(transient && crashedSince(write)));
    const missing = writes.flatMap((write) => {
      const without = nodes.filter(({ data }) => data[write.request.key] === undefined);
      return without.length === 0 ? [] : [{ write, where: without.length === nodes.length ? 'everywhere' : `on ${namesOf(without)}` }];
    });
    const [first] = missing;
    if (first === undefined) {
      const items = writes.slice(-4).map((write) => `${quoted(write.request.key)} (${nodeAndTime(write)})`);
      const more = writes.length > items.length ? [`${writes.length - items.length} more`] : [];
      return {
        facts: writes.length === 0 ? noWriteMessage : `Every confirmed write is on ${namesOf(nodes)}: ${listOf([...items, ...more])}.`,
      };
    }
    const lines = missing
      .slice(0, 3)
      .map(({ write, where }) => `${quoted(write.request.key)} was confirmed (${nodeAndTime(write)}), but is missing ${where} at the end.`);
    return {
      failure: `${missing.length === 1 ? 'A confirmed write is' : `${missing.length} confirmed writes are`} missing.`,
      facts: joinSentences(...lines),
    };
  };
}

/** Checks that every confirmed increment is counted. An unanswered one may or may not be. */
export function checkCount(key: string): Check {
  return (trace) => {
    const adds = confirmedOperations(trace, 'add');
    const open = trace.operations.filter(({ uncertain }) => uncertain);
    const nodes = finalReplicas(trace);
    const countOf = ({ data }: ReplicaData): number => Number(data[key] ?? 0);
    const wrong = nodes.find((node) => countOf(node) < adds.length || countOf(node) > adds.length + open.length);
    const history = `Confirmed: ${nodesAndTimes(adds)}.${open.length > 0 ? ` No answer: ${nodesAndTimes(open)}.` : ''}`;
    const end = `At the end ${describeValues(nodes, (node) => String(countOf(node)))}.`;
    return {
      ...(wrong && { failure: `${wrong.name} counted ${countOf(wrong)} of ${adds.length} confirmed ${key}.` }),
      facts: joinSentences(history, end),
    };
  };
}

/** Checks that a payment is applied at most once. All requests in the run are attempts at the same payment. */
export const checkPaidOnce: Check = (trace) => {
  const nodes = finalReplicas(trace);
  const times = Math.max(0, ...nodes.map(({ data }) => Number(data.payments ?? 0)));
  const open = trace.operations.filter(({ uncertain }) => uncertain);
  const applied = times >= confirmedOperations(trace, 'add').length + open.length ? ', but applied' : '';
  return {
    ...(times > 1 && { failure: `Ann paid ${times === 2 ? 'twice' : `${times} times`} for one order.` }),
    facts: joinSentences(
      open.length > 0 ? `No answer${applied}: ${nodesAndTimes(open)}.` : '',
      `Confirmed: ${nodesAndTimes(confirmedOperations(trace, 'add'))}.`,
      `Payments recorded: ${times}.`,
    ),
  };
};

/** Checks that all replicas agree. With `latest`, also that no confirmed write began after the surviving write was confirmed. */
export function checkValue(key: string, latest: boolean): Check {
  return (trace) => {
    const nodes = finalReplicas(trace);
    const values = new Set(nodes.map(({ data }) => data[key]));
    const [final] = values;
    const end = `At the end ${describeValues(nodes, ({ data }) => data[key] ?? 'no value')}`;
    if (values.size > 1) return { failure: `The nodes disagree about the ${key}.`, facts: `${end}.` };
    const source = writeOf(trace, final);
    const origin = source ? `, written on ${source.request.node} at ${formatSeconds(source.request.at)}` : '';
    const lost = latest ? writesAfter(trace, source).at(-1) : undefined;
    if (lost === undefined) return { facts: `${end}${origin}.` };
    const { value, node, at } = lost.request;
    return {
      failure: `The last change of the ${key}, to ${value}, was lost.`,
      facts: joinSentences(`${node} confirmed it at ${formatSeconds(at)}.`, `${end}${origin}.`, describeFaults(trace, at)),
    };
  };
}

/** Checks that no read misses a write that was confirmed before it began. */
export const checkReads: Check = (trace) => {
  const reads = confirmedOperations(trace, 'read');
  for (const read of reads) {
    const { node, key, at } = read.request;
    const missed = writesAfter(trace, writeOf(trace, read.value))
      .filter((write) => precedes(write, read))
      .at(-1);
    if (missed === undefined) continue;
    const { request } = missed;
    return {
      failure: `${node} returned a stale ${key}.`,
      facts: joinSentences(
        `It returned ${read.value} at ${formatSeconds(at)}, after ${request.node} had confirmed ${request.value} at ${formatSeconds(missed.answeredAt)}.`,
        describeFaults(trace, at),
      ),
    };
  }
  const results = reads.slice(-4).map((read) => `${read.value} (${nodeAndTime(read)})`);
  return { facts: reads.length === 0 ? 'No read was answered.' : `No read missed a confirmed write: ${listOf(results)}.` };
};

const noWriteMessage = 'No write was confirmed.';

/** Whether `first` was answered before `second` was sent. */
export function precedes(first: Operation, second: Operation): boolean {
  return first.id < second.id && first.answeredAt <= second.request.at;
}

function writeOf({ operations }: Trace, value: string | undefined): Operation | undefined {
  return operations.filter(({ request }) => request.do === 'put' && request.value === value).at(-1);
}

/**
 * Returns the confirmed writes that began after `write` was answered, or all of them if `write` is undefined. Returns none for an
 * unanswered write, which may take effect at any later time.
 */
function writesAfter(trace: Trace, write: Operation | undefined): readonly Operation[] {
  return confirmedOperations(trace, 'put').filter((other) => write === undefined || (!write.uncertain && precedes(write, other)));
}

/** The cuts and wrong clocks at an instant, as a sentence; empty if there were none. */
export function describeFaults({ frames }: Trace, at: number): string {
  const frame = frameAt(frames, at);
  const clocks = frame.nodes.flatMap(({ name, clock }) => {
    const offset = clock ? Math.round(clock.offset + (clock.rate - 1) * (at - frame.at)) : 0;
    return offset === 0 ? [] : [`the clock of ${name} was ${describeOffset(offset)}`];
  });
  const faults = [...(frame.cut.length > 0 ? [`the network was cut (${describeCuts(frame)})`] : []), ...clocks];
  return faults.length === 0 ? '' : `At ${formatSeconds(at)} ${listOf(faults)}.`;
}

export interface ReplicaData {
  readonly name: NodeName;
  readonly data: Readonly<Record<string, string>>;
}

/** The nodes that have a copy of the data at the end. */
export function finalReplicas({ frames }: Trace): readonly ReplicaData[] {
  return (frames.at(-1)?.nodes ?? []).flatMap(({ name, data }) => (data ? [{ name, data }] : []));
}

/** Groups nodes by value: `n1 and n2 have 30; n3 has 20`. */
export function describeValues(nodes: readonly ReplicaData[], read: (node: ReplicaData) => string): string {
  const groups = [...new Set(nodes.map(read))].map((value) => {
    const having = nodes.filter((node) => read(node) === value);
    return `${namesOf(having)} ${having.length === 1 ? 'has' : 'have'} ${value}`;
  });
  return groups.join('; ') || 'no node has a copy';
}

/** Formats a request's node and time: `n5, 4.5 s`. */
export function nodeAndTime({ request: { node, at } }: Operation): string {
  return `${node}, ${formatSeconds(at)}`;
}

export function joinSentences(...parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join(' ');
}

function nodesAndTimes(operations: readonly Operation[]): string {
  return listOf(operations.map(({ request: { node, at } }) => `${node} at ${formatSeconds(at)}`)) || 'none';
}

function confirmedOperations({ operations }: Trace, what: ClientCommand['do']): readonly Operation[] {
  return operations.filter(({ request, outcome }) => request.do === what && outcome === 'yes');
}

function namesOf(nodes: readonly ReplicaData[]): string {
  return listOf(nodes.map(({ name }) => name));
}

function quoted(key: string): string {
  return key.startsWith('“') ? key : `“${key}”`;
}

function isNode(holder: string): boolean {
  return /^n\d$/.test(holder);
}
