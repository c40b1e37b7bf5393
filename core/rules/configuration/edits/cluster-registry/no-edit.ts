/** The cases in which a cluster registry cannot work, whatever the user accepts. */

import { type CallSite, stepAt } from '../../../../analysis/calls/call-graph';
import type { PlacedName } from '../../../../analysis/servers/process-names';
import { roleOf } from '../../../../analysis/sources/file-role';
import { definitionOf } from '../../../../analysis/values/data-flow';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { firstFound, moduleOf, parentOf } from '../../../../elixir/facts';
import { isAtom, keywordValue } from '../../../../elixir/ir';
import { packageOf } from '../../../../libraries/functions';
import type { NoEditReason } from '../../../../lint/rule';
import type { ProjectFacts } from '../../../../project/project';
import type { Rooms } from '../../analysis/rooms/rooms';
import { callsInFilesWith, productionFilesWith } from '../../analysis/rooms/server-code';
import { modulesListedAt } from '../../analysis/rooms/starts';
import { type Located, placeAt } from '../../analysis/rooms/tie';

const because = (where: Located, message: string): NoEditReason => ({ ...placeAt(where), message });

export function obstacleInProject(project: ProjectFacts, { kind, family, at }: PlacedName): NoEditReason | undefined {
  if (kind !== 'registry') return because(at, 'The edit needs a name in a unique `Registry`, and this one is an atom.');
  if (family === undefined) return because(at, 'The code does not show which `Registry` has this name.');
  if (project.package) return because(project.package, "A library's users decide how their nodes share its processes.");
  const transport = project.signs.find(({ what }) => packageOf(what)?.transport);
  if (transport) return because(transport, 'The edit needs `:global`, which does not run over this transport.');
  const partial =
    project.release.find(
      ({ name, value, path }) =>
        !path.includes('remote.vm.args') && (name === '-hidden' || (name.endsWith('connect_all') && value === 'false')),
    ) ?? project.config.find(({ app, keys, value }) => app === 'kernel' && keys[0] === 'connect_all' && isAtom(value, 'false'));
  return partial && because(partial, 'The edit needs `:global`, which does not span the nodes with this setting.');
}

export function obstacleInRooms({ children }: ProjectFacts, rooms: Rooms): NoEditReason | undefined {
  const listed = rooms.members.flatMap(({ server: { module } }) =>
    (children.get(module) ?? []).filter(({ path, supervisor }) => roleOf(path) === 'production' && supervisor !== module),
  );
  const listsRoom = (site: CallSite): boolean =>
    modulesListedAt(rooms.code, site).some((module) => rooms.servers.some(({ server }) => server.module === module));
  const plain =
    listed[0] ??
    rooms.starts.find((site) => stepAt(site).calls === 'Supervisor.start_child') ??
    callsInFilesWith(rooms.code, /\bSupervisor\.(?:start_link|init)\b/).find(listsRoom);
  if (plain)
    return because(
      plain,
      'A plain `Supervisor` starts the process here, and would exit if another node had its key. Start it with `DynamicSupervisor.start_child/2` to get the edit.',
    );
  const extra = severalExtraArgumentsOf(rooms);
  return extra && because(extra, 'The edit supports a supervisor with at most one of `extra_arguments`.');
}

const severalExtraArgumentsOf = ({ code, supervisors }: Rooms): Located | undefined =>
  firstFound(productionFilesWith(code, 'extra_arguments'), (file) =>
    firstFound(file.exprs, (e) => {
      if (e.kind !== 'pair' || !isAtom(e.key, 'extra_arguments')) return undefined;
      const [list, name] = [definitionOf(file, e.value), keywordValue(parentOf(file, e), 'name')];
      const owner = name ? constantOf(file, name) : moduleOf(file, e)?.name;
      const isOfOther =
        owner !== undefined &&
        supervisors.length > 0 &&
        !supervisors.includes(owner) &&
        (name !== undefined || file.text.includes('name: __MODULE__'));
      return isOfOther || (list.kind === 'list' && list.items.length < 2 && !list.tail) ? undefined : { file, e };
    }),
  );
