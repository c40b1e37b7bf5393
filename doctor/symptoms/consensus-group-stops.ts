/** The log lines of a symptom: the :ra group does not form, or stops. */
import { nodeDownMessageLine } from '../log/context';
import { findNearby, likely, possible } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './consensus-group-stops.md';

export const consensusGroupStops: Symptom = symptomOf(page, [
  { origin: 'Ra: ra.erl', causes: ['ra-system-not-started'], forms: ['system_not_started'] },
  {
    origin: 'Ra: ra_server.erl',
    causes: ['ra-groups-joined'],
    forms: ['append_entries_rpc', 'heartbeat_rpc'].flatMap((rpc) => [`leader saw ${rpc} for same term`, `leader_saw_${rpc}_in_same_term`]),
    suggests: () => [likely('ra-groups-joined')],
  },
  {
    origin: 'Ra: ra.erl',
    causes: ['ra-members-unreachable', 'ra-system-not-started', 'ra-api-mismatch'],
    forms: ['cluster_not_formed', 'ra: failed to form a new cluster', 'ra: failed to form new cluster', 'ra: a member of cluster'],
    isVague: true,
    suggests(seen, log) {
      const down = findNearby(seen, nodeDownMessageLine, log);
      if (down) return [likely('ra-members-unreachable', down)];
      return [possible('ra-members-unreachable'), possible('ra-system-not-started'), possible('ra-api-mismatch')];
    },
    leavesOpen: 'The reason for each member is in the lines `ra: failed to start a server` before the error.',
  },
  {
    origin: 'Ra: ra.erl',
    causes: ['ra-no-majority', 'ra-no-leader', 'remote-process-slow'],
    forms: ['timeout, {<module>, <erlang>}}'],
    isVague: true,
  },
]);
