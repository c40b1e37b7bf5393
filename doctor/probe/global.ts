/** `:global` names that more than one node holds. */

import { certain, groupBy, namesOf, type ProbeClue } from './clue';
import type { Cluster } from './cluster';

/** Trusts each node only about its own processes, because a name can move between two reads. */
export function globalNameClues({ members }: Cluster): readonly ProbeClue[] {
  const held = members.flatMap(({ node, global }) =>
    (global?.names ?? []).filter(({ holder }) => holder === node).map((name) => ({ ...name, node })),
  );
  return [...groupBy(held, ({ hash, name }) => `${hash} ${name}`).values()]
    .filter((holders) => holders.length > 1)
    .map((holders) => certain('global-name-held-twice', `${holders[0]?.name} is registered on each of ${namesOf(holders)}.`));
}
