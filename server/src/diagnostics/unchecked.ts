/** Finds out why a scan could not check a file in full, as `netsplit check` does. */
import { causeOfFailure, type LintResult } from '../../../core/lint/linter';
import type { ReadResult } from '../../../core/workspace/files';
import { createParseBudget } from '../../../core/workspace/parse-budget';
import type { UncheckedFile } from '../../../core/workspace/protocol';
import type { FileSettings } from '../../../core/workspace/workspace';
import type { CachedPass } from '../../../host/cache/passes';
import type { LintService } from '../document/linting';
import { isTooLarge } from '../files/open-files';

/** Returns undefined for a file that was fully checked, or is not meant to be. */
export type FindGap = (
  uri: string,
  settings: FileSettings,
  source: ReadResult,
  result: LintResult | undefined,
) => UncheckedFile | undefined;

/** Create one for each scan. */
export function createGapFinder(linting: LintService, pass: CachedPass | undefined): FindGap {
  const canParse = createParseBudget();
  return (uri, settings, source, result) => {
    if (source.kind === 'missing') return undefined;
    if (source.kind !== 'text') return { uri, line: 1, cause: source.reason };
    if (isTooLarge(source.text, settings.path)) return { uri, line: 1, cause: 'too large' };
    const quickly = result?.isSkipped && settings.subject === 'elixir' && !canParse(source.text);
    const problem = linting.problemOf(settings, source.text, pass, quickly);
    if (problem) return problem.template ? undefined : { uri, line: problem.line, cause: problem.cause };
    const [failure] = result?.failures ?? [];
    return failure && { uri, line: 1, cause: causeOfFailure(failure) };
  };
}
