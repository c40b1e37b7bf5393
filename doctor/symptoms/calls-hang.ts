/** The log lines of a symptom: calls hang when a node is gone. */
import { likely, possible } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './calls-hang.md';

export const callsHang: Symptom = symptomOf(page, [
  {
    origin: 'Horde: node_listener.ex',
    causes: ['horde-process-busy'],
    forms: [
      'GenServer.call(<module>, {:set_members,…(EXIT) time out',
      'set_members,…(EXIT) time out',
      'timeout, {GenServer, :call, [<module>, {:set_members',
    ],
    suggests: () => [possible('horde-process-busy')],
  },
  {
    origin: 'Swarm: tracker.ex',
    causes: ['swarm-tracker-blocked'],
    forms: ['gen_statem.call(Swarm.Tracker,…(EXIT) time out', 'timeout, {:gen_statem, :call, [Swarm.Tracker'],
    suggests: () => [likely('swarm-tracker-blocked')],
  },
  {
    origin: 'FLAME: pool.ex',
    causes: ['flame-runner-does-not-connect', 'flame-pool-full'],
    forms: ['call', 'place_child'].flatMap((name) => [`FLAME.Pool.${name}(…(EXIT) time out`, `timeout, {FLAME.Pool, :${name},`]),
  },
  {
    origin: 'FLAME: fly_backend.ex',
    causes: ['flame-runner-does-not-connect'],
    forms: ['failed to connect to fly machine within'],
    suggests: () => [likely('flame-runner-does-not-connect')],
  },
  {
    origin: 'phoenix_pubsub: tracker/shard.ex',
    causes: ['mailbox-grows', 'schedulers-saturated'],
    forms: ['_shard<number>, {…(EXIT) time out…Phoenix.', 'Presence_shard<number>,…(EXIT) time out'],
  },
]);
