/** Renders a review as Markdown. Names from the project are escaped, so they are never interpreted as markup. */
import { bullets, codeSpan, joinLines, numberedList, proseMarkdown, table } from '../text/markdown';
import type { Action } from './actions';
import type { FileLine } from './analysed-project';
import type { PartitionTable } from './cut';
import type { ReviewDocument, Section } from './document';
import type { ReviewedDeployment } from './facts';
import type { Answer, Point } from './points';
import { nodeLocalLead, readingListLead, readingListTitle } from './prose';
import { titledChecklistOf } from './second-node';

type ShowPlace = (spot: FileLine) => string;

const plainPlace: ShowPlace = ({ path, line }) => codeSpan(`${path}:${line}`);

/**
 * Renders the review. `whole` appends the evidence. If `terminalRows` is given, it renders the partition table, and the verdict moves to
 * the end, where it stays on screen.
 */
export function reviewMarkdown(
  document: ReviewDocument,
  whole: boolean,
  place: ShowPlace = plainPlace,
  terminalRows?: (cut: PartitionTable) => readonly string[],
): string {
  const { title, cut, answers } = document;
  return joinLines([
    `# ${proseMarkdown(title)}`,
    '',
    ...(terminalRows ? [] : verdictAndActionLines(document, place)),
    ...(whole || !cut.isEvidence ? partitionLines(cut, terminalRows?.(cut) ?? cutTable(cut, place)) : []),
    ...answers.flatMap((answer) => briefLines(answer, place, whole)),
    ...(whole ? evidenceLines(document, place) : ['More: `netsplit review --evidence`.', '']),
    ...(terminalRows ? ['## Verdict', '', ...verdictAndActionLines(document, place)] : []),
    ...readingListLines(document),
  ]);
}

/** Renders a short version for AI assistants. It omits the partition table, and includes the first manual check. */
export function answersMarkdown(document: ReviewDocument): string {
  const answers = document.answers.map((answer) => ({ ...(answer.points[0] && { brief: answer.points[0] }), ...answer }));
  return joinLines([
    ...verdictAndActionLines(document, plainPlace),
    ...answers.flatMap((answer) => briefLines(answer, plainPlace)),
    'More: `netsplit review --evidence`.',
    '',
    ...readingListLines(document),
  ]);
}

function readingListLines({ readingList = [] }: ReviewDocument): readonly string[] {
  if (readingList.length === 0) return [];
  return [
    `## ${readingListTitle}`,
    '',
    readingListLead,
    '',
    ...bullets(readingList.map(({ path, reason }) => `${codeSpan(path)}: ${reason}`)),
  ];
}

function verdictAndActionLines(document: ReviewDocument, place: ShowPlace): readonly string[] {
  const { verdict, actions } = document;
  const item = ({ title, why, fix, command, at, rule }: Action): string =>
    [
      `**${proseMarkdown(title)}** (${place(at)})${rule ? ` ${codeSpan(rule)}` : ''}`,
      ...(why ? [proseMarkdown(why)] : []),
      proseMarkdown(fix),
      ...(command ? [codeSpan(command)] : []),
    ].join('\n   ');
  return [
    `**${proseMarkdown(verdict.text)}**`,
    '',
    ...(actions.length > 0 ? ['## Do first', '', ...numberedList(actions.map(item))] : []),
    ...checklistLines(document, place),
  ];
}

function checklistLines(document: ReviewDocument, place: ShowPlace): readonly string[] {
  const checklist = titledChecklistOf(document);
  if (!checklist) return [];
  const list = bullets(checklist.points.map((point) => pointLine(point, place, false)));
  return [`## ${checklist.title}`, '', ...list, proseMarkdown(checklist.summary), ''];
}

function partitionLines({ caption, rows, others }: PartitionTable, drawn: readonly string[]): readonly string[] {
  const caveats = bullets(rows.flatMap((row) => row.caveats.map(proseMarkdown)));
  return [
    ...(rows.length > 0 ? [`## In a partition: ${caption}`, '', ...drawn, ...caveats] : []),
    ...(others.length > 0 ? [`${nodeLocalLead}: ${proseMarkdown(others.map(({ label }) => label).join(', '))}.`, ''] : []),
  ];
}

function cutTable({ head, rows }: PartitionTable, place: ShowPlace): readonly string[] {
  return table(
    head,
    rows.map(({ label, at, cells }) => [
      pointLine({ text: label, at: at.slice(0, 1) }, place, false),
      ...cells.map(({ text }) => proseMarkdown(text)),
    ]),
  );
}

const briefLines = ({ title, brief }: Answer, place: ShowPlace, whole = false): readonly string[] =>
  brief ? [`## ${title}`, '', pointLine(brief, place, whole), ''] : [];

function evidenceLines({ answers, deployments = [], sides, evidence }: ReviewDocument, place: ShowPlace): readonly string[] {
  const rows = sides.rows.map((cells) => cells.map(proseMarkdown));
  return [
    '## Evidence',
    '',
    ...answers.flatMap((answer) => answerLines(answer, place)),
    ...(deployments.length > 0 ? ['### How the nodes meet', '', ...deployments.flatMap((each) => deploymentLines(each, place))] : []),
    ...(rows.length > 0 ? ['### Every component', '', ...table(sides.head, rows)] : []),
    ...evidence.flatMap((section) => sectionLines(section, place)),
  ];
}

function answerLines({ title, summary, points }: Answer, place: ShowPlace): readonly string[] {
  const lines = points.flatMap((point) => [
    `- ${pointLine(point, place, true)}`,
    ...(point.items ?? []).map((item) => `  - ${pointLine(item, place, true)}`),
  ]);
  return [`### ${title}`, '', proseMarkdown(summary), '', ...lines, ''];
}

const deploymentLines = ({ title, rows }: ReviewedDeployment, place: ShowPlace): readonly string[] =>
  table(
    [proseMarkdown(title), 'Value', 'Source'],
    rows.map(({ label, value, note, at }) => [label, proseMarkdown(value), `${proseMarkdown(note)}${at ? ` (${place(at)})` : ''}`]),
  );

function sectionLines({ title, blocks }: Section, place: ShowPlace): readonly string[] {
  return [
    `### ${proseMarkdown(title)}`,
    '',
    ...blocks.flatMap((block) =>
      typeof block === 'string' ? [proseMarkdown(block), ''] : bullets(block.map((point) => pointLine(point, place, true))),
    ),
  ];
}

/** The maximum number of locations per point when the evidence is not shown. */
const maxPlacesShown = 3;

function pointLine({ text, at = [], severity, rule }: Point, place: ShowPlace, whole: boolean): string {
  const places = (whole ? at : at.slice(0, maxPlacesShown)).map(place);
  const more = at.length > places.length ? [`${at.length - places.length} more`] : [];
  return [
    ...(severity === undefined ? [] : [`**${severity}**`]),
    proseMarkdown(text),
    ...(at.length > 0 ? [`(${[...places, ...more].join(', ')})`] : []),
    ...(rule === undefined ? [] : [codeSpan(rule)]),
  ].join(' ');
}
