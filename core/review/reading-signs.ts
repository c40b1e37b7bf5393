/** Finds what makes one file worth reading for bugs of distribution: its calls, by the library tables, and its behaviours. */

import type { FileFacts } from '../elixir/facts';
import { functionsWhere, knownBehaviours, libraryFunctionOf, splitName } from '../libraries/functions';
import { libraries } from '../libraries/index';
import { strategyBehaviour } from '../libraries/libcluster';
import type { LibraryEffect, LibraryFunction } from '../libraries/library';
import { trackers } from '../libraries/web-servers';

/** The kinds of code that put a file on the reading list. `weight` is the score of a single occurrence. */
export const readingSigns = {
  callback: { weight: 12, text: 'callbacks of a cluster library' },
  coordination: { weight: 6, text: 'coordination between nodes' },
  remote: { weight: 4, text: 'calls to other nodes' },
  names: { weight: 4, text: 'cluster-wide names' },
  copy: { weight: 4, text: 'data copied between nodes' },
  discovery: { weight: 4, text: 'cluster settings' },
  nodes: { weight: 3, text: 'cluster membership' },
  store: { weight: 3, text: 'writes to a cache or table' },
  table: { weight: 3, text: 'a table on each node' },
  process: { weight: 2, text: 'a process with state' },
  job: { weight: 2, text: 'jobs or timers' },
  rows: { weight: 2, text: 'rows read and written' },
  broadcast: { weight: 1, text: 'broadcasts' },
  server: { weight: 1, text: 'calls to processes' },
} as const;

export type ReadingSign = keyof typeof readingSigns;

const signByEffect: Partial<Readonly<Record<LibraryEffect, ReadingSign>>> = {
  'runs on other nodes': 'remote',
  'registers name': 'names',
  'starts singleton': 'names',
  'takes lock': 'coordination',
  'starts voters': 'coordination',
  'needs a cluster': 'nodes',
  'lists nodes': 'nodes',
  'monitors nodes': 'nodes',
  'spreads work over nodes': 'nodes',
  'writes store': 'store',
  'deletes from store': 'store',
  'fills cache': 'store',
  'clears cache': 'store',
  'inserts rows': 'rows',
  'changes rows': 'rows',
  repeats: 'job',
  'tells all nodes': 'broadcast',
  listens: 'broadcast',
  'calls a server': 'server',
};

/** The behaviours whose callbacks a library runs when nodes or their processes come, go or conflict. */
const clusterBehaviours: ReadonlySet<string> = new Set([
  strategyBehaviour,
  ...trackers,
  ...libraries
    .filter(({ packages = {} }) => Object.values(packages).some(({ cluster }) => cluster))
    .flatMap(({ behaviours = {} }) => Object.entries(behaviours).flatMap(([module, { per }]) => (per ? [] : module))),
]);

function signOfBehaviour(module: string): readonly ReadingSign[] {
  if (clusterBehaviours.has(module)) return ['callback'];
  const { isProcess, per } = knownBehaviours.get(module) ?? {};
  if (per === 'job' || per === 'pool') return ['job'];
  return isProcess ? ['process'] : [];
}

function signOfCall({ does, absent, visible }: LibraryFunction): ReadingSign | undefined {
  // Of the functions that may return pids, only the lookups of a name or a group count.
  if (does === 'finds processes') return absent || visible ? 'names' : undefined;
  return signByEffect[does];
}

/** A call is matched by its module's last segment, so that it also matches after an `alias`. */
const prefilterWords = [
  ...functionsWhere(signOfCall).map((full) => full.split('.').slice(-2).join('\\.').replace(/[:!?]/g, '')),
  ...[...knownBehaviours.keys(), ...clusterBehaviours].filter((module) => signOfBehaviour(module).length > 0),
];

/** Matches the text of a file that is worth parsing for `readingSignsIn`. */
export const readingSignPattern = new RegExp([...new Set(prefilterWords)].join('|'));

/** Returns one sign for each occurrence in the file. A write of rows counts only in a file that also reads rows. */
export function readingSignsIn({ path, calls, modules }: FileFacts): readonly { readonly path: string; readonly sign: ReadingSign }[] {
  const entries = [...calls].flatMap(([name, all]) => all.flatMap(({ args }) => libraryFunctionOf({ ...splitName(name), args }) ?? []));
  const readsRows = entries.some(({ does }) => does === 'reads rows');
  const adopted = modules.flatMap(({ uses, behaviours }) => [...new Set([...uses.map(({ module }) => module), ...behaviours])]);
  return [...entries.flatMap((entry) => signOfCall(entry) ?? []), ...adopted.flatMap(signOfBehaviour)]
    .filter((sign) => sign !== 'rows' || readsRows)
    .map((sign) => ({ path, sign }));
}
