/** The report model that all output formats read. */
import { resolve } from 'node:path';
import { mergeAcrossFiles, mergedFindingsOf } from '../../../core/lint/causes';
import { hasConflicts } from '../../../core/lint/conflicts';
import type { LintFinding } from '../../../core/lint/linter';
import type { Rule, Severity } from '../../../core/lint/rule';
import type { PreparedSuggestion } from '../../../core/lint/suggestion';
import { lineStarts, type Position, positionAt, type Range } from '../../../core/text/positions';
import { countWithNoun } from '../../../core/text/words';
import type { DesignSubject } from '../../../core/workspace/design';
import { safetyOf } from '../../../core/workspace/fixing';
import { relativePath } from '../files/shown-paths';

export interface ReportedFinding extends LintFinding {
  /** The finding's suggestions, formatted and with a path on each edit. Filled in only if the report shows them. */
  readonly preparedSuggestions?: readonly PreparedSuggestion[];
  /**
   * The component to open in the design wizard, if the finding has a use case there. After `createResultCollector`, its `project` is
   * relative to the working directory.
   */
  readonly designSubject?: DesignSubject;
  /** Whether `findingsOf` and SARIF list the finding before those without this flag, whatever its path. */
  readonly isListedFirst?: boolean;
  /** For a command that ranks its findings: the position, from 0 for the most serious. */
  readonly order?: number;
}

export interface ReportedRule extends Rule {
  /** For a rule without a page in `docs/rules`: its explanation as Markdown, and the name of its manual in `docs`. */
  readonly page?: { readonly text: string; readonly rationale: string; readonly file: string };
}

/** Returns the path of a rule's documentation, relative to the package root. */
export const pagePathOf = ({ id, page }: ReportedRule): string => `docs/${page?.file ?? `rules/${id}.md`}`;

/** A finding that a comment turned off. */
export type SuppressedFinding = LintFinding & { readonly reason?: string };

/** The findings of one file, in the order of its text. The paths of related places are relative to the working directory, as `path` is. */
export interface FileResult {
  /** Relative to the working directory, with `/`. */
  readonly path: string;
  readonly findings: readonly LintFinding[];
  readonly suppressed: readonly SuppressedFinding[];
}

export interface Summary extends SyntaxCoverage {
  /** Files that were checked: without those that are `skipped`, `incomplete` or `templates`. */
  readonly files: number;
  readonly error: number;
  readonly warning: number;
  readonly info: number;
  readonly hint: number;
  readonly suppressed: number;
  /** Findings that are in the baseline, and so are not reported. */
  readonly inBaseline: number;
  /** Files that are not lintable text or could not be read. */
  readonly skipped: number;
  readonly durationMs: number;
}

/** A problem that kept a file, or some of its findings, out of the report. */
export interface ProblemNote {
  /** Relative to the working directory, with `/`. */
  readonly path: string;
  readonly position?: Position;
  readonly message: string;
  /** Why the file was not checked, or not in full; absent for a note about something else. */
  readonly cause?: string;
  /** The id of the rule that did not finish, if that is the cause. */
  readonly rule?: string;
  /** Whether the problem makes the run itself fail, with exit status 2. */
  readonly fatal: boolean;
}

/** The text of a file that findings point into. */
export interface Document {
  readonly text: string;
  /** Offsets of the starts of its lines. */
  readonly starts: readonly number[];
  /** The original number of each line, if `text` represents only some lines of the file, as for a log. */
  readonly lineNumbers?: readonly number[];
}

export interface Report {
  /** Files with findings or suppressed ones, in the order of their paths. */
  readonly results: readonly FileResult[];
  readonly summary: Summary;
  readonly notes: readonly ProblemNote[];
  /** The text of every file that has a finding or a related location, by path. */
  readonly documents: ReadonlyMap<string, Document>;
  readonly rules: readonly ReportedRule[];
  readonly tool: ToolInfo;
  /** The working directory, absolute. */
  readonly cwd: string;
  /** The repository root, absolute. */
  readonly root: string;
  /** Whether SARIF has the findings that a comment turned off. */
  readonly listsSuppressed: boolean;
  /** Replaces the default summary sentence, for commands that do not lint files. */
  readonly conclusion?: string;
  /** Whether a race or a drill could not tell, whatever its exit status. `conclusion` says why. */
  readonly isInconclusive?: boolean;
  /** Set if the time budget ended the run: how to run the rest. `conclusion` says how far it got. */
  readonly howToGoOn?: string | undefined;
  /** Whether `pretty` shows each `info` and `hint` finding of this file as one line. */
  readonly isAbridged?: (path: string) => boolean;
}

/** Metadata about this installation of Netsplit. */
export interface ToolInfo {
  readonly version: string;
  readonly homepage?: string;
  /** URL of a rule's page, as shipped beside the program. */
  pageOf(rule: Rule): string;
}

/** A range in lines and columns; the end is exclusive. */
export interface Region {
  readonly start: Position;
  readonly end: Position;
}

export const severities: readonly Severity[] = ['error', 'warning', 'info', 'hint'];

export function documentOf(text: string): Document {
  return { text, starts: lineStarts(text) };
}

/** Returns the range of a 1-based line, without leading and trailing white space. */
export function lineRange({ text, starts }: Document, line: number): Range {
  const from = starts[line - 1] ?? 0;
  const content = text.slice(from, starts[line] ?? text.length);
  const start = from + content.length - content.trimStart().length;
  return content.trim() === '' ? { start: from, end: from } : { start, end: start + content.trim().length };
}

/** Converts a range of offsets in the file at `path` to lines and columns. */
export function regionOf(report: Pick<Report, 'documents'>, path: string, range: Range): Region {
  const { starts = [0], lineNumbers = [] } = report.documents.get(path) ?? {};
  const at = (offset: number): Position => {
    const { line, column } = positionAt(starts, offset);
    return { line: lineNumbers[line - 1] ?? line, column };
  };
  return { start: at(range.start), end: at(range.end) };
}

/** Makes a report path relative to the repository root, as GitHub and GitLab expect. */
export function repositoryPath({ root, cwd }: Report, path: string): string {
  return relativePath(root, resolve(cwd, path));
}

export const byPriority = (a: ReportedFinding, b: ReportedFinding): number => Number(!a.isListedFirst) - Number(!b.isListedFirst);

/** Every finding with its path, in the order of the report. */
export function findingsOf(report: Pick<Report, 'results'>): readonly { readonly path: string; readonly finding: LintFinding }[] {
  return report.results
    .flatMap(({ path, findings }) => findings.map((finding) => ({ path, finding })))
    .sort((a, b) => byPriority(a.finding, b.finding));
}

/** Merges the findings by cause within each file, and by shared fault across files. */
export function mergeResultsByCause({ results, documents }: Findings): Findings {
  return { results: mergeAcrossFiles(results).filter(({ findings, suppressed }) => findings.length + suppressed.length > 0), documents };
}

/** The suggestions without conflicts. */
export const suggestionsOf = ({ preparedSuggestions = [] }: ReportedFinding): readonly PreparedSuggestion[] =>
  preparedSuggestions.filter((suggestion) => !hasConflicts(suggestion));

export const suggestionsWithConflictsOf = ({ preparedSuggestions = [] }: ReportedFinding): readonly PreparedSuggestion[] =>
  preparedSuggestions.filter(hasConflicts);

/** The summary as a sentence: `2 errors, 1 warning in 10 files.` */
export function describeSummary({ summary, conclusion }: Report): string {
  if (conclusion !== undefined) return conclusion;
  // `files` leaves out those with a syntax error, which can still have findings.
  const isCountConfusing = summary.files === 0 && severities.some((severity) => summary[severity] > 0);
  return describeFindings(summary, isCountConfusing ? '' : ` in ${countWithNoun(summary.files, 'file')}`);
}

/** Formats the counts as `1 error, 2 warnings (1 suppressed).` */
export function describeFindings(summary: Summary, where = '', none = 'No findings'): string {
  const kinds = severities.filter((severity) => summary[severity] > 0);
  const found = kinds
    .map((severity) => (severity === 'info' ? `${summary.info} info` : countWithNoun(summary[severity], severity)))
    .join(', ');
  const extras = [
    ...(summary.suppressed > 0 ? [`${summary.suppressed} suppressed`] : []),
    ...(summary.inBaseline > 0 ? [`${summary.inBaseline} in the baseline`] : []),
    ...describeCoverage(summary),
  ];
  return `${found || none}${where}${extras.length > 0 ? ` (${extras.join(', ')})` : ''}.`;
}

/** Returns caveats on the number of checked files, such as `2 files not linted`. */
export function describeCoverage({
  skipped,
  incomplete,
  templates,
  nothingToCheck,
}: SyntaxCoverage & Pick<Summary, 'skipped'>): readonly string[] {
  return [
    ...(nothingToCheck > 0 ? [`${nothingToCheck} of them had nothing to check`] : []),
    ...(incomplete > 0 ? [`${countWithNoun(incomplete, 'file')} not fully checked`] : []),
    ...(skipped > 0 ? [`${countWithNoun(skipped, 'file')} not linted`] : []),
    ...(templates > 0 ? [`${countWithNoun(templates, 'template')} not counted`] : []),
  ];
}

/** Formats a note as `lib/a.ex:2:14: not fully checked: …`. */
export function describeNote({ path, position, message }: ProblemNote): string {
  return `${path}${position ? `:${position.line}:${position.column}` : ''}: ${message}`;
}

/** Describes how many findings have a fix or a suggestion. Returns undefined if none has. */
export function describeFixes(report: Report): string | undefined {
  const places = findingsOf(report).flatMap(({ finding }) => mergedFindingsOf(finding));
  const safeties = places.map(safetyOf);
  const safe = safeties.filter((safety) => safety === 'safe').length;
  const unsafe = safeties.filter((safety) => safety === 'unsafe').length;
  const parts = [
    ...(safe > 0 ? [`\`--fix\` fixes ${safe}`] : []),
    ...(unsafe > 0 ? [`\`--fix --unsafe-fixes\` ${safe > 0 ? `${unsafe} more` : `fixes ${unsafe}`}, which need review`] : []),
  ];
  const suggested = findingsOf(report).filter(({ finding }) =>
    mergedFindingsOf(finding).some((one) => !one.fix && suggestionsOf(one).length > 0),
  ).length;
  const conflicting = findingsOf(report).filter(
    ({ finding }) => !finding.fix && suggestionsOf(finding).length === 0 && suggestionsWithConflictsOf(finding).length > 0,
  ).length;
  const sentences = [
    ...(parts.length > 0 ? [`${parts.join('; ')}.`] : []),
    ...(suggested > 0 ? [`${suggested} ${suggested === 1 ? 'has' : 'have'} a suggestion.`] : []),
    ...(conflicting > 0 ? [`${conflicting} ${conflicting === 1 ? 'has' : 'have'} a suggestion with conflicts.`] : []),
  ];
  return sentences.length > 0 ? `${sentences.join(' ')} Apply one with \`--apply-suggestion PATH:LINE\`.` : undefined;
}

/** The findings in one version of the files, with the texts that their ranges refer to. */
export interface Findings {
  readonly results: readonly FileResult[];
  readonly documents: ReadonlyMap<string, Document>;
}

export interface SyntaxCoverage {
  /** Files that have a syntax error, exceed a limit, or on which a rule did not finish. Their other findings are still reported. */
  readonly incomplete: number;
  /** Templates that only become valid once they are rendered. */
  readonly templates: number;
  /** Files that were not parsed: no rule has anything to look for in them, and their delimiters match. */
  readonly nothingToCheck: number;
}
