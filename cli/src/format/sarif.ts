/** SARIF 2.1.0, for code scanning and for viewers. Columns count UTF-16 code units. */

import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { mergedFindingsOf } from '../../../core/lint/causes';
import { explain } from '../../../core/lint/explain';
import type { LintFinding } from '../../../core/lint/linter';
import { pageOf } from '../../../core/lint/pages/index';
import type { Severity } from '../../../core/lint/rule';
import type { Range } from '../../../core/text/positions';
import {
  byPriority,
  describeNote,
  type FileResult,
  type ProblemNote,
  pagePathOf,
  type Report,
  type ReportedRule,
  regionOf,
  repositoryPath,
  type SuppressedFinding,
  type ToolInfo,
} from '../output/report';
import { createFingerprints } from './fingerprint';
import { createLineHashes } from './line-hash';
import { editsAroundSecrets } from './secret-edits';

const schema = 'https://docs.oasis-open.org/sarif/sarif/v2.1.0/os/schemas/sarif-schema-2.1.0.json';

/** The `uriBaseId` of every relative path, which refers to the repository root. */
const sourceRootId = 'SRCROOT';

const sarifLevelBySeverity = { error: 'error', warning: 'warning', info: 'note', hint: 'note' } as const;

/** Maps a severity to the `problem.severity` property of GitHub code scanning. */
const problemSeverities = { error: 'error', warning: 'warning', info: 'recommendation', hint: 'recommendation' } as const;

export function formatSarif(report: Report): string {
  const { tool, rules, cwd, root, notes } = report;
  const run = {
    tool: {
      driver: {
        name: 'netsplit',
        fullName: `Netsplit ${tool.version}`,
        version: tool.version,
        semanticVersion: tool.version,
        ...(tool.homepage !== undefined && { informationUri: tool.homepage }),
        rules: rules.map((rule) => descriptorOf(rule, tool)),
      },
    },
    invocations: [
      {
        executionSuccessful: notes.every((note) => !note.fatal),
        workingDirectory: { uri: directoryUri(cwd) },
        toolExecutionNotifications: notes.map((note) => notificationOf(report, note)),
      },
    ],
    originalUriBaseIds: { [sourceRootId]: { uri: directoryUri(root) } },
    columnKind: 'utf16CodeUnits',
    results: resultsOf(report),
  };
  return `${JSON.stringify({ $schema: schema, version: '2.1.0', runs: [run] }, null, 2)}\n`;
}

function descriptorOf(rule: ReportedRule, tool: ToolInfo): object {
  const page = rule.page?.text ?? explain(rule);
  return {
    id: rule.id,
    shortDescription: { text: rule.summary },
    fullDescription: { text: truncateDescription((rule.page ?? pageOf(rule)).rationale) },
    help: { text: page, markdown: page },
    ...(tool.homepage !== undefined && {
      helpUri: new URL(pagePathOf(rule), `${tool.homepage.replace(/#.*/, '').replace(/\/$/, '')}/`).href,
    }),
    defaultConfiguration: { enabled: rule.strict !== true, level: sarifLevelBySeverity[rule.severity] },
    properties: { tags: [rule.category, 'elixir', 'distributed-systems'], 'problem.severity': problemSeverities[rule.severity] },
  };
}

function resultsOf(report: Report): readonly object[] {
  const index = new Map(report.rules.map((rule, at) => [rule.id, at]));
  const fingerprintOf = createFingerprints(report);
  // SARIF requires `suppressions` on every result if any result has it.
  const hasSuppressions = report.listsSuppressed && report.results.some((result) => result.suppressed.length > 0);
  const entries = report.results.flatMap((result) => {
    const lineHashOf = createLineHashes(report.documents.get(result.path)?.text ?? '');
    // Compute fingerprints before filtering: each depends on the number of identical findings before it, including omitted ones.
    const all = entriesInSourceOrder(result).map((one) => ({ ...one, fingerprint: fingerprintOf(result.path, one.finding) }));
    return all
      .filter(({ suppressed, isFolded }) => !isFolded && (report.listsSuppressed || !suppressed))
      .map((one) => ({ ...one, result, lineHashOf }));
  });
  return entries
    .sort((a, b) => byPriority(a.finding, b.finding))
    .map(({ finding, suppressed, fingerprint, result, lineHashOf }) => ({
      ruleId: finding.rule.id,
      ruleIndex: index.get(finding.rule.id) ?? -1,
      level: sarifLevelBySeverity[finding.severity],
      message: messageOf(finding.message),
      locations: [locationOf(report, result.path, finding.range)],
      ...(finding.related && finding.related.length > 0 && { relatedLocations: relatedLocations(report, result.path, finding) }),
      ...fixesOf(report, result.path, finding),
      partialFingerprints: {
        'netsplit/v1': fingerprint,
        primaryLocationLineHash: lineHashOf(regionOf(report, result.path, finding.range).start.line),
      },
      ...(hasSuppressions && { suppressions: suppressed ? [suppressionOf(suppressed)] : [] }),
      properties: { severity: finding.severity satisfies Severity },
    }));
}

/** Doubles the braces, because single ones mark placeholders (SARIF 3.11.5). */
function messageOf(text: string): object {
  return { text: text.replace(/[{}]/g, '$&$&') };
}

/** GitHub's limit for `fullDescription`. */
const maxDescriptionLength = 1024;

/** Truncates to as many whole sentences as fit. The rule's `help` has the full text. */
function truncateDescription(text: string): string {
  if (text.length <= maxDescriptionLength) return text;
  return /^[\s\S]*\.(?=\s)/.exec(text.slice(0, maxDescriptionLength + 1))?.[0] ?? `${text.slice(0, maxDescriptionLength - 1)}…`;
}

interface ResultEntry {
  readonly finding: LintFinding;
  readonly suppressed?: SuppressedFinding;
  /** Whether the finding was merged into another one as a related location. */
  readonly isFolded?: boolean;
}

function entriesInSourceOrder({ findings, suppressed }: FileResult): readonly ResultEntry[] {
  return [
    ...findings.flatMap((first) => mergedFindingsOf(first).map((finding) => ({ finding, isFolded: finding !== first }))),
    ...suppressed.map((finding) => ({ finding, suppressed: finding })),
  ].sort((a, b) => a.finding.range.start - b.finding.range.start);
}

function suppressionOf({ reason }: SuppressedFinding): object {
  return { kind: 'inSource', ...(reason !== undefined && { justification: reason }) };
}

function relatedLocations(report: Report, file: string, { related = [] }: LintFinding): readonly object[] {
  return related.map((place, id) => ({ id, ...locationOf(report, place.path ?? file, place.range), message: messageOf(place.message) }));
}

function fixesOf(report: Report, file: string, finding: LintFinding): object {
  const fixes = mergedFindingsOf(finding).flatMap(({ fix }) => {
    const edits = fix && editsAroundSecrets(fix.edits, file, report.documents);
    return edits ? [fixOf(report, file, { ...fix, edits })] : [];
  });
  return fixes.length > 0 ? { fixes } : {};
}

function fixOf(report: Report, file: string, fix: NonNullable<LintFinding['fix']>): object {
  const replacements = fix.edits.map((edit) => ({
    deletedRegion: sarifRegion(report, file, edit.range),
    ...(edit.newText !== '' && { insertedContent: { text: edit.newText } }),
  }));
  return { description: messageOf(fix.title), artifactChanges: [{ artifactLocation: artifactOf(report, file), replacements }] };
}

function locationOf(report: Report, file: string, range: Range): object {
  return { physicalLocation: { artifactLocation: artifactOf(report, file), region: sarifRegion(report, file, range) } };
}

function sarifRegion(report: Report, file: string, range: Range): object {
  const { start, end } = regionOf(report, file, range);
  return { startLine: start.line, startColumn: start.column, endLine: end.line, endColumn: end.column };
}

function artifactOf(report: Report, shown: string): object {
  const file = repositoryPath(report, shown);
  if (path.isAbsolute(file)) return { uri: pathToFileURL(file).href };
  return { uri: file.split('/').map(encodeURIComponent).join('/'), uriBaseId: sourceRootId };
}

function notificationOf(report: Report, note: ProblemNote): object {
  return {
    level: note.fatal ? 'error' : 'warning',
    message: messageOf(describeNote(note)),
    locations: [
      {
        physicalLocation: {
          artifactLocation: artifactOf(report, note.path),
          ...(note.position && { region: { startLine: note.position.line, startColumn: note.position.column } }),
        },
      },
    ],
  };
}

function directoryUri(directory: string): string {
  return pathToFileURL(directory.endsWith(path.sep) ? directory : directory + path.sep).href;
}
