/** Helpers for lists and maps. */

/** `Map.groupBy`, with a type that says that no group is empty. */
export function groupBy<Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key): ReadonlyMap<Key, readonly [Item, ...Item[]]> {
  return Map.groupBy(items, (item) => keyOf(item)) as Map<Key, [Item, ...Item[]]>;
}

export function addToGroup<Key, Item>(groups: Map<Key, Item[]>, key: Key, item: Item): void {
  const group = groups.get(key);
  if (group) group.push(item);
  else groups.set(key, [item]);
}

/** Removes duplicates by key. Keeps the last item of each key, at the position of the first. */
export function distinctBy<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): readonly Item[] {
  return [...new Map(items.map((item) => [keyOf(item), item])).values()];
}

/** How often each item occurs, in the order of first occurrence. */
export function countsOf<Item>(items: readonly Item[]): Map<Item, number> {
  const counts = new Map<Item, number>();
  for (const item of items) counts.set(item, (counts.get(item) ?? 0) + 1);
  return counts;
}

/** The items of `mine` that `theirs` lacks, counting repeats. */
export function multisetDifference<Item>(
  mine: readonly Item[],
  theirs: readonly Item[],
  nameOf: (item: Item) => string = String,
): readonly Item[] {
  const left = countsOf(theirs.map(nameOf));
  return mine.filter((item) => {
    const name = nameOf(item);
    return (left.set(name, (left.get(name) ?? 0) - 1).get(name) ?? 0) < 0;
  });
}

/** Returns the value for `key`, and first stores the result of `create` if there is none. */
export function getOrCreate<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  create: () => NoInfer<Value>,
): Value {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}
