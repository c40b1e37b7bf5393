/** The summaries of each project, kept between runs: a file that has not changed is not summarised again. */
import { deserialize, serialize } from 'node:v8';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Recall } from '../../core/analysis/sources';
import { summarise } from '../../core/analysis/summary';
import { onceFor } from '../../core/elixir/facts';
import { type Cache, digestOf } from './cache';

export interface Summaries {
  recallIn(root: string): Recall;
  /** Writes the summaries of the project, if one is new, and frees them. */
  save(root: string): void;
}

/** By path; `of` is the digest of the texts that it was made from. */
type Stored = Map<string, { readonly of: string; readonly summary: Buffer }>;

const digestOfMacros = onceFor((texts: ReadonlyMap<string, string>) => digestOf([...texts].sort().flat()));

export function createSummaries(cache: Cache): Summaries {
  const projects = new Map<string, Stored>();
  const changed = new Set<string>();

  function load(root: string): Stored {
    const bytes = cache.read(root);
    const stored = bytes ? deserialize(bytes) : new Map();
    projects.set(root, stored);
    return stored;
  }

  return {
    recallIn: (root) => (derive, source, macros, make) => {
      if (derive !== summarise) return make();
      const stored = projects.get(root) ?? load(root);
      const of = digestOf([digestOfMacros(macros.texts()), source.text]);
      const before = stored.get(source.path);
      if (before?.of === of) return deserialize(inflateRawSync(before.summary));
      const summary = make();
      stored.set(source.path, { of, summary: deflateRawSync(serialize(summary), { level: 1, chunkSize: 1024 }) });
      changed.add(root);
      return summary;
    },
    save(root) {
      if (changed.delete(root)) cache.write(root, serialize(projects.get(root)));
      projects.delete(root);
    },
  };
}
