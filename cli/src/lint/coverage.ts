/** Checks files for syntax problems, and counts those that were not fully checked. */
import { lineStarts, positionAt } from '../../../core/text/positions';
import type { ReadProblem } from '../../../core/text/problem';
import { createParseBudget } from '../../../core/workspace/parse-budget';
import type { ProblemNote, SyntaxCoverage } from '../output/report';
import type { FileLinter } from './file-linter';
import type { Target } from './find-targets';

export function createSyntaxCoverageTracker(linter: FileLinter) {
  const coverage = { incomplete: 0, templates: 0, nothingToCheck: 0 };
  const notes: ProblemNote[] = [];
  const seen = new Set<string>();
  const canParse = createParseBudget();
  return {
    coverage: coverage as SyntaxCoverage,
    notes,
    /**
     * Checks a file for syntax problems, once. `isParsed` means that a rule needs its AST anyway, so it costs no budget. `isUnfinished`
     * means that a rule did not finish on it.
     */
    examine({ file, shown, named, settings }: Target, text: string, isParsed: boolean, isUnfinished = false): void {
      if (seen.has(file)) return;
      seen.add(file);
      const isExtra = !isParsed && !named && settings.subject === 'elixir';
      const isScanned = isExtra && !canParse(text);
      const problem = linter.problemOf({ settings, text }, isScanned);
      if (problem?.kind === 'template') coverage.templates++;
      else if (problem) {
        coverage.incomplete++;
        notes.push(problemNote(shown, text, problem));
      } else if (isUnfinished) coverage.incomplete++;
      else if (isScanned) coverage.nothingToCheck++;
    },
  };
}

export function problemNote(path: string, text: string, { at, cause }: ReadProblem): ProblemNote {
  return { path, position: positionAt(lineStarts(text), at), message: `not fully checked: ${cause}`, cause, fatal: false };
}
