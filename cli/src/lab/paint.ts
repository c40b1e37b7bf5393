/** Writes the view of a run as text, for a terminal or an assistant. */

import type { FindingView, Note, Row, RunView, Section } from '../../../core/picture/view';
import { placeText, stepList } from '../../../core/picture/view-lines';
import { maskElixir } from '../../../core/text/mask';
import { codeFrame } from '../format/frame';
import { severityColour } from '../format/severity-colour';
import { type Report, regionOf } from '../output/report';
import { fitHeadline } from '../race/headline';
import { type Colours, noColours, oneLine } from '../terminal/text';
import { keptSteps, stepLines } from './steps';

/** A terminal. `report` has the source for the code frames. */
export interface Screen {
  readonly report: Report;
  readonly colours: Colours;
  readonly width: number;
}

/** Without a `screen`, findings are short lists without frames or columns, as an assistant needs them. */
export function paint(view: RunView, screen?: Screen): string {
  const { opening = [], findings, findingsInFull, sections, notes = [], timeline, afterword = [], next } = view;
  const colours = screen?.colours ?? noColours;
  const verdict = colours.bold(oneLine(view.verdict)) + (timeline ? ` Timeline: ${oneLine(timeline)}` : '');
  const closing = [...notes.map(oneLine), ...(view.startsWithVerdict ? [] : [verdict]), ...afterword.map(oneLine)];
  const paragraphs = [
    ...opening.map((section) => sectionLines(section, colours)),
    view.startsWithVerdict ? [verdict] : [],
    ...(screen ? findings.slice(0, findingsInFull).flatMap((finding) => findingParagraphs(finding, screen)) : [findingList(findings)]),
    ...sections.map((section) => sectionLines(section, colours)),
    closing,
  ];
  return `${paragraphs.flatMap((lines) => lines.join('\n') || []).join('\n\n')}\n${next ? `${oneLine(next)}\n` : ''}`;
}

export function sectionLines(
  { title, subtitle = '', isIndented, rows = [], notes = [] }: Section,
  colours: Colours = noColours,
): readonly string[] {
  const lines = notes.flatMap((note) => (typeof note === 'string' ? oneLine(note) : noteLines(note, colours)));
  return [
    ...(title === undefined ? [] : [colours.bold(oneLine(title)) + oneLine(subtitle)]),
    ...rowLines(rows, colours),
    ...lines.map((line) => (isIndented && line ? `  ${line}` : line)),
  ];
}

function noteLines({ text, label, tone, ...place }: Note, colours: Colours): readonly string[] {
  const [first, ...quoted] = text.split('\n');
  const lines = [`${label ? `${label}: ` : ''}${first}${place.path ? ` (${placeText(place)})` : ''}`, ...quoted];
  const diffColours: Record<string, Colours['dim']> = { '+': colours.green, '-': colours.red, '@': colours.dim };
  return lines.map((line) => (tone === 'caution' ? colours.yellow : (tone && diffColours[line.charAt(0)]) || String)(oneLine(line)));
}

/** A longer name overflows its column instead of widening it for all rows. */
const maxNameWidth = 50;

function rowLines(rows: readonly Row[], colours: Colours): readonly string[] {
  const { red, green, yellow } = colours;
  const paints: Record<string, Colours['dim']> = {
    failed: red,
    error: red,
    passed: green,
    fixed: green,
    inconclusive: yellow,
    warning: yellow,
    info: yellow,
  };
  const statusWidth = Math.max(0, ...rows.map(({ status }) => status.length));
  const nameWidth = Math.max(0, ...rows.map(({ name }) => (name.length > maxNameWidth ? 0 : name.length)));
  return rows.flatMap(({ status, name, remark = '', notes = [] }) => [
    `  ${(paints[status] ?? String)(status.replace('-', ' ').padEnd(statusWidth))}  ${oneLine(name).padEnd(nameWidth)}  ${oneLine(remark)}`.trimEnd(),
    ...notes.map((note) => `${' '.repeat(statusWidth + 4)}${colours.dim(oneLine(note))}`),
  ]);
}

function findingParagraphs(finding: FindingView, screen: Screen): readonly (readonly string[])[] {
  return [headLines(finding, screen), stepLines(finding.failure, screen.colours, screen.width), evidenceLines(finding, screen.colours)];
}

/** Two lines of a terminal with 80 columns. */
const maxHeadlineLength = 160;

/** Returns the message, the place and the code frame, as `check` has them. A race's message is split around the frame. */
function headLines(
  { message, sentences = [message], severity, range, failure, sources: [scenario = ''] }: FindingView,
  { report, colours }: Screen,
): readonly string[] {
  const { path, rule, calls } = failure;
  const label = `${severity}[${rule}]`;
  const [first = '', ...notes] = sentences.map(oneLine);
  const namedBelow = Object.values(calls ?? {}).filter((name) => scenario.includes(name));
  const { headline, overflow } = calls
    ? fitHeadline(first, maxHeadlineLength - `${label}: `.length, namedBelow)
    : { headline: first, overflow: '' };
  const mark = severityColour(colours, severity);
  const { line, column } = regionOf(report, path, range).start;
  const gutter = String(line + 1).length;
  const document = report.documents.get(path);
  return [
    mark(colours.bold(label)) + colours.bold(`: ${headline}`),
    ...(overflow ? [`  ${overflow}`] : []),
    `${' '.repeat(gutter)}${colours.dim('-->')} ${oneLine(path)}:${line}:${column}`,
    ...(document && range.end > range.start ? codeFrame(document, range, { path, gutter, context: 0, colours, mark }).map(maskElixir) : []),
    ...notes.map((note) => `  ${note}`),
  ];
}

function evidenceLines({ failure, sources }: FindingView, colours: Colours, most = Infinity): readonly string[] {
  const { differences, calls, remedy, store, sameCause = [] } = failure;
  // A race's difference may quote a whole struct. Its subject is at the start, and the compared values are at the end.
  const evidence = differences
    .map(oneLine)
    .map((text) => (calls && text.length > 500 ? `${text.slice(0, 200)} … ${text.slice(-100)}` : text));
  const advice = [remedy && `remedy: ${remedy}`, store?.design?.command && `design: ${store.design.command}`];
  return [
    ...[...firstLines(evidence, most), ...advice].flatMap((text) => (text ? `  ${oneLine(text)}` : [])),
    ...sources.map((text) => colours.dim(`  ${oneLine(text)}`)),
    ...sameCause.map((place) => `  same cause: ${oneLine(placeText(place))}`),
  ];
}

/** An assistant pays for every line, so only the first findings have their steps. */
const listLimits = { findings: 15, errors: 50, withSteps: 3, steps: 16, evidence: 8 };

function findingList(findings: readonly FindingView[]): readonly string[] {
  const texts = findings.map((finding, index) => {
    const { failure, severity, message } = finding;
    const head = oneLine(`${placeText(failure)}: ${severity}[${failure.rule}] ${message}`);
    if (index >= listLimits.withSteps) return head;
    const steps = keptSteps(failure, stepList(failure), listLimits.steps, String).map((step) => `  ${oneLine(step)}`);
    return [head, ...steps, ...evidenceLines(finding, noColours, listLimits.evidence)].join('\n');
  });
  const errors = findings.filter(({ severity }) => severity === 'error').length;
  return firstLines(texts, Math.max(listLimits.findings, Math.min(errors, listLimits.errors)));
}

export const firstLines = (lines: readonly string[], most: number, hint = ''): readonly string[] =>
  lines.length <= most ? lines : [...lines.slice(0, most), `… and ${lines.length - most} more${hint}`];
