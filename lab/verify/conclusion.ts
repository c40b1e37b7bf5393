/** What a verdict says of its evidence: what ran, and which test files the change edited. */
import { countWithNoun, joinWithAnd } from '../../core/text/words';
import type { Check, VerdictReason, VersionResults } from './result';

/** Returns e.g. `1 drill, the default scenarios and 62 tests`. */
export function describeWhatRan({ checks, tests }: VersionResults): string {
  const count = (kind: Check['kind']) =>
    new Set(checks.flatMap((check) => (check.kind === kind && check.status !== 'skipped' ? (check.drill?.id ?? check.id) : []))).size;
  return joinWithAnd([
    ...(['race', 'drill'] as const).flatMap((kind) => (count(kind) > 0 ? countWithNoun(count(kind), kind) : [])),
    ...(count('default') > 0 ? ['the default scenarios'] : []),
    tests?.results.length ? countWithNoun(tests.results.length, 'test') : 'no tests',
  ]);
}

/** One note names all the files, because reports show only the first few notes. */
export function editedFileNotes(edited: readonly string[], ref: string): readonly VerdictReason[] {
  if (edited.length === 0) return [];
  const [were, old] = edited.length === 1 ? ['was', 'its old version'] : ['were', 'their old versions'];
  return [{ kind: 'note', message: `${joinWithAnd(edited)} ${were} changed or deleted since ${ref}; ${old} did not run on your change.` }];
}
