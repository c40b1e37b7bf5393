/** Copies plain data with `hide` applied to each string, except under the keys in `unmaskedFields`. */
export function maskData<Data>(data: Data, hide: (text: string) => string, unmaskedFields: ReadonlySet<string>): Data {
  // Memoized, because the looks of a drill share unchanged objects and repeat many strings.
  const copies = new Map<unknown, unknown>();
  const copyOf = (value: unknown): unknown => {
    if (typeof value !== 'string' && (typeof value !== 'object' || value === null)) return value;
    if (!copies.has(value)) copies.set(value, typeof value === 'string' ? hide(value) : copyOfParts(value));
    return copies.get(value);
  };
  const copyOfParts = (value: object) =>
    Array.isArray(value)
      ? value.map(copyOf)
      : Object.fromEntries(Object.entries(value).map(([key, part]) => [key, unmaskedFields.has(key) ? part : copyOf(part)]));
  return copyOf(data) as Data;
}
