/** Symptom: events arrive out of order. */

import { iptablesPartition, traceCorrelation } from '../../shared/tools';
import { clockOffsets, measureClockOffset } from '../checks';
import type { Symptom } from '../symptom';

export const eventsOutOfOrder: Symptom = {
  id: 'events-out-of-order',
  title: 'Events arrive out of order',
  looksLike: 'A reply appears before its question, or an update arrives for a record that does not exist yet, on some nodes only.',
  hypotheses: [
    {
      id: 'events-from-several-senders',
      cause: 'The events come from different processes',
      why: 'Erlang keeps the order of messages only from one sender to one receiver. A reaction from a second process can overtake the event that caused it.',
      rules: [],
      look: 'Phoenix.PubSub.subscribe(MyApp.PubSub, "room:1")\nflush()',
      shows: 'Different orders on different nodes, when you run it on each of them.',
      fix: 'Send all events of one topic through one process, or use causal delivery: attach a vector clock, and hold each event until those that it depends on have arrived (snippet `causal-delivery`).',
    },
    {
      id: 'events-sorted-by-clock',
      cause: 'Events are sorted by the clocks of different nodes',
      why: 'If the second node’s clock is behind, its reaction gets an earlier timestamp than the event that caused it.',
      rules: ['clock-wall-conflict-winner', 'clock-monotonic-shared'],
      look: clockOffsets,
      shows: 'An offset larger than the time between the events.',
      fix: 'Sort by a sequence number from one place, or by a hybrid logical clock (snippet `crdt-hybrid-clock`).',
    },
    {
      id: 'broadcast-before-commit',
      cause: 'The event is broadcast before its transaction commits',
      why: 'A subscriber uses another database connection, which cannot see the row yet.',
      rules: ['told-before-commit'],
      look: 'MyApp.Repo.get(MyApp.Message, id)',
      shows: 'The row exists now, although the subscriber did not find it.',
      fix: 'Broadcast after the transaction has returned.',
    },
  ],
  steps: {
    reproduce:
      'On three nodes, let A publish an event and B publish a reaction to it. Delay the link from A to C, and record the order on C.',
    logs: 'Log the sender and a sequence number with each event. Do not rely on the timestamps of different hosts to order the lines.',
    timing: `If events are sorted by time, compare their distance with the clock offset. ${measureClockOffset}`,
    trace: `Give an event and everything that it causes the same id. ${traceCorrelation}`,
    partition: `Cut A from C for a few seconds only, so that TCP delays the messages and the nodes stay connected. ${iptablesPartition}`,
  },
  verify: 'Every node applies an event after the events that caused it, in whichever order they arrive.',
  prevent: 'Keep a test that delivers the same events in shuffled orders. Alert on events that wait too long for their predecessors.',
};
