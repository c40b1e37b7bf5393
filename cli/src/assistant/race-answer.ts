/** Formats the JSON of `netsplit race` as the answer of the MCP tool `race`. */

import { callName, idleRetryLabel } from '../../../core/lab/race-calls';
import type { Place } from '../../../lab/history/place';
import type { RejectedEdit } from '../../../lab/race/proof/edit';
import type { RaceFailure, ScenarioResult, ShownStep } from '../../../lab/race/result';
import { unifiedDiff } from '../check/patch';
import { abbreviateSteps } from '../race/kept-steps';
import { oneLine, printableLines } from '../terminal/text';
import { answerLimits, findingsAndSummary, type JsonLabReport, limitLineCount } from './lab-answer';

type JsonStep = Omit<ShownStep, 'place'> & Partial<Place>;

export type JsonRaceFailure = Pick<RaceFailure, 'message' | 'nodes' | 'isRetry' | 'differences'> &
  Place & { readonly steps: readonly JsonStep[] };

interface JsonUnracedWrites extends Partial<Place> {
  readonly statements: number;
  readonly because: string;
  readonly detail?: string;
  readonly name?: string;
  readonly tables: readonly string[];
}

export interface JsonFix {
  readonly title?: string;
  readonly proof?: string;
  readonly caveats?: readonly string[];
  readonly curedBy?: Place;
  readonly tried: readonly RejectedEdit[];
  readonly withheld?: {
    readonly title: string;
    readonly verdict: string;
    readonly reason: string;
    readonly caveats: readonly string[];
    readonly hunks: string;
  };
  readonly stopped?: string;
  readonly remedy?: string;
}

export interface JsonEdits {
  readonly edits?: readonly { readonly path: string; readonly before: string | null; readonly after: string }[];
}

interface JsonRace
  extends JsonLabReport<{ readonly race: JsonRaceFailure & { readonly fix?: JsonFix; readonly order?: number } }>,
    JsonEdits {
  readonly scenarios?: readonly (Pick<ScenarioResult, 'status' | 'returned'> & { readonly name: string })[];
  readonly unexercised: readonly { readonly name: string }[];
  readonly coverage: readonly string[];
  readonly writes?: { readonly leftOut: readonly JsonUnracedWrites[] };
}

export function raceAnswer(report: JsonRace, notes: string): string {
  const names = report.unexercised.map(({ name }) => name);
  const leftOut = report.writes?.leftOut ?? [];
  const passes = (report.scenarios ?? []).flatMap(({ name, status, returned }) =>
    status === 'passed' && returned ? oneLine(`Passed: ${name}. One after the other, a returned ${returned.a} and b ${returned.b}.`) : [],
  );
  // Drop the "Left out" lines: the complete list is appended below.
  const coverage = report.coverage.filter((line) => !line.startsWith('Left out ('));
  const findings = [...report.findings].sort((a, b) => (a.race.order ?? 0) - (b.race.order ?? 0));
  return printableLines(
    [
      ...findingsAndSummary({ ...report, findings }, notes, ({ race }) => ({ ...race, details: raceDetails(race) })),
      ...report.findings.flatMap(({ race }) =>
        race.fix ? [oneLine(describeFixResult(race, race.fix)), ...withheldFixLines(race.fix)] : [],
      ),
      ...patchLines(report),
      ...limitLineCount(passes, answerLimits.findings),
      ...limitLineCount(coverage, answerLimits.lines + 4),
      ...leftOut.map(unracedWritesLine),
      ...(names.length > 0 ? [`Never exercised: ${names.join(', ')}`] : []),
    ].join('\n'),
  );
}

export function describeFixResult({ path, line }: Place, { title, proof, caveats = [], curedBy, tried, stopped, remedy }: JsonFix): string {
  if (curedBy) return `${path}:${line}: the fix for ${curedBy.path}:${curedBy.line} also covers this.`;
  if (title) return [`${path}:${line}: fix: ${title}.`, proof, ...caveats].join(' ');
  const rejected = tried.map((each) => `Tried "${each.title}": ${each.reason}`);
  return [`${path}:${line}: no fix${stopped ? `: ${stopped}` : '.'}`, ...rejected, ...(remedy ? [`By hand: ${remedy}`] : [])].join(' ');
}

function withheldFixLines({ withheld }: JsonFix): readonly string[] {
  if (!withheld) return [];
  const { verdict, title, caveats, hunks } = withheld;
  return [oneLine([`${verdict}, so ask the user before applying "${title}".`, ...caveats].join(' ')), hunks];
}

export function patchLines({ edits = [] }: JsonEdits): readonly string[] {
  const patches = edits.map(({ path, before, after }) =>
    unifiedDiff({ target: { file: path, shown: path }, before: before ?? undefined, after }),
  );
  return patches.length > 0 ? ['No file was changed. The edits:', patches.join('').replaceAll('\r\n', '\n').replace(/\n$/, '')] : [];
}

function unracedWritesLine({ statements, because, detail, name, path, line, tables }: JsonUnracedWrites): string {
  const where = [name, path && `${path}:${line}`, tables.length > 0 && `on ${tables.join(', ')}`].filter(Boolean).join(' ');
  return oneLine(`Left out (${statements}): ${where}, because ${because}${detail ? `: ${detail}` : '.'}`);
}

export function raceDetails({ steps, nodes, isRetry, differences }: JsonRaceFailure): readonly string[] {
  const lines = steps.map(({ side, node, process, label, path, line }, index) => {
    const where = process === undefined ? '' : ` (in ${process}${nodes === 2 ? ` on node ${node}` : ''})`;
    return `${index + 1}. ${isRetry ? callName(side, isRetry) : side}: ${label}${where}${path === undefined ? '' : ` ${path}:${line}`}`;
  });
  return [
    `${isRetry ? 'One call and its retry' : 'Calls a and b'}, on ${nodes === 2 ? 'nodes a and b' : 'one node'}:`,
    ...abbreviateSteps(lines, steps, answerLimits.steps, String),
    ...(isRetry && !steps.some(({ side }) => side === 'b') ? [`The retry ${idleRetryLabel}.`] : []),
    ...limitLineCount(differences, answerLimits.lines),
  ];
}
