/** The quick fix for one tie, in a project that has a cluster registry. */

import { withConflicts } from '../../../../lint/conflicts';
import { suggestFix } from '../../../../lint/edits/code';
import { withoutOwnPath } from '../../../../lint/edits/lists';
import type { Suggestion } from '../../../../lint/rule';
import type { ProjectFacts } from '../../../../project/project';
import type { Label } from '../../../../text/labels';
import { tiesBehind } from '../../analysis/rooms/pids';
import type { Tie } from '../../analysis/rooms/tie';
import { cureOf } from './cures';
import { clusterRegistryFor } from './module';
import { editsOf } from './rewrite';

const labels: Readonly<Record<NonNullable<Tie['cure']>, Label>> = {
  rename: { title: 'Use the cluster registry' },
  accept: { title: 'Accept a process that runs already' },
  widen: {
    title: 'Cover all nodes',
    caveat:
      'It then returns pids of other nodes, and waits for a silent node. Keep a listing local if it is for this node, as for a drain or metrics.',
  },
};

/** `ties` has all those of the project. */
export function cureTie(project: ProjectFacts, tie: Tie, ties: readonly Tie[]): readonly Suggestion[] {
  const module = clusterRegistryFor(project, [tie.path]);
  const cure = module.added.length === 0 ? cureOf(project.code, tie, module.name) : undefined;
  if (!cure || !tie.cure) return [];
  const doubts = [...(tie.doubts ?? []), ...tiesBehind(project.code, tie, ties)].map(({ path, range, message }) => ({
    path,
    range,
    message,
  }));
  return withConflicts(doubts, suggestFix(labels[tie.cure], ...withoutOwnPath(tie.path, editsOf([cure]))));
}
