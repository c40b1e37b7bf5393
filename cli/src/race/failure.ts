/** Renders one failure of `netsplit race` as text or JSON. */
import { callName, idleRetryLabel } from '../../../core/lab/race-calls';
import type { RaceFailure, ShownStep } from '../../../lab/race/result';
import type { PathFormatter } from '../files/shown-paths';
import { jsonPlace } from '../lab/findings';
import { findingHead } from '../lab/text';
import type { Report } from '../output/report';
import { type Colours, oneLine } from '../terminal/text';
import { adviceForFailure } from './failure-advice';
import type { RaceFinding } from './findings';
import { splitMessage } from './headline';
import { abbreviateSteps } from './kept-steps';

const maxStepsShown = 40;
const maxOtherScenariosShown = 3;
/** Two lines of a terminal with 80 columns. */
const maxHeadlineLength = 160;

/** A difference may quote a whole struct. Its subject is at the start, and the compared values are at the end. */
const withoutLongMiddle = (text: string): string => (text.length > 500 ? `${text.slice(0, 200)} … ${text.slice(-100)}` : text);

export function findingText(
  report: Report,
  path: string,
  finding: RaceFinding,
  shown: PathFormatter,
  colours: Colours,
  width: number,
): string {
  const { failure, occurrences } = finding;
  const all = occurrences.map(
    ({
      source: {
        scenario: { name, place },
      },
    }) => (place ? `${name} (${shown(place.path)}:${place.line})` : name),
  );
  const names = [...new Set(all)];
  const advice = adviceForFailure(failure);
  return [
    ...headLines(report, path, finding, names[0] ?? '', colours),
    '',
    ...stepLines(failure, shown, colours, width),
    '',
    ...failure.differences.map((text) => `  ${withoutLongMiddle(oneLine(text))}`),
    ...(advice ? [`  remedy: ${oneLine(advice)}`] : []),
    colours.dim(
      `  scenario: ${oneLine(names[0] ?? '')}${names.length > 1 ? `, and ${names.length - 1} more ${finding.samePlaces?.length ? 'with this cause' : 'at this line'}` : ''}`,
    ),
    ...names.slice(1, 1 + maxOtherScenariosShown).map((name) => colours.dim(`    ${oneLine(name)}`)),
    ...(finding.samePlaces ?? []).map(({ path: file, line }) => `  same cause: ${oneLine(shown(file))}:${line}`),
  ].join('\n');
}

/** Returns the headline, the code frame, and then the message's other sentences. `scenario` is the name that is printed below them. */
function headLines(report: Report, path: string, finding: RaceFinding, scenario: string, colours: Colours): readonly string[] {
  const { severity, rule, message, failure } = finding;
  const room = maxHeadlineLength - `${severity}[${rule.id}]: `.length;
  const namedBelow = [failure.calls.a, failure.calls.b].filter((name) => scenario.includes(name));
  const { headline, overflow, notes } = splitMessage(oneLine(message), room, namedBelow);
  const [title = '', ...frame] = findingHead(report, path, { ...finding, message: headline }, colours);
  return [title, ...(overflow ? [`  ${overflow}`] : []), ...frame, ...notes.map((note) => `  ${note}`)];
}

/**
 * Lays out the steps in one column per call. Source locations go beside each step if they fit, otherwise in a third column. A step that ran
 * outside the call's own process names its process.
 */
export function stepLines(
  { steps, nodes, isRetry }: RaceFailure,
  shown: PathFormatter,
  colours: Colours,
  width: number,
): readonly string[] {
  const rows = steps.map(({ side, node, process, label, place, dies }, index) => {
    const elsewhere = nodes === 2 && node !== side ? ` on node ${node}` : '';
    const what = oneLine(process === undefined ? label : `${label} (in ${process}${elsewhere})`);
    return {
      number: String(index + 1),
      side,
      what: dies ? `✕ ${what}` : what,
      where: place ? oneLine(`${shown(place.path)}:${place.line}`) : '',
    };
  });
  if (isRetry && !steps.some(({ side }) => side === 'b')) rows.push({ number: '', side: 'b', what: `(${idleRetryLabel})`, where: '' });
  const kept = abbreviateSteps(rows, steps, maxStepsShown, (what) => ({ number: '', side: 'a' as const, what, where: '' }));
  const widest = (side: string, part: 'what' | 'where') =>
    Math.max(0, ...kept.filter((row) => row.side === side).map((row) => row[part].length));
  const [a, b] = [columnTitleOf('a', nodes, isRetry), columnTitleOf('b', nodes, isRetry)];
  const gutter = String(rows.length).length + 2;
  const widthOf = (side: string) => widest(side, 'what') + 2 + widest(side, 'where');
  const beside = Math.max(a.length, widthOf('a')) + 3;
  const fits = gutter + 2 + beside + widthOf('b') <= width;
  const indent = fits ? beside : Math.max(a.length, widest('a', 'what')) + 3;
  const endOf = (side: string) => (fits && side === 'a' ? widest('a', 'what') : indent + widest('b', 'what'));
  return [
    colours.bold(`${' '.repeat(gutter + 2)}${a.padEnd(indent)}${b}`),
    ...kept.map(({ number, side, what, where }) => {
      const step = ' '.repeat(side === 'b' ? indent : 0) + what;
      return `${colours.dim(number.padStart(gutter))}  ${where === '' ? step : `${step.padEnd(endOf(side))}  ${colours.dim(where)}`}`;
    }),
  ];
}

function columnTitleOf(side: ShownStep['side'], nodes: number, isRetry: boolean | undefined): string {
  if (nodes === 2) return isRetry ? `${callName(side, isRetry)}, on node ${side}` : `node ${side}`;
  return `${callName(side, isRetry)}${side === 'a' ? ', on one node' : ''}`;
}

export function jsonFailure(failure: RaceFailure, shown: PathFormatter): object {
  const {
    place,
    write,
    conflicts: _conflicts,
    steps,
    rank: _,
    differsInAmount: _amount,
    callsDiffer: _calls,
    evidence: _evidence,
    run: _run,
    raceFile,
    ...rest
  } = failure;
  const remedy = adviceForFailure(failure);
  return {
    ...rest,
    ...(remedy && { remedy }),
    ...(raceFile && !rest.raceFileWithheld && { raceFile }),
    ...jsonPlace(place, shown),
    ...(write && { write: jsonPlace(write, shown) }),
    steps: steps.map(({ place: at, ...step }) => ({ ...step, ...jsonPlace(at, shown) })),
  };
}
