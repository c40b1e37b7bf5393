/** Finds processes that run on every node and write rows on a timer. */

import { libraryEntryOf, placeOf, stepAt } from '../../analysis/calls/call-graph';
import { instancesOf } from '../../analysis/processes/instances';
import { modulesWithOccasions, occasionsOf } from '../../analysis/replication/occasions';
import { defineWorkSearch } from '../../analysis/replication/work';
import type { Code } from '../../analysis/summaries/project-code';
import type { Step } from '../../analysis/summaries/summary';
import type { PartKind } from '../../libraries/part';
import { backtickedName } from '../../text/markdown';
import type { CustomComponent } from './component';

export const writingTimer: PartKind = {
  id: 'writing-timer',
  heading: 'Timers on every node that write rows',
  purpose: 'jobs',
  onlyInCluster: true,
  partition: {
    majority:
      'Every node runs its own timer, with or without a partition. Whether a check keeps two nodes from writing the same rows was not traced.',
    minority: 'The same, if it reaches the database.',
    heal: 'Nothing changes.',
  },
  glance: ['Runs on each node', 'Runs on each node', 'Still runs on each node'],
  needs: ['Writes that are safe to repeat, or a unique index or lock that lets only one node make them.'],
};

/** Deletions are left out, since deleting twice does no harm. */
const writes = (code: Code, step: Step): boolean =>
  /^(?:inserts|changes) rows$/.test(libraryEntryOf(code, step)?.does ?? '') && !step.calls.includes('.delete');

const leadsToWrite = defineWorkSearch((code, { sites }) => sites.some((site) => writes(code, stepAt(site))));

export function writingTimersOf(code: Code): readonly CustomComponent[] {
  return modulesWithOccasions(code, leadsToWrite).flatMap((module) =>
    occasionsOf(code, module).flatMap(({ on, sites }) => {
      const write = on === 'timer' && sites.find((site) => writes(code, stepAt(site)));
      const instances = write ? instancesOf(code, module) : undefined;
      if (!write || instances?.per !== 'node' || instances.isKeyed) return [];
      return { kind: writingTimer, name: backtickedName(module), ...placeOf(write) };
    }),
  );
}
