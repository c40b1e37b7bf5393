/** A review as Markdown. Names from the project are never Markdown themselves. */
import { bullets, codeSpan, joinLines, proseMarkdown, table } from '../text/markdown';
import { enumerated } from '../text/words';
import type { ReviewDocument, Section } from './document';
import type { ReviewedDeployment } from './facts';
import type { Answer, Point } from './points';
import type { Spot } from './reading';

type ShowPlace = (spot: Spot) => string;

const plainPlace: ShowPlace = ({ path, line }) => codeSpan(`${path}:${line}`);

/** The answers and what each side of a partition has; with `evidence` also all that they are based on. */
export function reviewMarkdown(
  { title, answers, sides, deployments = [], evidence }: ReviewDocument,
  whole: boolean,
  place: ShowPlace = plainPlace,
): string {
  return joinLines([
    `# ${proseMarkdown(title)}`,
    '',
    ...answers.flatMap((answer) => answerLines(answer, place, whole)),
    ...deploymentLines(deployments, place, whole),
    ...(sides.rows.length > 0
      ? [
          '## Behaviour on each side of a partition',
          '',
          ...(sides.note === undefined ? [] : [sides.note, '']),
          ...table(
            sides.head,
            sides.rows.map((cells) => cells.map(proseMarkdown)),
          ),
        ]
      : []),
    ...(whole
      ? ['## Evidence', '', ...evidence.flatMap((section) => sectionLines(section, place))]
      : ['To list every component, location and finding, run `netsplit review --evidence`.']),
  ]);
}

const mostWords = 400;

/** The answers alone, for assistants. The longest lists are shortened until it fits, and say so. */
export function answersMarkdown(answers: readonly Answer[], most = 10): string {
  const brief = ({ points }: Answer): readonly Point[] =>
    points.length <= most ? points : [...points.slice(0, most - 1), { text: 'More: `netsplit review`.' }];
  const text = joinLines(answers.flatMap((answer) => answerLines({ ...answer, points: brief(answer) }, plainPlace, false)));
  return most > 2 && text.split(/\s+/).length > mostWords ? answersMarkdown(answers, most - 1) : text;
}

function answerLines({ title, summary, points }: Answer, place: ShowPlace, whole: boolean): readonly string[] {
  const lines = points.flatMap((point) => [
    `- ${pointLine(point, place, whole)}`,
    ...(whole ? (point.items ?? []) : []).map((item) => `  - ${pointLine(item, place, whole)}`),
  ]);
  return [`## ${title}`, '', proseMarkdown(summary), '', ...(lines.length > 0 ? [...lines, ''] : [])];
}

/** Deployments that are shown without the evidence. */
const mostDeployments = 2;

function deploymentLines(deployments: readonly ReviewedDeployment[], place: ShowPlace, whole: boolean): readonly string[] {
  if (deployments.length === 0) return [];
  const shown = whole ? deployments : deployments.slice(0, mostDeployments);
  const others = deployments.slice(shown.length).map(({ title }) => title);
  return [
    '## How the nodes meet',
    '',
    ...shown.flatMap(({ title, rows }) =>
      table(
        [proseMarkdown(title), 'Value', 'Source'],
        rows.map(({ label, value, note, at }) => [label, proseMarkdown(value), `${proseMarkdown(note)}${at ? ` (${place(at)})` : ''}`]),
      ),
    ),
    ...(others.length > 0 ? [proseMarkdown(`With \`--evidence\` also: ${enumerated(others)}.`), ''] : []),
  ];
}

function sectionLines({ title, blocks }: Section, place: ShowPlace): readonly string[] {
  return [
    `### ${proseMarkdown(title)}`,
    '',
    ...blocks.flatMap((block) =>
      typeof block === 'string' ? [proseMarkdown(block), ''] : bullets(block.map((point) => pointLine(point, place, true))),
    ),
  ];
}

/** Places that are listed without the evidence. */
const mostPlaces = 3;

function pointLine({ text, at = [], severity, rule }: Point, place: ShowPlace, whole: boolean): string {
  const places = (whole ? at : at.slice(0, mostPlaces)).map(place);
  const more = at.length > places.length ? [`${at.length - places.length} more`] : [];
  return [
    ...(severity === undefined ? [] : [`**${severity}**`]),
    proseMarkdown(text),
    ...(at.length > 0 ? [`(${[...places, ...more].join(', ')})`] : []),
    ...(rule === undefined ? [] : [codeSpan(rule)]),
  ].join(' ');
}
