/** The simulation models: one for each design option that can be simulated, and ones for the mistakes that rules report. */

import type { OptionId } from '../decide/ids';
import { kinds as decisionKinds } from '../decide/kinds/index';
import type { Kind } from '../decide/option';
import { options as designOptions } from '../decide/options/index';
import { type Plan, run } from './engine';
import { clockDrift, type FaultScript, lostAnswer, oneWayCut, slowLeader, splitAndHealScript, wrongClock } from './fault-scripts';
import { workloadsByKind } from './kinds';
import type { Options, Protocol } from './protocol';
import { database } from './protocols/database';
import { deltaCrdt } from './protocols/delta-crdt';
import { election } from './protocols/election';
import { horde } from './protocols/horde';
import { lease } from './protocols/lease';
import { mnesia } from './protocols/mnesia';
import { nameRegistryProtocol } from './protocols/names';
import { raft } from './protocols/raft';
import { register } from './protocols/register';
import { ring } from './protocols/ring';
import { tracker } from './protocols/tracker';
import type { ClientCommand, Trace } from './types';

interface ModelDefinition {
  readonly title: string;
  /** A sentence or two on how the model behaves under its fault. */
  readonly about: string;
  /** The supported kinds, starting with the one that demonstrates the model best. */
  readonly kinds: readonly string[];
  /** Options for the protocol. */
  readonly options?: Options;
  readonly nodes?: number;
  readonly story?: FaultScript;
  /** Whether one owner on each side of a partition is acceptable by design. */
  readonly eachSide?: boolean;
}

export interface SimulationModel extends Required<Omit<ModelDefinition, 'options'>> {
  /** Whether the model adds a database as an extra machine. */
  readonly database: boolean;
  readonly run: (plan: Plan) => Trace;
}

export function defineModel<Message, Disk>(
  protocol: Protocol<Message, Disk>,
  { options = {}, ...words }: ModelDefinition,
): SimulationModel {
  return {
    nodes: 5,
    story: splitAndHealScript(),
    eachSide: false,
    ...words,
    database: protocol.database ?? false,
    run: (plan) => run(protocol, { ...plan, options: { ...options, ...plan.options } }),
  };
}

const majorityDescription = 'The side with most of the nodes goes on. The other side can change nothing.';
const databaseDescription = 'Whoever reaches it goes on. The others get an error, and can try again later.';
const cachedReadsDescription = 'Every node reads its own copy, which is old while the node is cut off. Changes need the database.';
const mergeDescription = 'Both sides go on, and their copies are merged afterwards.';
const restartDescription = 'The side that cannot see the process starts another one.';

/** Settings for models that place processes and store no data. */
const processModelSettings = { asks: ['take'], eachSide: true } as const;

/** The models of design options, by option id. Each supports the simulated kinds that list the option, filtered by `asks` and `without`. */
const optionModels: readonly (readonly [OptionId, SimulationModel])[] = [
  modelForOption('ra', raft, { about: majorityDescription }),
  modelForOption('khepri', raft, { about: majorityDescription }),
  ...(
    [
      'postgres',
      'postgres-lock',
      'oban',
      'local-process',
      'session-rows',
      'stored-messages',
      'redis',
      'etcd',
      'log',
      'claim',
      'key-value',
    ] as const
  ).map((option) => modelForOption(option, database, { about: databaseDescription })),
  ...(['pubsub-cache', 'fun-with-flags', 'read-replicas'] as const).map((option) =>
    modelForOption(option, database, { about: cachedReadsDescription, options: { reads: 'copy' } }),
  ),
  modelForOption('raft-groups', raft, { about: `One of the groups is shown. ${majorityDescription}` }),
  modelForOption('shards', database, { about: `One of the databases is shown. ${databaseDescription}` }),
  // Exclude `entity`: a CRDT replicates the state of processes, but does not decide where they run.
  modelForOption('delta-crdt', deltaCrdt, { about: mergeDescription, without: 'entity', options: { clock: 'wall' } }),
  modelForOption('yjs', deltaCrdt, { about: mergeDescription }),
  modelForOption('counters-per-node', deltaCrdt, {
    about: 'Each node counts for itself, and the sum is right when all have met.',
    asks: ['add'],
  }),
  modelForOption('presence', tracker, {
    about: 'Each side shows those who are connected to it, until the nodes meet again.',
    asks: ['put'],
  }),
  modelForOption('hash-ring', ring, {
    about: 'Each side has an owner among the nodes that it sees. Afterwards, one of the two stops.',
    ...processModelSettings,
  }),
  modelForOption('global', nameRegistryProtocol, {
    about: `${restartDescription} Afterwards, :global kills one of the two, with its state.`,
    ...processModelSettings,
  }),
  modelForOption('syn', nameRegistryProtocol, {
    options: { keeps: 'newest' },
    about: `${restartDescription} Afterwards, :syn kills the older one, with its state, unless your conflict handler chooses.`,
    ...processModelSettings,
  }),
  modelForOption('horde', horde, {
    about: `${restartDescription} Afterwards, one of the two is stopped, with its state.`,
    ...processModelSettings,
  }),
  modelForOption('mnesia', mnesia, {
    options: { majority: 'true' },
    about: 'The side with most of the nodes goes on. The others keep their old tables until they are restarted.',
    story: splitAndHealScript({ restarts: true }),
  }),
];

function modelForOption<Message, Disk>(
  option: OptionId,
  protocol: Protocol<Message, Disk>,
  {
    asks,
    without,
    ...words
  }: Omit<ModelDefinition, 'title' | 'kinds'> & { readonly asks?: readonly ClientCommand['do'][]; readonly without?: string },
): readonly [OptionId, SimulationModel] {
  const considered = Object.entries(decisionKinds as Readonly<Record<string, Kind>>)
    .filter(
      ([id, { fits }]) =>
        fits[option] && workloadsByKind[id] && id !== without && (asks === undefined || asks.includes(workloadsByKind[id].ask(0, 'n1').do)),
    )
    .sort(([, a], [, b]) => (b.fits[option]?.[0] ?? 0) - (a.fits[option]?.[0] ?? 0));
  // Put the generic kind `state` last: any specific use case is a better demonstration.
  const ids = considered.map(([id]) => id).sort((a, b) => Number(a === 'state') - Number(b === 'state'));
  return [option, defineModel(protocol, { ...words, title: designOptions[option].name, kinds: ids })];
}

/** Models of the mistakes that lint rules report. */
const mistakeModels: Readonly<Record<string, SimulationModel>> = {
  'leader-by-visibility': defineModel(election, {
    title: 'The first visible node leads',
    about: 'A partition looks like a crashed leader: each side has a leader of its own. Afterwards, what one of them did is gone.',
    kinds: ['inventory'],
  }),
  'quorum-of-visible-nodes': defineModel(election, {
    title: 'A majority of the visible nodes',
    about: 'Each side has a majority of the nodes that it sees, so both have a leader.',
    kinds: ['inventory'],
    options: { quorum: 'visible' },
  }),
  'half-is-a-quorum': defineModel(election, {
    title: 'Half of the nodes as a quorum',
    about: 'The network splits in the middle: both sides have div(n, 2) nodes, and both have a leader.',
    kinds: ['inventory'],
    nodes: 4,
    story: splitAndHealScript({ inTheMiddle: true }),
    options: { quorum: 'half' },
  }),
  'even-split': defineModel(raft, {
    title: 'An even number of voters',
    about: 'The network splits in the middle: neither side has a majority, and nobody can change anything.',
    kinds: ['inventory'],
    nodes: 4,
    story: splitAndHealScript({ inTheMiddle: true }),
  }),
  'raft-local-reads': defineModel(raft, {
    title: 'Raft with local reads',
    about: 'A node that is cut off answers from its own copy.',
    kinds: ['reading'],
    options: { reads: 'local' },
  }),
  'retry-after-timeout': defineModel(raft, {
    title: 'Trying again after a timeout',
    about: 'The command was carried out, and only its answer got lost. Whoever takes the timeout for a failure does it twice.',
    kinds: ['payments'],
    story: lostAnswer,
  }),
  'lease-by-wall-clock': defineModel(lease, {
    title: 'A lease that ends by the wall clock',
    about: 'For a node whose clock is ahead the lease is over, while its holder still works.',
    kinds: ['leader'],
    story: wrongClock(60_000),
  }),
  'wall-clock-timestamps': defineModel(register, {
    title: 'The latest timestamp wins',
    about: 'A node whose clock is behind cannot change what others have written.',
    kinds: ['configuration'],
    story: wrongClock(-60_000),
  }),
  'lease-with-clock-drift': defineModel(lease, {
    title: 'A lease under clock drift',
    about: 'One clock runs 50% fast. To that node the 3 s lease has expired, while its holder is still working.',
    kinds: ['leader'],
    story: clockDrift(1.5),
  }),
  'timestamps-with-clock-drift': defineModel(register, {
    title: 'Last write wins under clock drift',
    about: 'One clock runs 50% slow. A write on that node gets an older timestamp than the write before it, and is dropped.',
    kinds: ['configuration'],
    story: clockDrift(0.5),
  }),
  'leader-lease-with-clock-drift': defineModel(raft, {
    title: 'Raft with a leader lease under clock drift',
    about: 'The leader answers reads alone while its lease runs. Its clock is so slow that the lease outlasts the next election.',
    kinds: ['reading'],
    options: { reads: 'lease' },
    story: slowLeader,
  }),
  'raft-one-way-cut': defineModel(raft, {
    title: 'A Raft leader that cannot receive',
    about:
      'Its entry reaches the followers, but their acknowledgements are dropped. The client times out; the next leader commits the entry.',
    kinds: ['inventory'],
    story: oneWayCut,
  }),
  'later-write-loses': defineModel(deltaCrdt, {
    title: 'One key of a delta CRDT, written on both sides',
    about: 'The write of the VM that has been up longer wins, even if it was made first.',
    kinds: ['configuration'],
  }),
  'one-way-neighbours': defineModel(deltaCrdt, {
    title: 'set_neighbours/2 on one side only',
    about: 'Changes go to the neighbour, and none come back.',
    kinds: ['cart'],
    options: { neighbours: 'one-way' },
  }),
  'get-and-put-counter': defineModel(deltaCrdt, {
    title: 'A counter under one key of a delta CRDT',
    about: 'Both sides read the same number and write the next one: one of the two is not counted.',
    kinds: ['counter'],
    options: { keys: 'one' },
  }),
  'global-default-resolver': defineModel(nameRegistryProtocol, {
    title: ':global with its default resolver',
    about: `${restartDescription} Afterwards, one of the two is killed without notice, and what it knew is gone.`,
    kinds: ['entity'],
  }),
  'horde-quorum-does-not-stop': defineModel(horde, {
    title: 'Horde with UniformQuorumDistribution',
    about: 'The side without a quorum starts nothing new, but what runs there goes on beside its replacement.',
    kinds: ['entity'],
    options: { distribution: 'quorum' },
  }),
  'horde-quorum-of-visible-members': defineModel(horde, {
    title: 'UniformQuorumDistribution with members: :auto',
    about: 'The list of members shrinks with the network, so the smaller side has a quorum of its own.',
    kinds: ['entity'],
    story: splitAndHealScript({ startsOnLarger: true }),
    options: { distribution: 'quorum', members: 'auto' },
  }),
  'horde-conflict-swallowed': defineModel(horde, {
    title: 'A process of Horde that traps exits',
    about: 'It ignores that it has lost its name, and both processes go on.',
    kinds: ['entity'],
    options: { conflict: 'swallowed' },
  }),
  'mnesia-without-majority': defineModel(mnesia, {
    title: 'Mnesia without majority',
    about: 'Both sides go on, and Mnesia never merges what they did.',
    kinds: ['inventory'],
  }),
};

export const simulationModels: Readonly<Record<string, SimulationModel>> = { ...Object.fromEntries(optionModels), ...mistakeModels };
