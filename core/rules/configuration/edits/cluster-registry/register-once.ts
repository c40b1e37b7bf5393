/** *Register it once in the cluster*: adds a cluster registry, and points the calls of a local `Registry` at it. */

import type { PlacedName } from '../../../../analysis/servers/process-names';
import { firstFound } from '../../../../elixir/facts';
import { withConflicts } from '../../../../lint/conflicts';
import type { Attempt } from '../../../../lint/edits/attempt';
import { suggestFix } from '../../../../lint/edits/code';
import { withoutOwnPath } from '../../../../lint/edits/lists';
import { isLocalOnPurpose } from '../../../../lint/local-on-purpose';
import type { Conflict, Suggestion } from '../../../../lint/rule';
import { mayConnectWithoutDiscovery } from '../../../../project/evidence';
import { projectDiscoverySites } from '../../../../project/formation/formation';
import type { ProjectFacts } from '../../../../project/project';
import type { Label } from '../../../../text/labels';
import { isReported } from '../../analysis/rooms/registry-uses';
import { type Rooms, roomsOf } from '../../analysis/rooms/rooms';
import { placeAt, type Tie } from '../../analysis/rooms/tie';
import { isCuredByEdit, tiesOf } from '../../analysis/rooms/ties';
import { cureOf, unusedImportRewrites } from './cures';
import { clusterRegistryFor } from './module';
import { obstacleInProject, obstacleInRooms } from './no-edit';
import { otherNameRewrites } from './other-names';
import { editsOf, type Rewrite } from './rewrite';
import { unreadCodeConflicts } from './unread-code';

/** The rule that reports a conflict after the edit. */
const remainsAs = 'room-assumes-one-node';

const oldestOtp = 25;

/** The edit covers all reported servers of the name's registry. `path` is the file of the finding. */
export function registerOnce(project: ProjectFacts, path: string, name: PlacedName): Attempt {
  const { code } = project;
  const obstacle = obstacleInProject(project, name);
  if (obstacle) return obstacle;
  const all = roomsOf(code, (named) => named.name.family === name.family && (named.name.isShared === true || isReported({ code }, named)));
  return firstFound(all, (rooms) => obstacleInRooms(project, rooms)) ?? suggestionFor(project, path, all);
}

function suggestionFor(project: ProjectFacts, path: string, all: readonly Rooms[]): readonly Suggestion[] {
  const ties = tiesOf(all);
  const module = clusterRegistryFor(project, [path, ...ties.filter(isCuredByEdit).map((tie) => tie.path)]);
  const cures: Rewrite[] = [];
  const conflicts: Conflict[] = [...all.flatMap((rooms) => unreadCodeConflicts(project, rooms))];
  for (const tie of ties) {
    const isVisible = tie.cure === 'accept' || module.isVisibleIn(tie.path);
    const cure = isCuredByEdit(tie) && isVisible ? cureOf(project.code, tie, module.name) : undefined;
    if (cure) cures.push(cure);
    else if (isVisible || !tie.cure) conflicts.push(conflictOf(tie));
    else
      conflicts.push({
        ...conflictOf(tie),
        message: `Make this application depend on that of \`${module.name}\`, and call that module here.`,
      });
  }
  for (const { server } of all.flatMap(({ members }) => members))
    if (isLocalOnPurpose(project.code, server, 'state-on-one-node', `process ${server.module}`))
      conflicts.push({
        ...placeAt(server),
        message: 'If this process may be shared, remove the comment that says it is local.',
        remainsAs: 'unused-suppression',
      });
  // `mix.exs` shows only the oldest version that would do, not the one in use.
  if (project.otp && project.otp.major < oldestOtp && !project.otp.path.endsWith('mix.exs'))
    conflicts.push({
      path: project.otp.path,
      range: project.otp.range,
      message: `Move to OTP ${oldestOtp} or later, which the new module needs.`,
    });
  const described = all
    .flatMap((rooms) => otherNameRewrites(project, rooms, cures, module.name))
    .filter(({ file }) => module.isVisibleIn(file.path));
  const edits = withoutOwnPath(path, editsOf([...cures, ...unusedImportRewrites(cures), ...described]));
  return withConflicts(conflicts, suggestFix(labelFor(project), ...edits, ...module.added));
}

const conflictOf = ({ path, range, message, alike = [] }: Tie): Conflict => ({
  path,
  range,
  message: alike.length > 0 ? `${message.slice(0, -1)} (and at ${alike.length} more ${alike.length > 1 ? 'places' : 'place'}).` : message,
  remainsAs,
});

function labelFor(project: ProjectFacts): Label {
  const isConnected = projectDiscoverySites(project).length > 0 || mayConnectWithoutDiscovery(project);
  const caveat = [
    'Each key runs once among connected nodes, and a node that stops takes its processes with it.',
    'While a node is silent, starts, restarts and calls to its processes wait, for over a minute.',
    'In a partition, or before a new node connects, a key can run twice: the younger copy is then stopped, and its state lost.',
    'For state that must survive: `netsplit decide --kind entity`.',
    ...(isConnected ? [] : ['Nothing connects the nodes yet: `netsplit decide --kind cluster`.']),
  ].join(' ');
  return { title: 'Register it once in the cluster', caveat, needsDiscovery: !isConnected };
}
