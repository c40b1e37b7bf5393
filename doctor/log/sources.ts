/** Infers which node wrote each part of the input. Few lines name their writer, but no node logs itself as a peer. */

import { getOrCreate } from '../../core/text/collections';
import { peerOf } from './context';
import type { Log, LogMatch } from './log-line';
import { hostOf, isShell } from './node-names';

interface NodeNamesInSource {
  readonly own: ReadonlySet<string>;
  readonly peers: ReadonlySet<string>;
}

const cache = new WeakMap<Log['bySource'], ReadonlyMap<string, NodeNamesInSource>>();

function namesBySource({ bySource }: Log): ReadonlyMap<string, NodeNamesInSource> {
  const nodes = (names: readonly (string | undefined)[]) =>
    new Set(names.flatMap((name) => (name && hostOf(name) && !isShell(name) ? name : [])));
  const namesIn = (all: readonly LogMatch[]) => ({ own: nodes(all.map(({ values }) => values.self)), peers: nodes(all.map(peerOf)) });
  return getOrCreate(cache, bySource, () => new Map([...bySource].map(([source, all]) => [source, namesIn(all)])));
}

/** Whether `source` can be the log of `node`. */
export function mayBeLogOf(source: string, node: string | undefined, log: Log): boolean {
  const names = namesBySource(log).get(source);
  if (!names || node === undefined) return false;
  return names.own.size > 0 ? names.own.has(node) : names.peers.size > 0 && !names.peers.has(node);
}

/** The other sources that can be the log of `peer`. */
export const sourcesOf = (peer: string | undefined, except: string, log: Log): readonly string[] =>
  [...log.bySource.keys()].filter((source) => source !== except && mayBeLogOf(source, peer, log));
