/** Indexes a list whose items have several keys, for searches in which the first match wins. */

import { addToGroup } from '../../elixir/facts';
import { countSteps } from '../../elixir/step-budget';

/** Returns the items that have one of the keys, in the order of the list. */
export type KeyedList<Item> = (keys: readonly (string | undefined)[]) => readonly Item[];

export function keyedList<Item>(items: readonly Item[], keysOf: (item: Item) => readonly (string | undefined)[]): KeyedList<Item> {
  const positions = new Map<string | undefined, number[]>();
  for (const [at, item] of items.entries()) for (const key of keysOf(item)) addToGroup(positions, key, at);
  return (keys) => {
    const found = [...new Set(keys.flatMap((key) => positions.get(key) ?? []))];
    countSteps(1 + found.length);
    return found.sort((a, b) => a - b).map((at) => items[at] as Item);
  };
}
