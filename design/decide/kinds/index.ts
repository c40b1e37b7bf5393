/** All kinds by id (also the file name), in display order. */

import type { KindId } from '../ids';
import type { Kind } from '../option';
import { bestEffortLock } from './best-effort-lock';
import { cache } from './cache';
import { cart } from './cart';
import { cluster } from './cluster';
import { concurrency } from './concurrency';
import { configuration } from './configuration';
import { counter } from './counter';
import { data } from './data';
import { document } from './document';
import { entity } from './entity';
import { events } from './events';
import { files } from './files';
import { idempotency } from './idempotency';
import { ids } from './ids';
import { inventory } from './inventory';
import { job } from './job';
import { lastSeen } from './last-seen';
import { leader } from './leader';
import { leaderboard } from './leaderboard';
import { lock } from './lock';
import { measurements } from './measurements';
import { messaging } from './messaging';
import { metadata } from './metadata';
import { money } from './money';
import { place } from './place';
import { presence } from './presence';
import { rateLimit } from './rate-limit';
import { revocation } from './revocation';
import { session } from './session';
import { state } from './state';

export const kinds = {
  inventory,
  money,
  data,
  state,
  entity,
  job,
  leader,
  lock,
  session,
  cart,
  presence,
  counter,
  cache,
  configuration,
  metadata,
  messaging,
  events,
  document,
  files,
  'last-seen': lastSeen,
  measurements,
  'rate-limit': rateLimit,
  concurrency,
  ids,
  cluster,
  idempotency,
  place,
  'best-effort-lock': bestEffortLock,
  revocation,
  leaderboard,
} as const satisfies Readonly<Record<KindId, Kind>>;
