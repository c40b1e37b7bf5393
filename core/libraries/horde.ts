/** Horde: a distributed registry and supervisor. */
import { type Hover, hoverOf } from './hover';
import type { Behaviours, Library, LibraryFunctionTable, Packages, Replacements } from './library';
import { namePerSidePreset, type PartKind, processPerSidePreset } from './part';

const registryLoss = 'a race for a name or a `put_meta` key, or a registry restart, can unregister unrelated live processes';
const registryLossAdvice = `Work that is safe to run twice: ${registryLoss}.`;

export const horde: Library = {
  name: 'Horde, uniform distribution',
  partition: {
    majority: 'Starts the children of the unreachable members.',
    minority: 'The same, so every child runs on both sides.',
    heal: 'The registry keeps one process per name. The other one exits with `{:name_conflict, …}`.',
  },
  needs: [
    '`members: :auto` or a list. Otherwise, each node forms a cluster of its own.',
    'A clause for `{:EXIT, _, {:name_conflict, _, _, _}}` in children that trap exits.',
    '`:ignore` instead of `{:error, {:already_started, _}}`.',
    registryLossAdvice,
  ],
  references: ['https://hexdocs.pm/horde', 'https://github.com/elixir-horde/horde/issues/161'],
};

const hordeQuorum: Library = {
  name: 'Horde, quorum distribution',
  partition: {
    majority: 'Starts the children of the unreachable members.',
    minority: 'Refuses new children and keeps the existing ones running.',
    heal: 'The registry keeps one process per name.',
  },
  needs: ['A static list of members. With `members: :auto`, each side shrinks its membership and keeps its quorum.', registryLossAdvice],
  references: ['https://hexdocs.pm/horde', 'https://github.com/elixir-horde/horde/issues/45'],
};

export const quorumStrategy = 'Horde.UniformQuorumDistribution';

/** The first and the last version in which a node without a quorum keeps its children. */
export const quorumDefect = { since: '0.8.4', until: '0.10.0' };

export const replicatedToNodes = 'is replicated to other nodes';
const nameTakenResult = '{:error, {:already_registered, pid}}';

export const functions: LibraryFunctionTable = [
  ['Horde.Registry', 'finds processes', 'lookup whereis', { absent: 'empty' }],
  ['Horde.Registry', 'finds processes', 'whereis_name', { absent: 'undefined' }],
  ['Horde.Registry', 'finds processes', 'select'],
  ['Horde.DynamicSupervisor', 'finds processes', 'which_children'],
  [
    'Horde.Registry',
    'registers name',
    'register',
    { name: 1, value: 2, leaves: replicatedToNodes, taken: nameTakenResult, takesOver: true },
  ],
  ['Horde.Registry', 'reads store', 'meta', { store: 0, key: 1 }],
  [
    'Horde.Registry',
    'writes store',
    'put_meta',
    { store: 0, key: 1, value: 2, leaves: replicatedToNodes, atomic: 'one process that owns the value' },
  ],
  ['Horde.Registry', 'writes store', 'update_value', { value: 2, leaves: replicatedToNodes }],
  ['Horde.DynamicSupervisor', 'starts child', 'start_child', { takesOver: true, remotePids: true }],
  ['Horde.Supervisor', 'starts child', 'start_child', { takesOver: true }],
  ['Horde.Singleton', 'starts singleton', 'start_link'],
  ['Horde.Cluster', 'lists nodes', 'members', { visible: 'with this node' }],
];

export const packages: Packages = { horde: { cluster: true, version: '0.10.0', requirement: '~> 0.10', recoversInMs: 20_000 } };

/** Identifiers whose presence in the source suggests that Horde's members are set after startup. */
export const joining = ['set_members', 'join_hordes', 'NodeListener'];

export const setMembers = 'Horde.Cluster.set_members';
export const nodeListener = 'Horde.NodeListener';

/** The review's action for members that are set only at boot. */
export const membersSetOnceAdvice = {
  title: 'Keep the members of Horde up to date',
  fix: `Pass \`members: :auto\`, or call \`${setMembers}/2\` on every \`:nodeup\` and \`:nodedown\`.`,
};

const missingMembersCases: PartKind['cases'] = [
  {
    when: { omits: 'members', orSetBy: joining },
    isPerNode: true,
    note: 'It has no `members`, so each node has its own, also without a partition.',
    heal: ['Without `members`, nothing is merged and duplicates keep running.', 'Duplicates remain without `members`'],
  },
];

const quorumSupervisorKind: PartKind = {
  ...hordeQuorum,
  ...processPerSidePreset,
  id: 'horde-quorum',
  heading: 'Horde supervisors with a quorum',
  glance: ['Starts the missing children', 'Keeps its children, starts none', 'One copy is stopped'],
  rules: /^horde-quorum/,
  cases: missingMembersCases,
};

const takeoverText = 'Restarts the other side’s children';

const supervisorKind: PartKind = {
  ...horde,
  ...processPerSidePreset,
  id: 'horde-supervisor',
  heading: 'Horde supervisors',
  glance: [takeoverText, takeoverText, 'Duplicates stop if they share a registered name'],
  rules: /^horde-(?!name|quorum)/,
  found: [{ child: 'Horde.DynamicSupervisor', isSetup: true }],
  cases: missingMembersCases,
  variants: [{ ...quorumSupervisorKind, when: { given: 'distribution_strategy', is: quorumStrategy } }],
};

const supervisorFunctions = ['Horde.DynamicSupervisor', 'child_spec start_child terminate_child which_children count_children'] as const;
const registryFunctionNames = 'child_spec register unregister lookup whereis_name send select';

export const hovers: readonly Hover[] = [
  hoverOf(supervisorKind, ...supervisorFunctions, 'horde-name-conflict-swallowed', 'horde-members-missing'),
  hoverOf(quorumSupervisorKind, ...supervisorFunctions, 'horde-quorum-not-enforced', 'horde-quorum-with-auto-members'),
  {
    ...hoverOf(horde, 'Horde.Registry', registryFunctionNames, 'horde-name-conflict-swallowed', 'registry-check-then-act'),
    split: 'Each side registers and looks up names on its own, so one name may have a process on each side.',
    heal: `${horde.partition.heal} Even without a partition, ${registryLoss}.`,
  },
];

export const parts: readonly PartKind[] = [
  supervisorKind,
  {
    ...horde,
    ...namePerSidePreset,
    id: 'horde-registry',
    heading: 'Horde registries',
    partition: { ...horde.partition, majority: 'Registers names on its side.', minority: 'Registers the same names on its side.' },
    rules: /^horde-name/,
    cases: missingMembersCases,
    found: [{ child: 'Horde.Registry', isSetup: true }, { registry: 'Horde.Registry' }],
  },
];

export const behaviours: Behaviours = { 'Horde.DynamicSupervisor': { callbacks: 'init/1' }, 'Horde.Registry': { callbacks: 'init/1' } };

const commonOptions = ['name', 'members', 'delta_crdt_options', 'distribution_strategy'];
const supervisorOptions = ['max_restarts', 'max_seconds', 'max_children', 'extra_arguments'];

/** The options that each Horde module accepts. The first in each list is required. */
export const hordeOptions: ReadonlyMap<string, readonly string[]> = new Map([
  ['Horde.Registry', ['keys', ...commonOptions, 'listeners', 'meta']],
  ['Horde.DynamicSupervisor', ['strategy', ...commonOptions, 'process_redistribution', 'proxy_message_ttl', ...supervisorOptions]],
]);

/** Options of similar modules that Horde ignores, each with advice. */
export const ignoredOptions: Readonly<Record<string, string>> = {
  partitions: 'Horde has no partitions: remove it.',
  shutdown: 'Set it in the child specification of the Horde, or in `delta_crdt_options`.',
  restart: 'Set it in the child specification of the Horde.',
};

export const instead = { 'Horde.Cluster.join_hordes': 'Call `Horde.Cluster.set_members/2`' };

export const replacements: Replacements = [['Horde.Cluster.join_hordes/2', 'Horde.Cluster.set_members($1, [$1, $2])', 'List all members.']];

export const hordeRegistry = 'Horde.Registry';
export const hordeSupervisors: readonly string[] = ['Horde.DynamicSupervisor', 'Horde.Supervisor'];
