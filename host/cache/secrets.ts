/** Keeps the secrets that are written in a project's files out of its cache. What holds one is not stored, and is computed again. */
import { roleOf } from '../../core/analysis/sources/file-role';
import { secretsWrittenIn } from '../../core/text/source-secrets';

/** What a test makes up is no secret. */
export const secretsOf = (path: string, text: string): readonly string[] =>
  roleOf(path) === 'test' ? [] : secretsWrittenIn(text).filter(({ length }) => length >= 4);

/** Whether serialised data holds one of the secrets of the file that it was derived from. */
export function bytesHold(secrets: readonly string[], { buffer, byteOffset, length }: Uint8Array): boolean {
  const bytes = Buffer.from(buffer, byteOffset, length);
  return secrets.map(stemOf).some((secret) => bytes.includes(secret, 0, 'latin1') || bytes.includes(Buffer.from(secret, 'utf16le')));
}

/** The source may have escapes where the data has characters, so only the text before the first one is searched for. */
const stemOf = (secret: string): string => /^[^\\]{4,}/.exec(secret)?.[0] ?? secret;

/** A password such as `postgres` also occurs as a word in results that have nothing to do with it. */
const isCommonWord = (secret: string): boolean => /^[A-Za-z][a-z_ -]{0,10}$/.test(secret);

/** Returns a test for plain data that was computed from the files that have these secrets. */
export function createDataTest(all: readonly string[]): (data: unknown) => boolean {
  const secrets = new Set(all.filter((secret) => !isCommonWord(secret)));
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
