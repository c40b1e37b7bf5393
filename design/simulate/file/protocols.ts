/** The protocols that a scenario file can name, each wrapped for the engine. */

import { defineModel, type SimulationModel } from '../models';
import type { Options, Protocol } from '../protocol';
import { deltaCrdt } from '../protocols/delta-crdt';
import { election } from '../protocols/election';
import { mnesia } from '../protocols/mnesia';
import { raft } from '../protocols/raft';
import { register } from '../protocols/register';
import { singleton } from '../protocols/singleton';
import { nodeNames, type Step } from '../types';

/** The `kind` of scenarios loaded from a file, whose clients use plain keys and values. */
export const fileKind = 'keys';

export interface FileProtocol {
  readonly way: SimulationModel;
  readonly requests: readonly string[];
  /** The values of each option, the default first. */
  readonly options: Readonly<Record<string, readonly string[]>>;
}

interface FileProtocolDefinition extends Omit<FileProtocol, 'way'> {
  readonly title: string;
  readonly about: string;
  /** Options of the engine's protocol that a file cannot change. */
  readonly fixed?: Options;
  /** Set if the protocol tolerates lost and duplicated messages. Only then do `network.loss` and `network.duplicate` apply. */
  readonly lossy?: true;
}

function defineFileProtocol<Message, Disk>(
  protocol: Protocol<Message, Disk>,
  { title, about, requests, options, fixed, lossy }: FileProtocolDefinition,
): FileProtocol {
  const defaults = Object.fromEntries(Object.entries(options).map(([name, [first = '']]) => [name, first]));
  const { run, ...rest } = defineModel(protocol, { title, about, kinds: [fileKind], options: { ...defaults, ...fixed } });
  const runFile: SimulationModel['run'] = (plan) =>
    run({
      ...plan,
      detailed: true,
      network: { latency: [1, 10], ...plan.network, ...(!lossy && { loss: 0, duplicate: 0 }) },
      steps: plan.steps.map((step) => isolateUnlisted(step, plan.nodes)),
    });
  return { way: { ...rest, run: runFile }, requests, options };
}

/** Puts each node that a split step does not list into a group of its own. */
function isolateUnlisted(step: Step, nodes: number): Step {
  if (step.do !== 'split') return step;
  const alone = nodeNames(nodes).filter((name) => !step.groups.flat().includes(name));
  return { ...step, groups: [...step.groups, ...alone.map((name) => [name])] };
}

const commonRequestTypes = ['write', 'add', 'read'];

export const protocols: Readonly<Record<string, FileProtocol>> = {
  raft: defineFileProtocol(raft, {
    title: 'Raft',
    about: 'A write is confirmed once a majority of the nodes has it.',
    requests: commonRequestTypes,
    options: { reads: ['quorum', 'lease', 'wall-clock-lease', 'local'], batch: ['128', '1'] },
    lossy: true,
  }),
  'naive-election': defineFileProtocol(election, {
    title: 'Leader election without a quorum',
    about: 'The first of the visible nodes leads, and confirms writes before it copies them.',
    requests: commonRequestTypes,
    options: {},
  }),
  'quorum-election': defineFileProtocol(election, {
    title: 'Leader election with a quorum check',
    about: 'The first of the visible nodes leads while it sees a quorum, and confirms writes before it copies them.',
    requests: commonRequestTypes,
    options: { quorum: ['configured', 'half', 'visible'] },
  }),
  'crdt-map': defineFileProtocol(deltaCrdt, {
    title: 'AWLWW map (delta_crdt)',
    about: 'Every node takes writes, and the copies are merged. Of concurrent writes to one key, one is kept.',
    requests: ['write', 'remove', 'read'],
    options: { clock: ['monotonic', 'wall'], neighbours: ['mutual', 'one-way'] },
    fixed: { keys: 'one' },
    lossy: true,
  }),
  counter: defineFileProtocol(deltaCrdt, {
    title: 'Counter on an AWLWW map',
    about: 'Every node counts, and the copies are merged.',
    requests: ['add', 'read'],
    options: { keys: ['per-boot', 'per-node', 'one'] },
    lossy: true,
  }),
  'lww-register': defineFileProtocol(register, {
    title: 'Last-write-wins register',
    about: 'Every node takes writes, and the value with the highest timestamp is kept.',
    requests: ['write', 'read'],
    options: { clock: ['wall', 'hybrid'] },
    lossy: true,
  }),
  'global-name': defineFileProtocol(singleton('global'), {
    title: 'A singleton registered with :global',
    about: 'One process holds the state. A side that cannot see it starts another one.',
    requests: commonRequestTypes,
    options: { resolver: ['kill', 'notify'] },
  }),
  horde: defineFileProtocol(singleton('horde'), {
    title: 'A singleton in Horde',
    about: 'One process holds the state. A side that cannot see it starts another one, if the distribution strategy allows.',
    requests: commonRequestTypes,
    options: { distribution: ['uniform', 'quorum'], members: ['static', 'auto'], conflict: ['exits', 'swallowed'] },
  }),
  mnesia: defineFileProtocol(mnesia, {
    title: 'Mnesia table',
    about: 'A transaction commits on all copies that are reachable. Copies that have diverged are never merged.',
    requests: commonRequestTypes,
    options: { majority: ['false', 'true'] },
  }),
};
