/** Collects the ties of a registry's rooms. The edit cures some and shows the rest as conflicts, and a rule reports those that remain. */

import { withSeparateBudget } from '../../../../elixir/step-budget';
import { groupBy } from '../../../../text/collections';
import { keyTies } from './keys';
import { localTies } from './local-ties';
import { messageTies } from './messages';
import { openRaceTies } from './open-race';
import { otherNodeTies } from './other-nodes';
import { pidTies } from './pids';
import { registryTies } from './registry-uses';
import type { Rooms } from './rooms';
import { terminationTies } from './stops';
import { takenKeyTies } from './taken-keys';
import { keyAt, type Tie } from './tie';
import { linkTies, watcherTies } from './watchers';

/** If several kinds find one place, the first that is certain explains it. */
const kinds = [
  registryTies,
  openRaceTies,
  takenKeyTies,
  pidTies,
  keyTies,
  messageTies,
  localTies,
  terminationTies,
  watcherTies,
  linkTies,
  otherNodeTies,
];

export const isCuredByEdit = ({ cure }: Tie): boolean => cure === 'rename' || cure === 'accept';

export function tiesOf(all: readonly Rooms[]): readonly Tie[] {
  const found = kinds.flatMap((tiesOfKind) => all.flatMap((rooms) => withSeparateBudget(() => [...tiesOfKind(rooms)])));
  const places = [...groupBy(found, (each) => `${keyAt(each)} ${isCuredByEdit(each) && each.cure}`).values()].map(
    (same) => same.find(({ isUncertain }) => !isUncertain) ?? same[0],
  );
  return [...Map.groupBy(places, (each) => each.cause ?? each).values()].map(([first, ...alike]) => ({ ...(first as Tie), alike }));
}
