import { isShortSecret, secretValues } from './mask-values';

/** The fields that hold Netsplit's own terms, such as `database-cut`. Oracles and scripts read them, and a secret may be a word of one. */
const termFields = new Set(
  'because fault format kind oracle reason rule scenario scenarios state status stopped type verdict why'.split(' '),
);

const holdsLongSecret = (text: string): boolean => secretValues().some((secret) => !isShortSecret(secret) && text.includes(secret));

const isTerm = (value: unknown): boolean =>
  Array.isArray(value) ? value.every(isTerm) : typeof value === 'string' && /^[a-z]+(?:-[a-z]+)*$/.test(value) && !holdsLongSecret(value);

/** Copies plain data with `hide` applied to each string, except to Netsplit's terms and under the keys in `unmaskedFields`. */
export function maskData<Data>(data: Data, hide: (text: string) => string, unmaskedFields: ReadonlySet<string>): Data {
  // Memoized, because the looks of a drill share unchanged objects and repeat many strings.
  const copies = new Map<unknown, unknown>();
  const copyOf = (value: unknown): unknown => {
    if (typeof value !== 'string' && (typeof value !== 'object' || value === null)) return value;
    if (!copies.has(value)) copies.set(value, typeof value === 'string' ? hide(value) : copyOfParts(value));
    return copies.get(value);
  };
  const isKept = (key: string, part: unknown) => unmaskedFields.has(key) || (termFields.has(key) && isTerm(part));
  const copyOfParts = (value: object) =>
    Array.isArray(value)
      ? value.map(copyOf)
      : Object.fromEntries(Object.entries(value).map(([key, part]) => [key, isKept(key, part) ? part : copyOf(part)]));
  return copyOf(data) as Data;
}
