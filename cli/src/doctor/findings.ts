/** Converts a diagnosis to findings, one per cause. Each is located at the cause's first evidence in the project, or else in the logs. */
import type { UserSettings } from '../../../core/lint/configuration';
import type { LintFinding } from '../../../core/lint/linter';
import type { Rule, Severity } from '../../../core/lint/rule';
import { type Cause, type Likelihood, type Observation, textWithRule } from '../../../doctor/diagnosis';
import { comparePaths, type PathFormatter } from '../files/shown-paths';
import { type Document, documentOf, type Findings, lineRange } from '../output/report';
import { oneLine, printable } from '../terminal/text';

const severityByLikelihood: Readonly<Record<Likelihood, Severity>> = { certain: 'error', likely: 'warning', possible: 'info' };

/** The inputs needed to turn a piece of evidence into a location. */
export interface EvidenceSources {
  /** The fallback path for evidence without a location, such as the probe's: the first log, or else `mix.exs`. */
  readonly input: string;
  readonly shown: PathFormatter;
  /** The text of a file of the project. */
  textOf(file: string): string;
}

interface EvidenceLocation {
  readonly message: string;
  readonly path: string;
  readonly line: number;
  /** The path within the project. Absent for a location in a log, whose text is not kept. */
  readonly inProject?: string;
}

export function findingsFrom(
  causes: readonly Cause[],
  rules: readonly Rule[],
  { levels }: UserSettings,
  sources: EvidenceSources,
): Findings {
  const located = causes.map((cause) => {
    const all = cause.evidence.map((observation) => locateEvidence(observation, sources));
    const main = all.find(({ inProject }) => inProject !== undefined) ?? all[0] ?? locateEvidence({ text: '' }, sources);
    return { cause, main, all };
  });
  const documents = documentsOf(
    located.flatMap(({ main, all }) => [main, ...all]),
    sources,
  );
  const rangeOf = ({ path, line }: EvidenceLocation) => {
    const document = documents.get(path) ?? documentOf('');
    return lineRange(document, document.lineNumbers ? document.lineNumbers.indexOf(line) + 1 : line);
  };
  const files = new Map<string, LintFinding[]>();
  for (const { cause, main, all } of located) {
    const rule = rules.find(({ id }) => id === cause.id);
    const severity = levels.get(cause.id) ?? severityByLikelihood[cause.likelihood ?? 'certain'];
    if (!rule || severity === 'off') continue;
    const related = all.map((one) => ({ message: one.message, path: one.path, range: rangeOf(one) }));
    const finding = { rule, severity, message: oneLine(`${cause.title}. ${cause.fix}`), range: rangeOf(main), related };
    files.set(main.path, [...(files.get(main.path) ?? []), finding]);
  }
  const results = [...files]
    .sort(([a], [b]) => comparePaths(a, b))
    .map(([path, findings]) => ({ path, findings: findings.sort((a, b) => a.range.start - b.range.start), suppressed: [] }));
  return { results, documents };
}

function locateEvidence(observation: Observation, { input, shown }: EvidenceSources): EvidenceLocation {
  const { log, place } = observation;
  const message = oneLine(textWithRule(observation));
  if (place) return { message, path: shown(place.path), line: place.line, inProject: place.path };
  return { message, path: printable(log ? (log.file ?? '-') : input), line: log?.line ?? 1 };
}

/**
 * Builds a document for each cited file. For a log it keeps only the cited line numbers, because a log may be large and contain secrets.
 */
function documentsOf(all: readonly EvidenceLocation[], { textOf }: EvidenceSources): ReadonlyMap<string, Document> {
  const documents = new Map<string, Document>();
  for (const { path, inProject } of all) {
    if (documents.has(path)) continue;
    const lineNumbers = [...new Set(all.flatMap((one) => (one.path === path ? one.line : [])))].sort((a, b) => a - b);
    documents.set(
      path,
      inProject === undefined ? { ...documentOf('\n'.repeat(lineNumbers.length - 1)), lineNumbers } : documentOf(textOf(inProject)),
    );
  }
  return documents;
}
