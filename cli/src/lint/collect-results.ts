/** Collects lint results into a report's findings, with display paths and the documents that they refer to. */

import path from 'node:path';
import type { LintFinding } from '../../../core/lint/linter';
import type { RelatedPlace, SuggestedEdit } from '../../../core/lint/rule';
import type { PreparedSuggestion } from '../../../core/lint/suggestion';
import type { LintedFile } from '../../../core/workspace/linting';
import type { CachingDisk } from '../files/disk-snapshot';
import { comparePaths, relativePath } from '../files/shown-paths';
import { type Document, documentOf, type FileResult, type Findings, type ReportedFinding, type SuppressedFinding } from '../output/report';
import type { Target } from './find-targets';

/** Sorts by path, as reports do. Items with the same path keep their order. */
export function byPath(a: { readonly path: string }, b: { readonly path: string }): number {
  return comparePaths(a.path, b.path);
}

/** Returns a collector of lint results and their documents. `all` returns the results sorted by path. */
export function createResultCollector(cwd: string, disk: CachingDisk) {
  const results: FileResult[] = [];
  const documents = new Map<string, Document>();
  return {
    add(linted: ReadonlyMap<string, LintedFile>, targets: ReadonlyMap<string, Target>): void {
      for (const [file, { text, result }] of linted) {
        const target = targets.get(file);
        if (!target || (result.findings.length === 0 && result.suppressed.length === 0)) continue;
        documents.set(target.shown, documentOf(text));
        const shown = <T extends LintFinding>(finding: T): T => withDisplayPaths(finding, target, cwd, disk, documents);
        results.push({
          path: target.shown,
          findings: result.findings.map(shown),
          suppressed: result.suppressed.map((finding: SuppressedFinding) => shown(finding)),
        });
      }
    },
    all: (): Findings => ({ results: results.sort(byPath), documents }),
  };
}

/**
 * Makes the paths of a finding's related locations and suggested edits relative to the working directory. Drops those in unreadable files.
 */
function withDisplayPaths<T extends ReportedFinding>(
  finding: T,
  target: Target,
  cwd: string,
  disk: CachingDisk,
  documents: Map<string, Document>,
): T {
  const shownPath = (place: Pick<SuggestedEdit, 'path' | 'createsFile'>): string | undefined => {
    const file = resolveRelatedPath(place, target);
    const shown = relativePath(cwd, file);
    if (place.createsFile) return shown;
    const source = disk.read(file);
    if (source.kind !== 'text') return undefined;
    if (!documents.has(shown)) documents.set(shown, documentOf(source.text));
    return shown;
  };
  const shown = <Place extends Pick<RelatedPlace, 'path'>>(places: readonly Place[]): readonly Place[] =>
    places.flatMap((place) => {
      const path = shownPath(place);
      return path === undefined ? [] : [{ ...place, path }];
    });
  const shownSuggestion = ({ edits, conflicts, ...rest }: PreparedSuggestion): PreparedSuggestion => ({
    ...rest,
    edits: shown(edits),
    // Without its conflict, an edit would count as ready.
    ...(conflicts && { conflicts: conflicts.map((one) => shown([one])[0] ?? { ...one, path: target.shown, range: finding.range }) }),
  });
  const { related, noEditReason, preparedSuggestions, designSubject } = finding;
  const project = designSubject?.project === undefined ? undefined : resolveRelatedPath({ path: designSubject.project }, target);
  return {
    ...finding,
    ...(project && { designSubject: { ...designSubject, project: relativePath(cwd, project) } }),
    ...(related && { related: shown(related) }),
    ...(noEditReason?.range && { noEditReason: shown([noEditReason])[0] ?? { message: noEditReason.message } }),
    ...(preparedSuggestions && { preparedSuggestions: preparedSuggestions.map(shownSuggestion) }),
  };
}

/** Returns the absolute path of a finding's related location, whose own path is relative to the project. */
export function resolveRelatedPath({ path: other }: Pick<RelatedPlace, 'path'>, { file, settings }: Target): string {
  return other === undefined ? file : path.resolve(settings.root ?? path.dirname(file), other);
}
