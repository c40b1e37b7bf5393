/** The steps of linting one file. Their results are plain data without IR, so each can be cached. */
import { editKindsOf } from '../../../core/lint/explain';
import type { LintFinding, LintResult } from '../../../core/lint/linter';
import { noEditReasonOf } from '../../../core/lint/no-edit';
import type { Rule } from '../../../core/lint/rule';
import type { ProjectFacts } from '../../../core/project/project';
import type { ReadProblem } from '../../../core/text/problem';
import { designKindOf, designSubjectOf } from '../../../core/workspace/design';
import { withCheckedFixes } from '../../../core/workspace/fixing';
import type { LintedFile, Linter } from '../../../core/workspace/linting';
import { offerOf, type SuggestionFormatting } from '../../../core/workspace/suggestions';
import type { FileSettings } from '../../../core/workspace/workspace';
import type { ReportedFinding } from '../output/report';

/** A file's text, with its settings and project. */
export interface FileJob {
  readonly settings: FileSettings;
  readonly text: string;
  readonly project: ProjectFacts | undefined;
}

/** A file with the rules to run on it: `candidates` are those whose triggers match. */
export interface LintJob extends FileJob {
  readonly candidates: readonly Rule[];
  /** The project at the commit of `--changed-since`, if a candidate reads it. */
  readonly previous: ProjectFacts | undefined;
  /** Absent unless the report shows suggestions. */
  readonly formatting: SuggestionFormatting | undefined;
  /** Absent unless fixes are shown or applied, and so must be formatted and pass the gate. */
  readonly fixFormatting: SuggestionFormatting | undefined;
}

export interface FileLinter {
  candidates(job: FileJob): readonly Rule[];
  problemOf(job: Omit<FileJob, 'project'>, quickly: boolean): ReadProblem | undefined;
  /** Whether `lint` will parse the text. */
  needsTree(job: LintJob): boolean;
  lint(job: LintJob): LintedFile;
}

export function createFileLinter(linter: Linter): FileLinter {
  return {
    candidates: ({ settings, text, project }) => linter.candidates(settings, text, project),
    problemOf: ({ settings, text }, quickly) => linter.problemOf(settings, text, quickly),
    needsTree: ({ settings, candidates }) => candidates.length > 0 && settings.subject === 'elixir',
    lint({ settings, text, project, candidates, previous, formatting, fixFormatting }) {
      const found = linter.lint(settings, text, { project, candidates, previous });
      const linted = fixFormatting ? withCheckedFixes(found, fixFormatting) : found;
      return { ...linted, result: withPreparedSuggestions(linted, formatting) };
    },
  };
}

/** A finding may also take the suggestions of its duplicates. */
export const mayHaveEdits = ({ rule, duplicates }: Pick<LintFinding, 'rule' | 'duplicates'>): boolean =>
  duplicates !== undefined || editKindsOf(rule).length > 0;

/** Only this many findings per file get suggestions, because checking each suggestion lints the file again. */
const maxFindingsWithSuggestions = 100;

const tooManyFindings = { message: `Only the first ${maxFindingsWithSuggestions} findings of a file get their suggestions here.` };

/** Replaces each finding's `suggestions`, which would keep the file's IR in memory, by prepared ones in `preparedSuggestions`. */
function withPreparedSuggestions(linted: LintedFile, formatting: SuggestionFormatting | undefined): LintResult {
  const { result } = linted;
  const failures = [...result.failures];
  const findings = result.findings.map((finding, index): ReportedFinding => {
    const { suggestions: _, whyNoEdit: __, ...plain } = finding;
    const design = designKindOf(finding) && { designSubject: designSubjectOf(finding, linted) };
    const bare = { ...plain, ...design, preparedSuggestions: [] };
    // The cache gives this result to a report of any format.
    if (!mayHaveEdits(finding)) return { ...bare, noEditReason: noEditReasonOf(finding) };
    if (!formatting) return bare;
    if (index >= maxFindingsWithSuggestions) return finding.fix ? bare : { ...bare, noEditReason: tooManyFindings };
    const { suggestions, refusals, noEditReason } = offerOf(formatting, finding, linted, (failure) => failures.push(failure));
    return { ...bare, preparedSuggestions: suggestions, ...(noEditReason && { noEditReason }), ...(refusals.length > 0 && { refusals }) };
  });
  return { ...result, findings, failures };
}
