/** Renders a diagnosis for a terminal. Any text may come from a log, so control characters are made printable before colours are added. */

import { countWithNoun } from '../../../core/text/words';
import {
  type Cause,
  cannotTellOpening,
  type Diagnosis,
  type NodeView,
  type Observation,
  textWithRule,
  tiedCausesWarning,
  withPlace,
} from '../../../doctor/diagnosis';
import type { PathFormatter } from '../files/shown-paths';
import { describeFindings, type Summary, severities } from '../output/report';
import { type Colours, oneLine, printableLines } from '../terminal/text';
import type { DeploymentSummary } from './project';

export interface FullDiagnosis extends Diagnosis {
  /** Present only when a project is diagnosed without logs. */
  readonly deployments?: readonly DeploymentSummary[];
}

/** Without `--all`, causes after this many are listed by title alone if they are only `possible`. */
const causesShownInFull = 3;

const noCauseMessages: Readonly<Record<Diagnosis['source'], string>> = {
  project: 'No contradiction found in the files. They cannot show the network or the secrets.',
  log: 'No known cause in this log.',
  probe: 'No cause found in the running cluster.',
  symptom: 'No cause found.',
};

function describeNoCause({ source, checked, cannotTell }: Diagnosis): string {
  if (!checked) return noCauseMessages[source];
  if (cannotTell) {
    const { headline, action } = cannotTellOpening(cannotTell);
    return `${oneLine(headline)}. ${action} ${checked.isNothing ? 'Nothing was checked. ' : ''}${oneLine(checked.text)}`;
  }
  const verdict = !checked.isNothing
    ? noCauseMessages[source]
    : source === 'log'
      ? 'No known cause in this log, but nothing was checked.'
      : 'Nothing was checked.';
  return `${verdict} ${oneLine(checked.text)}`;
}

/** The summary line: `1 error, 2 info. 3 causes.` */
export function describeDiagnosis(diagnosis: Diagnosis, summary: Summary): string {
  if (diagnosis.causes.length === 0) return describeNoCause(diagnosis);
  const reported = severities.reduce((sum, severity) => sum + summary[severity], 0);
  return `${describeFindings(summary)}${reported > 0 ? ` ${countWithNoun(reported, 'cause')}.` : ''}`;
}

/** Rewrites the diagnosis's project-relative paths for display. */
export function withShownPaths(diagnosis: FullDiagnosis, shown: PathFormatter): FullDiagnosis {
  const { causes, unknown, toCheck, deployments = [] } = diagnosis;
  const moved = <Item extends Pick<Observation, 'place'>>(item: Item): Item =>
    item.place ? { ...item, place: { ...item.place, path: shown(item.place.path) } } : item;
  return {
    ...diagnosis,
    causes: causes.map((cause) => ({ ...cause, evidence: cause.evidence.map(moved) })),
    deployments: deployments.map((deployment) => ({ ...deployment, rows: deployment.rows.map(moved) })),
    unknown: toCheck?.map(moved).map(withPlace) ?? unknown,
  };
}

export function diagnosisText(
  diagnosis: FullDiagnosis,
  colours: Colours,
  showsAll: boolean,
  conclusion = describeNoCause(diagnosis),
): string {
  const { source, checked, cannotTell, causes, unknown, nodes = [], deployments = [] } = diagnosis;
  const inFull = causes.filter(({ likelihood }, index) => showsAll || index < causesShownInFull || likelihood !== 'possible');
  const others = causes.filter((cause) => !inFull.includes(cause));
  const list = (heading: string, items: readonly string[]) =>
    items.length > 0 ? [[colours.bold(heading), ...items.map((item) => `  - ${oneLine(item)}`)]] : [];
  const undecided = tiedCausesWarning(diagnosis);
  const summary = (causes.length + unknown.length > 0 || checked?.isNothing || cannotTell ? colours.bold : colours.green)(conclusion);
  const details = [
    ...(cannotTell && causes.length === 0
      ? [
          ...list('What the files do not show', cannotTell.missing),
          [colours.bold('Ask a running node'), `  ${colours.cyan(cannotTell.probe)}`],
        ]
      : []),
    ...(undecided ? [[colours.bold(undecided)]] : []),
    ...inFull.map((cause, index) => causeLines(cause, index + 1, colours)),
    ...list(
      'Also possible (`--all` shows how to confirm them)',
      others.map(({ title }) => title),
    ),
    ...list(source === 'project' ? 'To check' : 'Not known', unknown),
    ...list('Nodes', nodes.map(nodeText)),
    ...deployments.map((deployment) => deploymentLines(deployment, colours)),
  ];
  const [top] = causes;
  const blocks = top ? [...details, [`${summary} ${topCause(top, undecided !== undefined, colours)}`]] : [[summary], ...details];
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

/** Repeats the top cause at the end of the report, because by then it has scrolled off the screen. */
function topCause({ title, likelihood = 'certain', fix }: Cause, isTied: boolean, colours: Colours): string {
  const label =
    likelihood === 'certain'
      ? 'Top cause'
      : isTied
        ? 'Several causes fit; confirm this one first'
        : `Top cause (${likelihood}; confirm it first)`;
  return `${colours.bold(`${label}: ${oneLine(title)}.`)} ${oneLine(fix)}`;
}

function deploymentLines({ title, rows }: DeploymentSummary, colours: Colours): readonly string[] {
  const width = Math.max(...rows.map(({ label }) => label.length));
  return [
    colours.bold(`How the nodes meet: ${oneLine(title)}`),
    ...rows.map(({ label, value, note, place }) => {
      const origin = [note, place && `${place.path}:${place.line}`].filter(Boolean).join(', ');
      return `  ${label.padEnd(width)}  ${oneLine(value)}  ${colours.dim(`(${oneLine(origin)})`)}`;
    }),
  ];
}

function nodeText({ name, sees, notes }: NodeView): string {
  const view = sees === undefined ? 'view unknown' : `sees ${sees.join(', ') || 'no other node'}`;
  return `${name}: ${[view, ...notes].join('; ')}`;
}

function causeLines(cause: Cause, rank: number, colours: Colours): readonly string[] {
  const { id, title, likelihood = 'certain', why, evidence, confirm, fix } = cause;
  const colour = { certain: colours.red, likely: colours.yellow, possible: colours.blue }[likelihood];
  const note = (label: string, text: string) => `   ${colours.dim('=')} ${colours.bold(label)}: ${oneLine(text)}`;
  return [
    `${rank}. ${colour(colours.bold(`${cause.likelihood ?? 'cause'}[${id}]`))}${colours.bold(`: ${oneLine(title)}`)}`,
    `   ${oneLine(why)}`,
    ...evidence.map((observation) => `   ${colours.dim('-->')} ${observationText(observation, colours)}`),
    note(
      'confirm',
      confirm.language === 'sh'
        ? `in a shell${confirm.on ? ` on the host of ${confirm.on}` : ''}, run`
        : `in IEx on ${confirm.on ?? 'a node'}, run`,
    ),
    ...printableLines(confirm.command)
      .split('\n')
      .map((line) => `       ${colours.cyan(line)}`),
    note('if so', confirm.shows),
    note('fix', fix),
  ];
}

export function observationText(observation: Observation, colours: Colours): string {
  const { log, place } = observation;
  const inLog = log && (log.file === undefined ? `line ${log.line}` : `${log.file}:${log.line}`);
  const where = place ? `${place.path}:${place.line}` : inLog;
  const times = log && log.count > 1 ? colours.dim(` (${log.count} times)`) : '';
  return `${where === undefined ? '' : `${oneLine(where)}: `}${oneLine(textWithRule(observation))}${times}`;
}
