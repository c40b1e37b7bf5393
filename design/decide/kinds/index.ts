/** Every kind by its id, which is the name of its file, in the order in which people are shown them. */

import type { KindId } from '../ids';
import type { Kind } from '../option';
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
import { ids } from './ids';
import { inventory } from './inventory';
import { job } from './job';
import { lastSeen } from './last-seen';
import { leader } from './leader';
import { lock } from './lock';
import { measurements } from './measurements';
import { messaging } from './messaging';
import { metadata } from './metadata';
import { money } from './money';
import { presence } from './presence';
import { rateLimit } from './rate-limit';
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
} as const satisfies Readonly<Record<KindId, Kind>>;
