/** A hypothetical view of a project after an edit. Unlike `Sources.with`, it creates no new state, so shared memos stay valid. */

import { editCacheFor, newEditRun } from './edit-runs';
import { mayDefineModule } from './project-sources';
import type { SourceFile, Sources } from './source-file';

/** Overlays `texts`, by path, on `real`. Changes to what a `use` injects are ignored. */
export function overlaySources(real: Sources, texts: ReadonlyMap<string, string>): Sources {
  const changed = new Map([...texts].map(([path, text]) => [path, real.of(path, text)]));
  const among = (found: readonly SourceFile[], test: (source: SourceFile) => boolean): readonly SourceFile[] =>
    [...found.filter(({ path }) => !changed.has(path)), ...[...changed.values()].filter(test)].sort((a, b) => (a.path < b.path ? -1 : 1));
  return {
    ...real,
    typing: editCacheFor(newEditRun(undefined, 0), 0),
    at: (path) => changed.get(path) ?? real.at(path),
    of: (path, text) => (texts.get(path) === text && changed.get(path)) || real.of(path, text),
    where: (search, ...given) => among(real.where(search, ...given), search.testFor(...given)),
    homesOf: (module) => among(real.homesOf(module), (source) => mayDefineModule(source, module)),
    homesEndingIn: (last, isNamed) => real.homesEndingIn(last, isNamed).map((source) => changed.get(source.path) ?? source),
  };
}
