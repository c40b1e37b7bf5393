/** Symptom: leases, tokens or caches expire at the wrong time. */

import { clockSkew } from '../../shared/tools';
import { measureClockOffset, onEachNode } from '../checks';
import type { Symptom } from '../symptom';

export const expiresAtWrongTime: Symptom = {
  id: 'expires-at-wrong-time',
  title: 'Leases, tokens or caches expire at the wrong time',
  looksLike: 'Entries expire immediately or never, or durations are negative, mostly after a clock change or a restart.',
  hypotheses: [
    {
      id: 'wall-clock-durations',
      cause: 'Durations are measured with the wall clock',
      why: 'NTP or an administrator changes the clock, and `System.system_time/0` jumps with it.',
      rules: ['clock-wall-elapsed', 'clock-wall-elapsed-state', 'clock-wall-local-deadline', 'clock-wall-lease'],
      look: '{:erlang.system_info(:time_warp_mode), :erlang.time_offset(:millisecond)}',
      shows: '`:multi_time_warp`, and an offset that changes between two calls.',
      fix: 'Use the monotonic clock for durations on one node.',
    },
    {
      id: 'monotonic-time-shared',
      cause: 'Monotonic time was sent to another node',
      why: 'Its origin differs for every VM and every start, so comparing it on another node or after a restart is meaningless.',
      rules: ['clock-monotonic-shared', 'clock-monotonic-as-timestamp'],
      look: onEachNode('System, :monotonic_time, [:second]'),
      shows: 'Unrelated values.',
      fix: 'Send the remaining time, and compute the deadline where it is used.',
    },
  ],
  steps: {
    reproduce:
      'On a staging VM, stop NTP and step the clock with `date -s "-5 minutes"` while an entry is valid. Do not do this in a container, which shares the clock of its host. Also create an entry, restart the node, and read it.',
    logs: 'Search the system log for clock steps (chrony logs `System clock was stepped`), and compare them with restarts of the node.',
    timing: `Check that both sides of each comparison use the same clock and unit. ${measureClockOffset}`,
  },
  verify: 'An entry lasts for its configured duration when the clock steps in either direction, and when another node reads it.',
  prevent: clockSkew,
};
