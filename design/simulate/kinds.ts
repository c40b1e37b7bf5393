/** The simulated workload of each kind of use case: the requests that its clients send, and the guarantee to check. */
import { kinds as decided } from '../decide/kinds/index';
import { type Check, checkCollection, checkCount, checkExclusive, checkPaidOnce, checkReads, checkValue } from './checks';
import type { Ask, NodeName } from './types';

export interface Kind {
  /** The guarantee in one sentence. */
  readonly guarantee: string;
  readonly check: Check;
  /** Set if the guarantee needs to hold only after the partition heals. */
  readonly eventual?: true;
  /** Set if the exclusive holder is a node rather than a customer. */
  readonly role?: true;
  /** Builds the next request to `node`. `before` is the number of earlier requests in the run. */
  readonly ask: (before: number, node: NodeName) => Ask;
}

const customers = ['Ann', 'Bob', 'Carl', 'Dora', 'Emil', 'Fay', 'Gus', 'Hana'];

function customer(number: number): string {
  return customers[number % customers.length] as string;
}

/** A verb phrase to put before a key, in both tenses: `buys the last`, `bought the last`. */
type Verb = readonly [present: string, past: string];

/** A workload in which clients compete for the key `wanted`. The first request, made before any fault, takes the key `first`. */
function exclusive(guarantee: string, [verb, past]: Verb, first: string, wanted: string, by: 'customer' | 'node' = 'customer'): Kind {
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
function collection(guarantee: string, things: readonly string[], text: (thing: string, who: string) => string): Kind {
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

const numbered = (thing: string): readonly string[] => Array.from({ length: 6 }, (_, index) => `${thing} ${index + 1}`);

function count(guarantee: string, key: string, text: (who: string) => string): Kind {
  return {
    guarantee,
    eventual: true,
    check: checkCount(key),
    ask: (before) => ({ do: 'add', key, value: '', text: text(customer(before)) }),
  };
}

/** A workload that overwrites one value. With `latest` the last write must win; otherwise the nodes only have to agree. */
function value(guarantee: string, latest: boolean, key: string, text: (value: string, who: string) => string): Kind {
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
function role(guarantee: string, verb: Verb, first: string, wanted: string): Kind {
  return { ...exclusive(guarantee, verb, first, wanted, 'node'), role: true };
}

/** A value that is written first on one side of a partition, then read on the other. */
const reading: Kind = {
  guarantee: 'Every read returns the last confirmed write.',
  check: checkReads,
  ask(before) {
    if (before > 1) return { do: 'read', key: 'balance', value: '', text: `${customer(before)} reads the balance` };
    const next = String(50 * (before + 1));
    return { do: 'put', key: 'balance', value: next, text: `${customer(before)} sets the balance to ${next}` };
  },
};

/** Keyed by the ids in `design/decide/kinds`. `payments` and `reading` exist only to demonstrate mistakes. */
export const kinds: Readonly<Record<string, Kind>> = {
  inventory: exclusive('Nothing is sold twice.', ['buys the last', 'bought the last'], 'hat', 'socks'),
  money: exclusive('No money is spent twice.', ['spends', 'spent'], 'the first €50', 'the last €50'),
  ids: exclusive('No name is given away twice.', ['registers as', 'registered as'], 'sunshine', 'moonlight'),
  entity: role('Each room has one process.', ['starts', 'ran a process for'], 'room 4', 'room 5'),
  leader: role('One node at a time has the role.', ['takes the', 'held the'], 'backup role', 'clean-up role'),
  lock: role('One node at a time works on each account.', ['locks', 'held the lock on'], 'account 4', 'account 5'),
  job: role('No job runs twice.', ['runs', 'ran'], 'job 6', 'job 7'),
  cart: collection(
    'Whatever Ann puts into her cart stays there.',
    ['a hat', 'socks', 'shoes', 'a scarf', 'gloves', 'a coat'],
    (thing) => `Ann adds ${thing}`,
  ),
  session: collection(
    'No session data is lost.',
    ['her login', 'her language', 'her address', 'her theme', 'her coupon', 'her filter'],
    (thing) => `Ann sends ${thing}`,
  ),
  presence: {
    ...collection('After a partition, every node shows everybody who is online.', customers, (who) => `${who} comes online`),
    check: checkCollection(true),
  },
  document: collection(
    'No edit is lost.',
    ['line 1', 'line 2', 'line 3', 'line 4', 'line 5', 'line 6'],
    (line, who) => `${who} writes ${line}`,
  ),
  messaging: collection(
    'No message that was accepted is lost.',
    ['“Hello”', '“Anyone here?”', '“Yes”', '“Good”', '“Thanks”', '“Bye”'],
    (message, who) => `${who} writes ${message}`,
  ),
  events: collection(
    'No event that was accepted is lost.',
    ['order 1', 'order 2', 'order 3', 'order 4', 'order 5', 'order 6'],
    (order) => `${order} is announced`,
  ),
  counter: count('Every like is counted.', 'likes', (who) => `${who} likes the post`),
  'rate-limit': count('Every request is counted.', 'requests', () => 'Ann sends a request'),
  data: value('The last change is kept.', true, 'price', (next, who) => `${who} sets the price to ${next}`),
  configuration: value('The last change is kept.', true, 'limit', (next, who) => `${who} sets the limit to ${next}`),
  state: value('All nodes agree in the end.', false, 'value', (next, who) => `${who} sets the value to ${next}`),
  metadata: value('All nodes agree in the end.', false, 'route', (next) => `the route moves to shard ${next}`),
  cache: value('All nodes agree in the end.', false, 'price', (next) => `the price becomes ${next}`),
  'last-seen': value('All nodes agree in the end.', false, 'position', (next) => `the van is at kilometre ${next}`),
  idempotency: role('No request takes effect twice.', ['handles', 'handled'], 'webhook 6', 'webhook 7'),
  place: exclusive('No room is overfilled.', ['takes the last place in', 'took the last place in'], 'room 4', 'room 5'),
  concurrency: exclusive('No slot is given out twice.', ['takes the last', 'took the last'], 'import slot', 'export slot'),
  'best-effort-lock': role('One node at a time builds each report.', ['locks', 'held the lock on'], 'report 4', 'report 5'),
  revocation: collection('No revocation is lost.', numbered('token'), (token, who) => `${who} revokes ${token}`),
  files: collection('No upload is lost.', numbered('photo'), (photo, who) => `${who} uploads ${photo}`),
  measurements: count('Every reading is counted.', 'readings', () => 'the sensor sends a reading'),
  leaderboard: count('Every point is counted.', 'points', () => 'Ann scores a point'),
  payments: {
    guarantee: 'Nobody pays twice.',
    check: checkPaidOnce,
    ask: () => ({ do: 'add', key: 'payments', value: '', text: 'Ann pays for her order' }),
  },
  reading,
};

const ownTitles: Readonly<Record<string, string>> = { payments: 'Payments', reading: 'A read after a change' };

/** Returns the kind's display label. */
export function kindTitle(id: string): string {
  return Object.hasOwn(decided, id) ? decided[id as keyof typeof decided].text : (ownTitles[id] ?? id);
}
