/** Results about the files of one project, kept between runs with what they read. A result is returned only while all of that still holds. */

import { questionNamed } from '../../../core/analysis/sources/file-queries';
import { hasMacro } from '../../../core/analysis/sources/macros';
import type { Derive, Recorder, Slot, SourceFile } from '../../../core/analysis/sources/source-file';
import { onceFor } from '../../../core/elixir/facts';
import { withBudget } from '../../../core/elixir/step-budget';
import { type FileRead, memoOf, noteRead, type Read, type SearchRead, unrecorded } from '../../../core/incremental/reads';
import { ruleBudget } from '../../../core/lint/linter';
import { broughtBy, changesSince, type Snapshot } from './changes';
import { digestOf, type Hash, hashOf } from './digest';
import { decode, encode } from './encoding';
import { emptyGraph, type ReadId, searchAt, writeGraph } from './graph';
import type { Result, Stored, StoredFile } from './stored';
import { createValidation } from './validation';

export interface ProjectCache extends Recorder {
  /** No earlier run has left a result. */
  readonly isEmpty: boolean;
  /** Undefined unless a result still holds. */
  find<Value>(slot: Slot): Value | undefined;
  /** Does the work. What `toKeep` makes of its answer, plain data or undefined, is what `find` returns in later runs. */
  compute<Answer>(slot: Slot, work: () => Answer, toKeep: (answer: Answer) => unknown): Answer;
  /** What the next run should start with; undefined where that is what this one did. */
  toStore(): Stored | undefined;
}

const derivedData = 'derived';

/** Stored as the answer of a file that is missing, and of one that could not answer. No later answer equals the second. */
const [noFile, unknown]: readonly [Hash, Hash] = [
  [0, 0],
  [0, 1],
];

export function createProjectCache(before: Stored): ProjectCache {
  /** Until a project is attached the files stand alone, and their results read nothing. */
  let stored = before;
  let snapshot: Snapshot | undefined;
  let changed: ReadonlySet<string> = new Set();
  let validation = createValidation(emptyGraph, changed, new Map(), () => undefined);
  let storedSearches = new Map<string, SearchRead>();
  /** The project has changed during the run, so nothing is read or written any more. */
  let isEnded = false;

  const results = new Map<string, Map<string, Result<Read>>>();
  /** By question, path and argument. A joined key would be built and hashed anew for each of the many reads. */
  const reads = new Map<string, Map<string, Map<string, FileRead>>>();
  const searches = new Map<string, { readonly read: SearchRead; readonly found: readonly SourceFile[] }>();
  /** What this run has derived, by path and name. */
  const derived = new Map<string, Map<string, Uint8Array>>();

  /** A stored read of derived data can be checked only once this run has met the function that derives it. */
  const derives = new Map<string, Derive<unknown>>();
  const nameOf = onceFor((derive: Derive<unknown>): string => {
    const name = digestOf(String(derive));
    derives.set(name, derive);
    validation.reconsider();
    return name;
  });

  const encodedOf = (path: string, name: string): Uint8Array | undefined =>
    derived.get(path)?.get(name) ?? (changed.has(path) ? undefined : stored.files.get(path)?.derived.get(name));

  const isOwn = (source: SourceFile): boolean => !isEnded && snapshot?.files.get(source.path) === source;

  function answerTo({ path, question, argument }: FileRead): Hash | undefined {
    const source = snapshot?.files.get(path);
    if (!source) return noFile;
    if (question !== derivedData) return hashOf(questionNamed(question)?.ask(source, argument));
    const derive = derives.get(argument);
    return derive && hashOf(source.derived(derive));
  }

  /** A file that is too complex for a question, or makes it throw, has no answer. */
  function safeAnswerTo(read: FileRead): Hash | undefined {
    let answer: Hash | undefined;
    try {
      withBudget(ruleBudget, () => void (answer = unrecorded(() => answerTo(read))));
    } catch {
      return undefined;
    }
    return answer;
  }

  function note(path: string, question: string, argument: string): void {
    const ofFile = tableAt(tableAt(reads, question), path);
    let read = ofFile.get(argument);
    if (!read) ofFile.set(argument, (read = { question, argument, path }));
    noteRead(read);
  }

  /** Of every file that this run has met, by path. */
  const met = new Map<string, readonly [text: string, digest: string]>();
  function digestOfText(path: string, text: string): string {
    if (met.get(path)?.[0] !== text) met.set(path, [text, digestOf(text)]);
    return met.get(path)?.[1] as string;
  }
  const keyOf = ({ path, text, key }: Slot): string => `${digestOfText(path, text)} ${hashOf(key)}`;

  /** The results of this run, and the stored ones that still hold. */
  function currentResults(): ReadonlyMap<string, ReadonlyMap<string, Result<Read | ReadId>>> {
    const all = new Map<string, Map<string, Result<Read | ReadId>>>(results);
    for (const [path, kinds] of stored.results) {
      if (changed.has(path) || !met.has(path)) continue;
      const holding = [...kinds].filter(([kind, { read }]) => !results.get(path)?.has(kind) && validation.holds(read));
      all.set(path, new Map<string, Result<Read | ReadId>>([...holding, ...(results.get(path) ?? [])]));
    }
    return all;
  }

  function currentFile(path: string, { text }: SourceFile): StoredFile {
    const old = changed.has(path) ? undefined : stored.files.get(path);
    if (old && !derived.has(path)) return old;
    return {
      digest: digestOfText(path, text),
      hasMacro: hasMacro(text),
      derived: new Map([...(old?.derived ?? []), ...(derived.get(path) ?? [])]),
    };
  }

  const cache: ProjectCache = {
    isEmpty: before.results.size === 0,
    attach(sources, texts) {
      isEnded = snapshot !== undefined;
      if (isEnded) return;
      const files = new Map([...texts.keys()].flatMap((path) => sources.at(path) ?? []).map((source) => [source.path, source]));
      const manifests = [...texts].flatMap(([path, text]) => (files.has(path) ? [] : `${path} ${digestOfText(path, text)}`));
      snapshot = {
        sources,
        files,
        digests: new Map([...files].map(([path, { text }]) => [path, digestOfText(path, text)])),
        manifests: digestOf(manifests.sort().join('\n')),
      };
      ({ stored, paths: changed } = changesSince(before, snapshot));
      validation = createValidation(stored.graph, changed, files, safeAnswerTo);
      storedSearches = new Map(
        stored.graph.searches.map((id) => searchAt(stored.graph, id)).map((read) => [read.search + read.argument, read]),
      );
    },
    note: (path, { name }, argument) => note(path, name, argument),
    noteDerived: ({ path }, derive) => note(path, derivedData, nameOf(derive)),
    search(search, argument, find) {
      if (isEnded || !snapshot) return find();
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
      try {
        tableAt(derived, source.path).set(name, encode(data));
      } catch {
        // It is not plain data, so each run derives it.
      }
      return data;
    },
    find<Value>(slot: Slot) {
      const result = isEnded ? undefined : stored.results.get(slot.path)?.get(slot.kind);
      return result && result.key === keyOf(slot) && validation.holds(result.read) ? (result.value as Value) : undefined;
    },
    compute(slot, work, toKeep) {
      const { answer, read } = memoOf(work);
      const value = toKeep(answer);
      if (value !== undefined) tableAt(results, slot.path).set(slot.kind, { key: keyOf(slot), value, read });
      return answer;
    },
    remember: (slot, work) => cache.find(slot) ?? cache.compute(slot, work, (value) => value),
    toStore() {
      if (isEnded || (results.size === 0 && derived.size === 0 && changed.size === 0)) return undefined;
      const graph = writeGraph(stored.graph, (read) => safeAnswerTo(read) ?? unknown);
      const all = new Map<string, Map<string, Result>>();
      for (const [path, kinds] of currentResults())
        for (const [kind, { key, value, read }] of kinds)
          tableAt(all, path).set(kind, { key, value, read: read === undefined ? read : graph.add(read) });
      const { sources, files = new Map<string, SourceFile>(), manifests = '' } = snapshot ?? {};
      const asked = sources?.macros.uses().map((use) => [use, broughtBy(sources.macros, use)] as const) ?? [];
      return {
        files: new Map([...files].map(([path, source]) => [path, currentFile(path, source)])),
        manifests,
        uses: [...new Map([...stored.uses, ...asked].map((each) => [each[0].join(' '), each])).values()],
        results: all,
        graph: graph.finish(),
      };
    },
  };
  return cache;
}

function tableAt<Item>(tables: Map<string, Map<string, Item>>, path: string): Map<string, Item> {
  let table = tables.get(path);
  if (!table) tables.set(path, (table = new Map()));
  return table;
}

const byPath = (a: SourceFile, b: SourceFile): number => (a.path < b.path ? -1 : 1);
