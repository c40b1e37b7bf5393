/** Everyday words for each kind. Unlike a kind's keywords, they are searched and never shown. */
import type { KindId } from './ids';

/** `signs` are strong indicators of the kind, and `subjects` weak ones. So "invoice" finds money, but "nightly invoice" finds job. */
export const kindWords: Readonly<Record<KindId, readonly [signs: string, subjects: string]>> = {
  inventory: [
    'reserve overbook allocate allocation locker appointment coupon voucher redeem warehouse sku rental parking',
    'slot hotel flight sale sell unit product promo discount bid calendar desk table delivery time code',
  ],
  money: [
    'credit debit refund payout deposit withdrawal transfer fund escrow',
    'invoice charge bank gift card loyalty point subscription pay',
  ],
  data: ['profile crm cms', 'customer comment post address contact product form patient todo'],
  state: ['', 'shared distributed kv key value store'],
  entity: ['twin aggregate saga matchmaking', 'match auction agent bot server call workflow conversation vehicle lobby per'],
  job: [
    'nightly daily hourly weekly monthly yearly midnight night recurring reminder digest cleanup sweep task delayed crontab newsletter',
    'email mail report export import sync batch send every backup renewal invoice run billing sms transcode',
  ],
  leader: ['elect coordinator master standby poller', 'single only one instance node active consumer listener'],
  lock: ['exclusion serialize critical', 'migration section edit'],
  session: ['signin oauth sso csrf authentication 2fa', 'sign logged otp password magic user'],
  cart: ['bag favorite bookmark watchlist', 'checkout saved list playlist'],
  presence: ['typing viewer viewing roster cursor', 'active user indicator participant away'],
  counter: ['count tally upvote impression reaction', 'click hit total poll download visit page unread usage'],
  cache: ['memoization memcached warm', 'response lookup result query price exchange'],
  configuration: ['experiment rollout killswitch', 'switch kill maintenance mode'],
  metadata: ['route placement', 'shard map subscription service'],
  messaging: ['message dm push notify fanout realtime', 'feed alert timeline room'],
  events: ['nats sqs cdc bus sourcing', 'order pipeline consumer publish outgoing'],
  document: ['collaborative collaboration editor spreadsheet canvas wiki', 'note text doc shared kanban'],
  files: ['avatar photo thumbnail', 'video pdf media picture recording'],
  'last-seen': ['latest shadow geolocation', 'driver courier vehicle fleet tracking sensor battery'],
  measurements: ['audit reading clickstream timeseries trace', 'sensor history temperature meter usage trail sample'],
  'rate-limit': ['limiter ratelimit attempt brute cooldown flood', 'api request minute second abuse spam bucket login'],
  concurrency: ['concurrent simultaneous bulkhead', 'max cap connection stream download upload export'],
  ids: ['serial sequential gapless identifier', 'generator order ticket short'],
  cluster: ['k8s epmd dns datacenter', 'network region connect'],
  idempotency: ['dedup deduplication twice redelivery', 'double charge submit callback payment once'],
  place: ['enroll enrollment enrol license attendee member', 'slot locker class course team seat signup registration room'],
  'best-effort-lock': ['dogpile singleflight coalesce', 'refresh cache'],
  revocation: ['banned blocked stolen suspended', 'card'],
  leaderboard: ['highscore ladder league elo', 'score player game tournament'],
};
