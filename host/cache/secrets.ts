/** Keeps the secrets that are written in a project's files out of its cache. What holds one is not stored, and is computed again. */
import { roleOf } from '../../core/analysis/sources/file-role';
import { secretsWrittenIn } from '../../core/text/source-secrets';

/** What a test makes up is no secret. */
const secretsOf = (path: string, text: string): readonly string[] =>
  roleOf(path) === 'test' ? [] : secretsWrittenIn(text).filter(({ length }) => length >= 4);

/** Returns a test for serialised data that was derived from this one file. */
export function createBytesTest(path: string, text: string): (bytes: Uint8Array) => boolean {
  const spellings = [...new Set(secretsOf(path, text))].flatMap((secret) =>
    // The source may have escapes where the data has characters, so the text before the first one is searched for.
    (['latin1', 'utf16le'] as const).map((encoding) => Buffer.from(stemOf(secret), encoding)),
  );
  return ({ buffer, byteOffset, length }) => spellings.some((secret) => Buffer.from(buffer, byteOffset, length).includes(secret));
}

const stemOf = (secret: string): string => /^[^\\]{4,}/.exec(secret)?.[0] ?? secret;

/** A password such as `postgres` also occurs as a word in results that have nothing to do with it. */
const isCommonWord = (secret: string): boolean => /^[A-Za-z][a-z_ -]{0,10}$/.test(secret);

/** Returns a test for plain data that was computed from any of these files, by path. */
export function createDataTest(texts: Iterable<readonly [string, string]>): (data: unknown) => boolean {
  const secrets = new Set([...texts].flatMap(([path, text]) => secretsOf(path, text).filter((each) => !isCommonWord(each))));
  if (secrets.size === 0) return () => false;
  const pattern = new RegExp([...secrets].map((secret) => stemOf(secret).replace(/[^\w ]/g, '\\$&')).join('|'));
  const verdicts = new Map<object, boolean>();
  return function holdsSecret(data: unknown): boolean {
    if (typeof data === 'string') return pattern.test(data);
    if (typeof data !== 'object' || data === null) return false;
    if (!verdicts.has(data)) {
      verdicts.set(data, false);
      verdicts.set(data, (data instanceof Map || data instanceof Set ? [...data] : Object.values(data)).some(holdsSecret));
    }
    return verdicts.get(data) === true;
  };
}
