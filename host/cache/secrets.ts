/**
 * Keeps the secrets that are written in a project's files out of its cache. A result that holds one is not stored, and is computed again.
 * A recorded query that holds one is stored with a reference to the secret's file.
 */
import { roleOf } from '../../core/analysis/sources/file-role';
import { getOrCreate } from '../../core/text/collections';
import { secretsWrittenIn } from '../../core/text/source-secrets';
import { type Graph, lostString } from './graph';

/** What a test makes up is no secret. */
export const secretsOf = (path: string, text: string): readonly string[] =>
  roleOf(path) === 'test' ? [] : secretsWrittenIn(text, path).filter(({ length }) => length >= 4);

/** Whether serialised data holds one of the secrets of the file that it was derived from. */
export function bytesHold(secrets: readonly string[], { buffer, byteOffset, length }: Uint8Array): boolean {
  const bytes = Buffer.from(buffer, byteOffset, length);
  return secrets.map(stemOf).some((secret) => bytes.includes(secret, 0, 'latin1') || bytes.includes(Buffer.from(secret, 'utf16le')));
}

/** The source may have escapes where the data has characters, so only the text before the first one is searched for. */
const stemOf = (secret: string): string => /^[^\\]{4,}/.exec(secret)?.[0] ?? secret;

/** A password such as `postgres` also occurs as a word in results that have nothing to do with it. */
const isCommonWord = (secret: string): boolean => /^[A-Za-z][a-z_ -]{0,10}$/.test(secret);

/** Matches the longest secret first, and a common word only as a whole. */
function patternOf(secrets: readonly string[], flags = ''): RegExp | undefined {
  const sources = secrets
    .toSorted((x, y) => y.length - x.length)
    .map((secret) => (isCommonWord(secret) ? `(?<![a-z])${secret}(?![a-z])` : stemOf(secret).replace(/[^\w ]/g, '\\$&')));
  return sources.length > 0 ? new RegExp(sources.join('|'), flags) : undefined;
}

/** Replaces a secret in the graph's strings by the digest of its file and its index there. `isPath` exempts what is stored anyway. */
export function withSecretReferences(
  graph: Graph,
  byDigest: ReadonlyMap<string, readonly string[]>,
  isPath: (text: string) => boolean,
): Graph {
  const references = new Map([...byDigest].flatMap(([digest, secrets]) => secrets.map((secret, at) => [secret, `\0${digest} ${at}\0`])));
  const pattern = patternOf([...references.keys()], 'g');
  if (!pattern) return graph;
  const hide = (text: string): string => {
    const found = isPath(text) ? null : text.match(pattern);
    if (!found) return text;
    // Only the stem of a secret with escapes is found, and the rest cannot be replaced.
    return found.every((secret) => references.has(secret)) ? text.replace(pattern, (secret) => references.get(secret) ?? '') : lostString;
  };
  return { ...graph, strings: graph.strings.map(hide) };
}

/** Undoes `withSecretReferences`. A string is lost if a file that had one of its secrets has changed. */
export function withSecretsRestored(graph: Graph, secretsIn: (digest: string) => readonly string[]): Graph {
  const known = new Map<string, readonly string[]>();
  function restore(text: string): string {
    let isLost = false;
    const restored = text.replace(/\0(\w+) (\d+)\0/g, (_, digest: string, at: string) => {
      const secret = getOrCreate(known, digest, () => secretsIn(digest))[Number(at)];
      isLost ||= secret === undefined;
      return secret ?? '';
    });
    return isLost ? lostString : restored;
  }
  return { ...graph, strings: graph.strings.map(restore) };
}

/** Returns a test for plain data that was computed from the files that have these secrets. A common word counts only beside its name. */
export function createDataTest(all: readonly string[]): (data: unknown) => boolean {
  if (all.length === 0) return () => false;
  const words = all.filter(isCommonWord);
  const [pattern, wordPattern] = [patternOf(all.filter((secret) => !isCommonWord(secret))), patternOf(words)];
  // A result may quote any file, and YAML has the most ways to write a secret.
  const quotesSecret = (text: string): boolean =>
    pattern?.test(text) ||
    (wordPattern?.test(text) === true && secretsWrittenIn(text, 'result.yaml').some((secret) => words.includes(secret)));
  const verdicts = new Map<object, boolean>();
  return function holdsSecret(data: unknown): boolean {
    if (typeof data === 'string') return quotesSecret(data);
    if (typeof data !== 'object' || data === null) return false;
    if (!verdicts.has(data)) {
      verdicts.set(data, false);
      verdicts.set(data, (data instanceof Map || data instanceof Set ? [...data] : Object.values(data)).some(holdsSecret));
    }
    return verdicts.get(data) === true;
  };
}
