import type { OptionOverrides } from '../option';
import { kindFrom } from '../option-page';
import { deltaCrdt } from '../options/delta-crdt';
import { signedCookie } from '../options/signed-cookie';
import { cookieScopePenalty, soleCopyCacheOverrides } from '../variants';
import page from './cart.md';

/** No option serves an offline client by itself. */
const withClientQueue: OptionOverrides = ({ offline }) =>
  offline && {
    takesQueue: true,
    unwritten:
      'Write the client’s queue: an offline client keeps its changes, and sends them later, in order. Send quantities, not increments.',
  };

export const cart = kindFrom(page, {
  detail: 'A set of things that one person changes, perhaps on several devices.',
  keywords: ['basket', 'wishlist', 'offline', 'offline-first', 'favourites', 'OR-Set', 'CRDT', 'AP'],
  requires: ['Eventual', 'No added item is lost, and all devices end up with the same cart.'],
  subject: 'carts',
  normal: { runs: ['postgres'], offline: false, shared: true, nodes: 3, writesPerSecond: 100 },
  implied: ({ anonymous }) => (anonymous ? { shared: false } : {}),
  fits: {
    postgres: [10, 'Every node and device sees the same rows, and they survive a deploy.', withClientQueue],
    'delta-crdt': [
      9,
      'Both sides of a partition accept changes, and the merge keeps items from either side.',
      ({ offline, twice, partition, shared }) => ({
        steps: [
          deltaCrdt.steps[0],
          'Set quantities with {the generated|your} `put/3`, and call `clear/1` at checkout. A cart expires once any node sees only items older than seven days.',
          'Put `ready?/0` into the readiness probe, and deploy one node at a time.{setup}',
        ],
        watch: [
          'Both sides of a partition can check out one cart: give the order an idempotency key.',
          'Only nodes merge carts: an offline client must keep its changes and send them later.',
          ...deltaCrdt.watch.slice(0, 1),
        ],
        ...(!offline &&
          (partition !== 'continue' || !shared) &&
          twice !== 'merges' && {
            against: [
              2,
              shared
                ? 'Carts in memory can be lost: if they must last, choose a database or Redis.'
                : 'Carts in memory can be lost, and a cookie is enough when only one browser reads each cart.',
            ],
          }),
      }),
    ],
    'key-value': [9, 'One record per cart, which every node and device sees.', withClientQueue],
    redis: [9, 'Every node and device sees the same cart, but a failover can lose the last change.', withClientQueue],
    'signed-cookie': [
      8,
      'Nothing to run, and it survives every deploy. Each browser has its own cart.',
      (answers) => ({
        ...cookieScopePenalty(answers),
        steps: [
          signedCookie.steps[0],
          'Store only item ids and quantities, and limit their number: a cookie holds 4 KB. Set `max_age`, or it ends with the browser session.',
          'At checkout, look up prices and stock, and clear the cart.',
        ],
      }),
    ],
    ra: [3, 'A cart has one user: a quorum only adds latency, and without one the shop stops.'],
    'local-cache': [2, 'Only one node has the cart, and loses it at a restart.', soleCopyCacheOverrides],
  },
});
