import { type FileFacts, groupBy, textOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { noEdit } from '../../lint/edits/attempt';
import type { Finding, Rule } from '../../lint/rule';
import { startsIn } from '../../project/sites';
import { localReplicaId, type SetNeighboursCall, setNeighboursCallsIn } from './analysis/neighbours';
import { mutualNeighbourEdits } from './edits/neighbours';

export default {
  id: 'crdt-one-way-neighbours',
  summary: 'A DeltaCrdt replica has no neighbours, or only one of two has the other as its neighbour.',
  category: 'consistency',
  severity: 'warning',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'This replica is not in scope where the neighbours of the other one are set.',
  triggers: { words: ['DeltaCrdt'] },

  *check(file, { project }) {
    // Early versions of DeltaCrdt have `add_neighbours/2`.
    if (project && !project.code.mentions('set_neighbours') && project.code.filesWith(['DeltaCrdt', 'add_neighbours']).length === 0)
      yield* replicasWithoutNeighbours(file);
    const all = setNeighboursCallsIn(file);
    const received = neighbourPairsIn(file, all);
    const byReplica = groupBy(all, (set) => localReplicaId(file, set.crdt));
    for (const set of all) {
      const missing = oneWayNeighbours(file, received, set);
      if (missing.length === 0) continue;
      const [from, to] = [textOf(file, set.crdt.range), missing.map((e) => `\`${textOf(file, e.range)}\``).join(' and ')];
      yield {
        range: set.call.callee,
        message: `One-way DeltaCrdt sync: \`${from}\` never receives writes made to ${to}. Set the neighbours of ${to} too.`,
        ...mutualNeighbourEdits(file, byReplica, set, missing),
      };
    }
  },
} satisfies Rule;

const replicasWithoutNeighbours = (file: FileFacts): readonly Finding[] =>
  startsIn(file)
    .filter(({ module }) => module === 'DeltaCrdt')
    .map(({ at }) => ({
      range: at,
      onlyInCluster: true,
      message:
        'DeltaCrdt without neighbours: this replica never syncs, so each node has its own data. Call `DeltaCrdt.set_neighbours/2` at start and on `:nodeup`.',
      whyNoEdit: () => noEdit('The cure is a matter of design: a process must find the other replicas, and follow the nodes that join.'),
    }));

/** Wildcard id for an unknown replica. */
const anyReplica = '?';

/** Returns a `"from to"` string for each replica `from` that has `to` as a neighbour. */
function neighbourPairsIn(file: FileFacts, all: readonly SetNeighboursCall[]): ReadonlySet<string> {
  const pairs = new Set<string>();
  for (const { crdt, neighbours } of all) {
    const from = localReplicaId(file, crdt) ?? anyReplica;
    if (!neighbours) pairs.add(`${from} ${anyReplica}`);
    for (const item of neighbours?.items ?? []) pairs.add(`${from} ${localReplicaId(file, item)}`);
  }
  return pairs;
}

/** Returns the local neighbours that do not list this replica as a neighbour in return. */
function oneWayNeighbours(file: FileFacts, pairs: ReadonlySet<string>, { crdt, neighbours }: SetNeighboursCall): readonly Expr[] {
  const self = localReplicaId(file, crdt);
  if (self === undefined || !neighbours) return [];
  return neighbours.items.filter((item) => {
    const other = localReplicaId(file, item);
    if (other === undefined || other === self) return false;
    return ![other, anyReplica].some((from) => pairs.has(`${from} ${self}`) || pairs.has(`${from} ${anyReplica}`));
  });
}
