/** Runs the searches for coordination that the project implements itself, such as elections, locks and cache syncing. */

import { clusterRegistriesOf } from '../../analysis/nodes/cluster-registry';
import { roleOf } from '../../analysis/sources/file-role';
import type { Code } from '../../analysis/summaries/project-code';
import { OutOfSteps, withBudget } from '../../elixir/step-budget';
import type { PartKind } from '../../libraries/part';
import { unawaitedCommands } from '../../libraries/ra';
import type { Place } from '../../text/positions';
import { builtNamesOf } from './built-names';
import type { CustomComponent } from './component';
import { copyKinds, syncedCachesOf, syncedLimit } from './copies';
import { electionKinds, electionsOf } from './elections';
import { groupOwner, groupOwnersOf } from './group-owners';
import { type Guard, guardsOf } from './guards';
import { lockKinds, locksOf } from './locks';
import { protocolKinds, protocolsOf } from './protocols';
import { unawaitedCommandsOf } from './raft-commands';
import { raftKinds, raftMembersOf } from './raft-members';
import { remoteWritesOf } from './remote-writes';
import { sharedRoom, sharedRoomsOf } from './shared-rooms';
import { writingTimer, writingTimersOf } from './timers';

export const customKinds: readonly PartKind[] = [
  ...protocolKinds,
  ...electionKinds,
  groupOwner,
  sharedRoom,
  ...lockKinds,
  ...raftKinds,
  unawaitedCommands,
  writingTimer,
  ...copyKinds,
  syncedLimit,
];

const searches: readonly (readonly [what: string, find: (code: Code) => readonly CustomComponent[]])[] = [
  ['elections among the visible nodes', electionsOf],
  ['custom consensus and elections', protocolsOf],
  ['owners among the members of a group', groupOwnersOf],
  ['writes sent to other nodes', remoteWritesOf],
  ['locks outside the cluster', locksOf],
  ['names built by helpers', builtNamesOf],
  ['processes in a cluster registry', sharedRoomsOf],
  ['changes of Raft membership', raftMembersOf],
  ['Raft commands sent in the background', unawaitedCommandsOf],
  ['caches updated by messages', syncedCachesOf],
  ['timers that write rows', writingTimersOf],
];

/** The maximum number of analysis steps per search. */
const stepsPerSearch = 50_000_000;

/** Runs one search. If it exceeds its step budget, it finds nothing, and `what` is added to `stopped`. */
export function searchWithinBudget<Found>(what: string, stopped: string[], find: () => readonly Found[]): readonly Found[] {
  let found: readonly Found[] = [];
  try {
    withBudget(stepsPerSearch, () => {
      found = find();
    });
  } catch (error) {
    if (!(error instanceof OutOfSteps)) throw error;
    stopped.push(what);
  }
  return found;
}

/** Runs all searches. `stopped` lists those that exceeded their step budget. */
export function findCustomComponents(code: Code): {
  readonly sightings: readonly CustomComponent[];
  readonly guards: readonly Guard[];
  readonly stopped: readonly string[];
} {
  const stopped: string[] = [];
  const registries = clusterRegistriesOf(code).map(({ path }) => path);
  const search = <Found extends Place>(what: string, find: (code: Code) => readonly Found[]): readonly Found[] =>
    searchWithinBudget(what, stopped, () => find(code)).filter(({ path }) => roleOf(path) === 'production' && !registries.includes(path));
  return {
    sightings: searches.flatMap(([what, find]) => search(what, find)),
    guards: search('quorum and fencing checks', guardsOf),
    stopped,
  };
}
