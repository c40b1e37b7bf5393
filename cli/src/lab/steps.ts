/** Lays out the steps of a failure for a terminal: a column for each call or node, or a drill's timeline. */
import { callName, idleRetryLabel } from '../../../core/lab/race-calls';
import type { FailureView, Side } from '../../../core/picture/view';
import { hasIdleRetry, placeText } from '../../../core/picture/view-lines';
import { countWithNoun, formatSeconds } from '../../../core/text/words';
import { type Colours, oneLine } from '../terminal/text';

export function stepLines(failure: FailureView, colours: Colours, width: number): readonly string[] {
  if (failure.test) return nodeColumns(failure, colours, width);
  return failure.calls ? callColumns(failure, colours, width) : timeline(failure, colours);
}

/** Shortens a list to `most` steps by replacing its middle with `gap('… 12 steps')`. */
function withoutMiddle<Line>(lines: readonly Line[], most: number, gap: (text: string) => Line): readonly Line[] {
  if (lines.length <= most) return lines;
  return [...lines.slice(0, most / 2), gap(`… ${countWithNoun(lines.length - most, 'step')}`), ...lines.slice(-most / 2)];
}

/** A script's calls are the evidence for its failure, so it gets more rows than a built-in scenario. */
const maxScriptSteps = 40;

/**
 * Shortens `lines`, which correspond to the failure's steps, to about `most`. A crash and the steps next to it are always kept. From the
 * middle of a script, the faults and the first call at each place are kept too.
 */
export function keptSteps<Line>(
  { steps, scenario }: FailureView,
  lines: readonly Line[],
  most: number,
  gap: (text: string) => Line,
): readonly Line[] {
  const retry = steps.findIndex(({ dies }) => dies) + 1;
  if (retry > 0 && lines.length > most)
    return [lines.slice(0, retry), lines.slice(retry)].flatMap((run) => withoutMiddle(run, most / 2, gap));
  if (scenario !== 'steps') return withoutMiddle(lines, most, gap);
  const places = steps.map(placeText);
  const middle = [...places.keys()].slice(maxScriptSteps / 2, -maxScriptSteps / 2);
  const essential = middle.filter((at) => !places[at] || places.indexOf(places[at]) === at).slice(-maxScriptSteps);
  const omitted = new Set(middle.filter((at) => !essential.includes(at)));
  let gapLength = 0;
  return lines.flatMap((line, at) => {
    gapLength = omitted.has(at) ? gapLength + 1 : 0;
    if (gapLength === 0) return [line];
    return omitted.has(at + 1) ? [] : [gap(`… ${countWithNoun(gapLength, 'step')}`)];
  });
}

/** Places go beside each step if they fit, otherwise in a third column. */
function callColumns(failure: FailureView, colours: Colours, width: number): readonly string[] {
  const { steps, nodes, isRetry } = failure;
  const rows = steps.map((step, index) => {
    const { side, node, process, label, dies } = step;
    const elsewhere = nodes === 2 && node !== side ? ` on node ${node}` : '';
    const what = oneLine(process === undefined ? label : `${label} (in ${process}${elsewhere})`);
    return { number: String(index + 1), side, what: dies ? `✕ ${what}` : what, where: oneLine(placeText(step)) };
  });
  if (hasIdleRetry(failure)) rows.push({ number: '', side: 'b', what: `(${idleRetryLabel})`, where: '' });
  const kept = keptSteps(failure, rows, 40, (what) => ({ number: '', side: 'a' as const, what, where: '' }));
  const widest = (side: Side, part: 'what' | 'where') => Math.max(0, ...kept.map((row) => (row.side === side ? row[part].length : 0)));
  const titleOf = (side: Side) => {
    if (nodes === 2) return isRetry ? `${callName(side, isRetry)}, on node ${side}` : `node ${side}`;
    return `${callName(side, isRetry)}${side === 'a' ? ', on one node' : ''}`;
  };
  const gutter = String(rows.length).length + 2;
  const widthOf = (side: Side) => widest(side, 'what') + 2 + widest(side, 'where');
  const beside = Math.max(titleOf('a').length, widthOf('a')) + 3;
  const fits = gutter + 2 + beside + widthOf('b') <= width;
  const indent = fits ? beside : Math.max(titleOf('a').length, widest('a', 'what')) + 3;
  return [
    colours.bold(`${' '.repeat(gutter + 2)}${titleOf('a').padEnd(indent)}${titleOf('b')}`),
    ...kept.map(({ number, side, what, where }) => {
      const step = ' '.repeat(side === 'b' ? indent : 0) + what;
      const end = fits && side === 'a' ? widest('a', 'what') : indent + widest('b', 'what');
      return `${colours.dim(number.padStart(gutter))}  ${where === '' ? step : `${step.padEnd(end)}  ${colours.dim(where)}`}`;
    }),
  ];
}

/** A test's steps are sentences, so each is wrapped within its column. */
function nodeColumns({ steps }: FailureView, colours: Colours, width: number): readonly string[] {
  const gutter = String(steps.length).length + 2;
  const most = Math.max(20, Math.floor((Math.min(width, 120) - gutter - 5) / 2));
  const piece = new RegExp(String.raw`\S.{0,${most - 1}}(?= |$)|\S+`, 'g');
  const rows = steps.flatMap((step, index) => {
    const [label, where, side] = [oneLine(step.label), oneLine(placeText(step)), step.isRestart ? undefined : step.side];
    const lines = side ? (`${label}  ${where}`.match(piece) ?? []) : [`── ${label} ──`];
    return lines.map((line, row) => ({ number: row === 0 ? String(index + 1) : '', side, line: line.trimEnd(), where }));
  });
  const indent = Math.max('node a'.length, ...rows.map(({ side, line }) => (side === 'a' ? Math.min(line.length, most) : 0))) + 3;
  return [
    colours.bold(`${' '.repeat(gutter + 2)}${'node a'.padEnd(indent)}node b`),
    ...rows.map(
      ({ number, side, line, where }) =>
        `${colours.dim(number.padStart(gutter))}  ${' '.repeat(side === 'b' ? indent : 0)}${line.replace(where, (text) => colours.dim(text))}`,
    ),
  ];
}

function timeline(failure: FailureView, colours: Colours): readonly string[] {
  const rows = failure.steps.map((step) => ({
    time: formatSeconds(step.at ?? 0),
    node: oneLine(step.node ?? ''),
    text: oneLine(step.label) + (step.path ? `  ${colours.dim(oneLine(placeText(step)))}` : ''),
  }));
  const kept = keptSteps(failure, rows, 30, (text) => ({ time: '', node: '', text }));
  const widest = (part: 'time' | 'node') => Math.max(0, ...kept.map((row) => row[part].length));
  return kept.map(
    ({ time, node, text }) =>
      `  ${colours.dim(time.padStart(widest('time')))}  ${colours.bold(node.padEnd(widest('node')))}${widest('node') > 0 ? '  ' : ''}${text}`,
  );
}
