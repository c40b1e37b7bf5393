/** The simulated workload of each kind of use case: the requests that its clients send, and the guarantee to check. */
import { kinds as decided } from '../decide/kinds/index';
import { type Check, checkCollection, checkCount, checkExclusive, checkPaidOnce, checkReads, checkValue } from './checks';
import type { ClientCommand, NodeName } from './types';

export interface Workload {
  /** The guarantee in one sentence. */
  readonly guarantee: string;
  readonly check: Check;
  /** Set if the guarantee needs to hold only after the partition heals. */
  readonly eventual?: true;
  /** Set if the exclusive holder is a node rather than a customer. */
  readonly role?: true;
  /** Builds the next request to `node`. `before` is the number of earlier requests in the run. */
  readonly ask: (before: number, node: NodeName) => ClientCommand;
}

const customers = ['Ann', 'Bob', 'Carl', 'Dora', 'Emil', 'Fay', 'Gus', 'Hana'];

function customer(number: number): string {
  return customers[number % customers.length] as string;
}

/** A verb phrase to put before a key, in both tenses: `buys the last`, `bought the last`. */
type Verb = readonly [present: string, past: string];

/** A workload in which clients compete for the key `wanted`. The first request, made before any fault, takes the key `first`. */
function exclusiveWorkload(
  guarantee: string,
  [verb, past]: Verb,
  first: string,
  wanted: string,
  by: 'customer' | 'node' = 'customer',
): Workload {
  return {
    guarantee,
    check: checkExclusive((key) => `${past} ${key}`),
    ask(before, node) {
      const value = by === 'node' ? node : customer(before);
      const key = before === 0 ? first : wanted;
      return { do: 'take', key, value, text: `${value} ${verb} ${key}` };
    },
  };
}

/** A workload that adds distinct items to a set. */
function setWorkload(guarantee: string, things: readonly string[], text: (thing: string, who: string) => string): Workload {
  return {
    guarantee,
    eventual: true,
    check: checkCollection(),
    ask(before) {
      const round = Math.floor(before / things.length);
      const thing = `${things[before % things.length]}${round === 0 ? '' : ` ${round + 1}`}`;
      return { do: 'put', key: thing, value: thing, text: text(thing, customer(before)) };
    },
  };
}

const numberedItems = (thing: string): readonly string[] => Array.from({ length: 6 }, (_, index) => `${thing} ${index + 1}`);

function counterWorkload(guarantee: string, key: string, text: (who: string) => string): Workload {
  return {
    guarantee,
    eventual: true,
    check: checkCount(key),
    ask: (before) => ({ do: 'add', key, value: '', text: text(customer(before)) }),
  };
}

/** A workload that overwrites one value. With `latest` the last write must win; otherwise the nodes only have to agree. */
function registerWorkload(guarantee: string, latest: boolean, key: string, text: (value: string, who: string) => string): Workload {
  return {
    guarantee,
    eventual: true,
    check: checkValue(key, latest),
    ask(before) {
      if (before % 4 === 3) return { do: 'read', key, value: '', text: `${customer(before)} looks at the ${key}` };
      const next = String(10 * (before + 1));
      return { do: 'put', key, value: next, text: text(next, customer(before)) };
    },
  };
}

/** A workload in which nodes compete for an exclusive role or lock. */
function roleWorkload(guarantee: string, verb: Verb, first: string, wanted: string): Workload {
  return { ...exclusiveWorkload(guarantee, verb, first, wanted, 'node'), role: true };
}

/** A value that is written first on one side of a partition, then read on the other. */
const readAfterWriteWorkload: Workload = {
  guarantee: 'Every read returns the last confirmed write.',
  check: checkReads,
  ask(before) {
    if (before > 1) return { do: 'read', key: 'balance', value: '', text: `${customer(before)} reads the balance` };
    const next = String(50 * (before + 1));
    return { do: 'put', key: 'balance', value: next, text: `${customer(before)} sets the balance to ${next}` };
  },
};

/** Keyed by the ids in `design/decide/kinds`. `payments` and `reading` exist only to demonstrate mistakes. */
export const workloadsByKind: Readonly<Record<string, Workload>> = {
  inventory: exclusiveWorkload('Nothing is sold twice.', ['buys the last', 'bought the last'], 'hat', 'socks'),
  money: exclusiveWorkload('No money is spent twice.', ['spends', 'spent'], 'the first €50', 'the last €50'),
  ids: exclusiveWorkload('No name is given away twice.', ['registers as', 'registered as'], 'sunshine', 'moonlight'),
  entity: roleWorkload('Each room has one process.', ['starts', 'ran a process for'], 'room 4', 'room 5'),
  leader: roleWorkload('One node at a time has the role.', ['takes the', 'held the'], 'backup role', 'clean-up role'),
  lock: roleWorkload('One node at a time works on each account.', ['locks', 'held the lock on'], 'account 4', 'account 5'),
  job: roleWorkload('No job runs twice.', ['runs', 'ran'], 'job 6', 'job 7'),
  cart: setWorkload(
    'Whatever Ann puts into her cart stays there.',
    ['a hat', 'socks', 'shoes', 'a scarf', 'gloves', 'a coat'],
    (thing) => `Ann adds ${thing}`,
  ),
  session: setWorkload(
    'No session data is lost.',
    ['her login', 'her language', 'her address', 'her theme', 'her coupon', 'her filter'],
    (thing) => `Ann sends ${thing}`,
  ),
  presence: {
    ...setWorkload('After a partition, every node shows everybody who is online.', customers, (who) => `${who} comes online`),
    check: checkCollection(true),
  },
  document: setWorkload(
    'No edit is lost.',
    ['line 1', 'line 2', 'line 3', 'line 4', 'line 5', 'line 6'],
    (line, who) => `${who} writes ${line}`,
  ),
  messaging: setWorkload(
    'No message that was accepted is lost.',
    ['“Hello”', '“Anyone here?”', '“Yes”', '“Good”', '“Thanks”', '“Bye”'],
    (message, who) => `${who} writes ${message}`,
  ),
  events: setWorkload(
    'No event that was accepted is lost.',
    ['order 1', 'order 2', 'order 3', 'order 4', 'order 5', 'order 6'],
    (order) => `${order} is announced`,
  ),
  counter: counterWorkload('Every like is counted.', 'likes', (who) => `${who} likes the post`),
  'rate-limit': counterWorkload('Every request is counted.', 'requests', () => 'Ann sends a request'),
  data: registerWorkload('The last change is kept.', true, 'price', (next, who) => `${who} sets the price to ${next}`),
  configuration: registerWorkload('The last change is kept.', true, 'limit', (next, who) => `${who} sets the limit to ${next}`),
  state: registerWorkload('All nodes agree in the end.', false, 'value', (next, who) => `${who} sets the value to ${next}`),
  metadata: registerWorkload('All nodes agree in the end.', false, 'route', (next) => `the route moves to shard ${next}`),
  cache: registerWorkload('All nodes agree in the end.', false, 'price', (next) => `the price becomes ${next}`),
  'last-seen': registerWorkload('All nodes agree in the end.', false, 'position', (next) => `the van is at kilometre ${next}`),
  idempotency: roleWorkload('No request takes effect twice.', ['handles', 'handled'], 'webhook 6', 'webhook 7'),
  place: exclusiveWorkload('No room is overfilled.', ['takes the last place in', 'took the last place in'], 'room 4', 'room 5'),
  concurrency: exclusiveWorkload('No slot is given out twice.', ['takes the last', 'took the last'], 'import slot', 'export slot'),
  'best-effort-lock': roleWorkload('One node at a time builds each report.', ['locks', 'held the lock on'], 'report 4', 'report 5'),
  revocation: setWorkload('No revocation is lost.', numberedItems('token'), (token, who) => `${who} revokes ${token}`),
  files: setWorkload('No upload is lost.', numberedItems('photo'), (photo, who) => `${who} uploads ${photo}`),
  measurements: counterWorkload('Every reading is counted.', 'readings', () => 'the sensor sends a reading'),
  leaderboard: counterWorkload('Every point is counted.', 'points', () => 'Ann scores a point'),
  payments: {
    guarantee: 'Nobody pays twice.',
    check: checkPaidOnce,
    ask: () => ({ do: 'add', key: 'payments', value: '', text: 'Ann pays for her order' }),
  },
  reading: readAfterWriteWorkload,
};

const simulatorOnlyTitles: Readonly<Record<string, string>> = { payments: 'Payments', reading: 'A read after a change' };

/** Returns the kind's display label. */
export function kindTitle(id: string): string {
  return Object.hasOwn(decided, id) ? decided[id as keyof typeof decided].text : (simulatorOnlyTitles[id] ?? id);
}
