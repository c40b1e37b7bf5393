import { roleOf } from '../../analysis/sources/file-role';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { RelatedPlace, Rule } from '../../lint/rule';
import { gatherInScope, type SearchScope, type StartSite, siteOf, startSitesOfModule } from '../../project/sites';
import { childrenUseRegistry } from './analysis/horde-pairs';

export default {
  id: 'horde-members-missing',
  summary: 'A Horde registry or supervisor has no `members`, so it is local to its node.',
  category: 'consistency',
  severity: 'info',
  whyNoEdit: 'With members, a node that starts second finds its names taken, so you must decide how those processes start.',
  triggers: { calls: ['Horde.Registry.*', 'Horde.DynamicSupervisor.*'] },

  *check(file, context) {
    const { project } = context;
    if (!project) return;
    const around = { file, project };
    const setters = [
      ...gatherInScope(around, ['Horde', /set_members|join_hordes/], setMembersCallsIn),
      ...startSitesOfModule('Horde.NodeListener', around),
    ];
    const partners = new Map<string, RelatedPlace | undefined>();
    for (const start of [...startSitesOfModule('Horde.Registry', around), ...startSitesOfModule('Horde.DynamicSupervisor', around)]) {
      if (start.path !== file.path || !start.hasAllOptions || hasOptionsElsewhere(start) || start.given.members) continue;
      const name = start.given.name?.constants[0];
      // Look for code that sets the members of this name, or of an unknown name.
      const setter = setters.find(({ given }) => !name || (given[0]?.constants[0] ?? name) === name);
      const isRegistry = start.what === 'Horde.Registry';
      const isPartner = (partner: StartSite): boolean => {
        const [registry, supervisor] = isRegistry ? [start, partner] : [partner, start];
        return childrenUseRegistry(project.code, nameOf(supervisor), nameOf(registry));
      };
      const key = `${start.what} ${nameOf(start)}`;
      if (!partners.has(key))
        partners.set(key, findAutoMembers(isRegistry ? 'Horde.DynamicSupervisor' : 'Horde.Registry', around, isPartner));
      const other = partners.get(key);
      yield {
        range: start.range,
        silencedBy: setter && { message: 'The members are set here.', path: setter.path, range: setter.range },
        message: (other ? partlyClusteredMessages : noMembersMessages)[isRegistry ? 'registry' : 'supervisor'],
        ...(other && { severity: 'warning', related: [other] }),
      };
    }
  },
} satisfies Rule;

/** Whether this is an `init` call in a module without `use`, for which the other options were not collected. */
const hasOptionsElsewhere = ({ callback, isComplete }: StartSite): boolean => callback !== undefined && isComplete;

const noMembersMessages = {
  registry:
    'Horde registry without `members`: names are unique per node, not per cluster. Pass `members:`, and return `:ignore` from `start_link` if a name is taken.',
  supervisor:
    "Horde supervisor without `members`: each node's supervisor is separate, so children do not fail over. Pass `members:` if they need to.",
};
const partlyClusteredMessages = {
  registry:
    'Horde registry without `members`: the supervisor starts processes on all nodes, but lookups find only local ones. Pass `members: :auto` here too.',
  supervisor:
    'Horde supervisor without `members`: the registry spans the cluster, but no node takes over the children of a node that goes down. Pass `members: :auto`.',
};

const nameOf = ({ given, callback }: StartSite): string | undefined => given.name?.constants[0] ?? callback;

/** Finds a start of the Horde module that has `members: :auto` and serves the same processes. */
function findAutoMembers(module: string, around: SearchScope, isPartner: (start: StartSite) => boolean): RelatedPlace | undefined {
  const hasAutoMembers = ({ given: { members } }: StartSite) =>
    members?.constants.includes(':auto') && (members.path === around.file?.path || roleOf(members.path) === 'production');
  const members = startSitesOfModule(module, around).filter(hasAutoMembers).find(isPartner)?.given.members;
  return members && { message: 'This Horde process has the other nodes as members.', path: members.path, range: members.range };
}

const setMembersCallsIn = (file: FileFacts) =>
  callsTo(file, ['Horde.Cluster.set_members', 'Horde.Cluster.join_hordes']).map(({ name, callee, args }) =>
    siteOf(file, name, callee, args),
  );
