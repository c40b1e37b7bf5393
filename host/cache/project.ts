/**
 * Caches the per-file results of one project between runs, with the reads they depend on. A result is valid only while all its reads give
 * the same answers.
 */

import { questionNamed, registeredDerives } from '../../core/analysis/sources/file-queries';
import type { CacheSlot, Derive, Recorder, SourceFile } from '../../core/analysis/sources/source-file';
import { onceFor } from '../../core/elixir/facts';
import { withBudget } from '../../core/elixir/step-budget';
import { type FileRead, memoOf, noteRead, type Read, type SearchRead, withoutRecording } from '../../core/incremental/reads';
import { ruleBudget } from '../../core/lint/linter';
import { tryOrUndefined } from '../../core/text/attempt';
import { getOrCreate } from '../../core/text/collections';
import { changesSince, definesMacro, type Snapshot, useExpansionDigest } from './changes';
import { digestOf, type Hash, hashOf } from './digest';
import { decode, encode } from './encoding';
import { createGraphWriter, emptyGraph, type ReadId, searchAt } from './graph';
import { bytesHold, createDataTest, secretsOf, withSecretReferences, withSecretsRestored } from './secrets';
import type { CachedResult, StoredCache, StoredFile } from './stored';
import { createReadValidator } from './validation';

export interface ProjectCache extends Recorder {
  /** Whether there are no results from earlier runs. */
  readonly isEmpty: boolean;
  /** Returns the cached value, or undefined if it is missing or stale. */
  find<Value>(slot: CacheSlot): Value | undefined;
  /**
   * Runs `work` and records its reads. `toKeep` converts the result to the plain data that `find` returns in later runs, or to undefined to
   * cache nothing.
   */
  compute<Answer>(slot: CacheSlot, work: () => Answer, toKeep: (answer: Answer) => unknown): Answer;
  /** Returns a digest of all the project's files, or undefined if the cache does not have their current state. */
  digest(): string | undefined;
  /** Like `remember`, for a result of the whole project. A change to any file or to `inputs`, which is plain data, invalidates it. */
  rememberWhole<Value>(kind: string, inputs: unknown, work: () => Value): Value;
  /** Returns the data to save for the next run, or undefined if the cache file should stay as it is. */
  toStore(): StoredCache | undefined;
}

const derivedDataQuestion = 'derived';

/** Sentinel hashes for a read of a missing file, and for a read that failed. No later answer equals the second. */
const [missingFileHash, failedReadHash]: readonly [Hash, Hash] = [
  [0, 0],
  [0, 1],
];

export function createProjectCache(before: StoredCache): ProjectCache {
  /**
   * The cache from the previous run, which `attach` reduces to its usable part. Until then files are linted in isolation, and their results
   * have no dependencies.
   */
  let stored = before;
  let snapshot: Snapshot | undefined;
  let changed: ReadonlySet<string> = new Set();
  let validation = createReadValidator(emptyGraph, changed, new Map(), () => undefined);
  let storedSearches = new Map<string, SearchRead>();
  /** Whether the project has changed during the run, which disables reading and writing the cache. */
  let isDisabled = false;

  const results = new Map<string, Map<string, CachedResult<Read>>>();
  /**
   * Interned file reads, by question, path and argument. Nested maps avoid building and hashing a joined key for each of the many reads.
   */
  const reads = new Map<string, Map<string, Map<string, FileRead>>>();
  const searches = new Map<string, { readonly read: SearchRead; readonly found: readonly SourceFile[] }>();
  /** The serialised data that this run has derived, by path and by digest of the derive function. */
  const derived = new Map<string, Map<string, Uint8Array>>();

  /** The derive functions seen in this run, by digest. A stored read of derived data can be validated only once its function is here. */
  const derives = new Map<string, Derive<unknown>>();
  const nameOf = onceFor((derive: Derive<unknown>): string => {
    const name = digestOf(String(derive));
    derives.set(name, derive);
    validation.reconsider();
    return name;
  });

  const encodedOf = (path: string, name: string): Uint8Array | undefined =>
    derived.get(path)?.get(name) ?? (changed.has(path) ? undefined : stored.files.get(path)?.derived.get(name));

  const isOwn = (source: SourceFile): boolean => !isDisabled && snapshot?.files.get(source.path) === source;

  function answerTo({ path, question, argument }: FileRead): Hash | undefined {
    const source = snapshot?.files.get(path);
    if (!source) return missingFileHash;
    if (question !== derivedDataQuestion) return hashOf(questionNamed(question)?.ask(source, argument));
    const derive = derives.get(argument);
    return derive && hashOf(source.derived(derive));
  }

  /** Like `answerTo`, but returns undefined if the query throws or exceeds its budget. */
  function safeAnswerTo(read: FileRead): Hash | undefined {
    let answer: Hash | undefined;
    try {
      withBudget(ruleBudget, () => void (answer = withoutRecording(() => answerTo(read))));
    } catch {
      return undefined;
    }
    return answer;
  }

  function note(path: string, question: string, argument: string): void {
    const ofFile = getOrCreateTable(getOrCreateTable(reads, question), path);
    noteRead(getOrCreate(ofFile, argument, () => ({ question, argument, path })));
  }

  /** The text and digest of every file seen in this run, by path. */
  const textDigests = new Map<string, readonly [text: string, digest: string]>();
  function digestOfText(path: string, text: string): string {
    if (textDigests.get(path)?.[0] !== text) textDigests.set(path, [text, digestOf(text)]);
    return textDigests.get(path)?.[1] as string;
  }
  /** In an editor, the earlier version answers for a file that does not parse. */
  const digestOfSource = ({ path, text, earlier }: SourceFile): string =>
    digestOfText(path, text) + (earlier ? digestOf(earlier.text) : '');
  const keyOf = ({ path, text, key }: CacheSlot): string => `${digestOfText(path, text)} ${hashOf(key)}`;

  const secretsInFileWith = (digest: string): readonly string[] =>
    [...textDigests].flatMap(([path, [text, own]]) => (own === digest ? secretsOf(path, text) : []));

  /** Returns the results of this run, plus the stored ones that are still valid. */
  function currentResults(): ReadonlyMap<string, ReadonlyMap<string, CachedResult<Read | ReadId>>> {
    const all = new Map<string, Map<string, CachedResult<Read | ReadId>>>(results);
    for (const [path, kinds] of stored.results) {
      if (changed.has(path) || !textDigests.has(path)) continue;
      const holding = [...kinds].filter(([kind, { read }]) => !results.get(path)?.has(kind) && validation.holds(read));
      all.set(path, new Map<string, CachedResult<Read | ReadId>>([...holding, ...(results.get(path) ?? [])]));
    }
    return all;
  }

  function currentFile(path: string, source: SourceFile, secrets: readonly string[]): StoredFile {
    const old = changed.has(path) ? undefined : stored.files.get(path);
    if (old && !derived.has(path)) return old;
    return {
      digest: digestOfSource(source),
      hasMacro: definesMacro(source),
      hasSecrets: secrets.length > 0,
      derived: new Map([...(old?.derived ?? []), ...[...(derived.get(path) ?? [])].filter(([, bytes]) => !bytesHold(secrets, bytes))]),
    };
  }

  const cache: ProjectCache = {
    isEmpty: before.results.size === 0,
    attach(sources, texts) {
      isDisabled = snapshot !== undefined;
      if (isDisabled) return;
      const files = new Map([...texts.keys()].flatMap((path) => sources.at(path) ?? []).map((source) => [source.path, source]));
      const manifests = [...texts].flatMap(([path, text]) => (files.has(path) ? [] : `${path} ${digestOfText(path, text)}`));
      snapshot = {
        sources,
        files,
        digests: new Map([...files].map(([path, source]) => [path, digestOfSource(source)])),
        manifests: digestOf(manifests.sort().join('\n')),
      };
      ({ stored, paths: changed } = changesSince(before, snapshot));
      stored = { ...stored, graph: withSecretsRestored(stored.graph, secretsInFileWith) };
      validation = createReadValidator(stored.graph, changed, files, safeAnswerTo);
      for (const derive of registeredDerives()) nameOf(derive);
      storedSearches = new Map(
        stored.graph.searches.map((id) => searchAt(stored.graph, id)).map((read) => [read.search + read.argument, read]),
      );
    },
    note: (path, { name }, argument) => note(path, name, argument),
    noteDerived: ({ path }, derive) => note(path, derivedDataQuestion, nameOf(derive)),
    search(search, argument, find) {
      if (isDisabled || !snapshot) return find();
      const { files } = snapshot;
      const key = search + argument;
      let known = searches.get(key);
      if (!known) {
        const old = storedSearches.get(key);
        const kept = old?.paths.flatMap((path) => (changed.has(path) ? [] : (files.get(path) ?? [])));
        const found = kept ? [...kept, ...find([...changed].flatMap((path) => files.get(path) ?? []))].sort(byPath) : find();
        searches.set(key, (known = { found, read: { search, argument, paths: found.map(({ path }) => path) } }));
      }
      noteRead(known.read);
      return known.found;
    },
    derived(source, derive, make) {
      if (!isOwn(source)) return make();
      const name = nameOf(derive);
      const encoded = encodedOf(source.path, name);
      if (encoded) return decode(encoded);
      const data = make();
      // If the data cannot be serialised, each run derives it again.
      tryOrUndefined(() => getOrCreateTable(derived, source.path).set(name, encode(data)));
      return data;
    },
    find<Value>(slot: CacheSlot) {
      const result = isDisabled ? undefined : stored.results.get(slot.path)?.get(slot.kind);
      return result && result.key === keyOf(slot) && validation.holds(result.read) ? (result.value as Value) : undefined;
    },
    compute(slot, work, toKeep) {
      const { answer, read } = memoOf(work);
      const value = toKeep(answer);
      if (value !== undefined) getOrCreateTable(results, slot.path).set(slot.kind, { key: keyOf(slot), value, read });
      return answer;
    },
    remember: (slot, work) => cache.find(slot) ?? cache.compute(slot, work, (value) => value),
    digest: () => (isDisabled ? undefined : snapshot && digestOf(snapshot.manifests, [...snapshot.digests].sort().join('\n'))),
    rememberWhole(kind, inputs, work) {
      const text = snapshot?.files.get('mix.exs')?.text;
      if (text === undefined) return work();
      return cache.remember({ path: 'mix.exs', text, kind, key: `${cache.digest()} ${hashOf(inputs)}` }, () => withoutRecording(work));
    },
    toStore() {
      if (isDisabled || (results.size === 0 && derived.size === 0 && changed.size === 0)) return undefined;
      const isClean = (path: string) => !changed.has(path) && stored.files.get(path)?.hasSecrets === false;
      const secrets = new Map([...textDigests].map(([path, [text]]) => [path, isClean(path) ? [] : secretsOf(path, text)]));
      const holdsSecret = createDataTest([...secrets.values()].flat());
      const graph = createGraphWriter(stored.graph, (read) => safeAnswerTo(read) ?? failedReadHash);
      const all = new Map<string, Map<string, CachedResult>>();
      for (const [path, kinds] of currentResults())
        for (const [kind, { key, value, read }] of kinds)
          if (!holdsSecret(value)) getOrCreateTable(all, path).set(kind, { key, value, read: read === undefined ? read : graph.add(read) });
      const byDigest = new Map([...secrets].flatMap(([path, own]) => (own.length > 0 ? [[textDigests.get(path)?.[1] ?? '', own]] : [])));
      const { sources, files = new Map<string, SourceFile>(), manifests = '' } = snapshot ?? {};
      const asked = sources?.macros.uses().map((use) => [use, useExpansionDigest(sources.macros, use)] as const) ?? [];
      return {
        files: new Map([...files].map(([path, source]) => [path, currentFile(path, source, secrets.get(path) ?? [])])),
        manifests,
        uses: [...new Map([...stored.uses, ...asked].map((each) => [each[0].join(' '), each])).values()],
        repos: sources?.macros.repos.key ?? '',
        results: all,
        graph: withSecretReferences(graph.finish(), byDigest, (text) => files.has(text)),
      };
    },
  };
  return cache;
}

function getOrCreateTable<Item>(tables: Map<string, Map<string, Item>>, path: string): Map<string, Item> {
  return getOrCreate(tables, path, () => new Map());
}

const byPath = (a: SourceFile, b: SourceFile): number => (a.path < b.path ? -1 : 1);
