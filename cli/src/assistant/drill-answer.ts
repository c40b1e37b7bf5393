/** Formats the JSON of `netsplit drill` as the answer of the MCP tool `drill`. */

import { readsText } from '../../../core/lab/sides';
import type { Measurement } from '../../../core/picture/types';
import { truncateLine } from '../../../core/text/words';
import type { DrillFailure, DrillResult, DrillStep } from '../../../lab/drill/result';
import type { Place } from '../../../lab/history/place';
import type { ScriptCall } from '../../../lab/history/script';
import { keptDrillSteps } from '../drill/kept-steps';
import { withoutMiddle } from '../lab/text';
import { oneLine, printableLines } from '../terminal/text';
import { answerLimits, findingsAndSummary, type JsonLabReport, limitLineCount } from './lab-answer';

export type JsonDrillFailure = Omit<DrillFailure, 'place' | 'steps' | 'possibleCauses' | 'repetitions'> &
  Place & {
    readonly steps: readonly (Omit<DrillStep, 'place'> & Partial<Place>)[];
  };

interface JsonDrills extends JsonLabReport<{ readonly drill: JsonDrillFailure }> {
  readonly drills: readonly (Pick<DrillResult, 'scenarios' | 'coverage' | 'consistency'> & {
    readonly name: string;
    readonly answers?: readonly (Pick<ScriptCall, 'node' | 'text' | 'outcome' | 'answer'> & Place)[];
  })[];
}

export function drillAnswer(report: JsonDrills, notes: string): string {
  const { drills } = report;
  const summaries = drills.map(({ name, scenarios, coverage, consistency, answers = [] }) => {
    const outcomes = scenarios.map(({ scenario, status }) => `${scenario} ${status.replace('-', ' ')}`).join(', ');
    const remarks = scenarios.flatMap(({ scenario, status, reason, notes: own }) =>
      status === 'failed' ? [] : [...(reason && !notes.includes(reason) ? [reason] : []), ...own].map((note) => `${scenario}: ${note}`),
    );
    // After a failure, omit the results of the scripted calls: the failure's steps already include them.
    const returned = (scenarios.some(({ status }) => status === 'failed') ? [] : answers).map(({ line, node, text, outcome, answer }) =>
      oneLine(`line ${line}, on ${node}: ${truncateLine(text, 80)} ${outcome} ${truncateLine(answer, 120)}`),
    );
    return [
      `${drills.length > 1 ? `${name}: ` : ''}${outcomes}.`,
      ...(consistency ? consistencyLines(consistency) : []),
      ...limitLineCount(remarks, answerLimits.lines),
      ...withoutMiddle(returned, answerLimits.steps, String),
      ...limitLineCount(coverage, answerLimits.lines),
    ].join('\n');
  });
  const lines = findingsAndSummary(report, notes, ({ drill: failure }) => ({ ...failure, details: drillDetails(failure) }));
  return printableLines([...lines, ...limitLineCount(summaries, answerLimits.lines)].join('\n'));
}

function consistencyLines({ headline, sides, conclusion }: Measurement): readonly string[] {
  const rows = sides.map((side) =>
    oneLine(`During the cut, ${side.role} (${side.nodes.join(', ')}): reads ${readsText(side)}, writes ${side.writes}.`),
  );
  return [headline, ...rows, conclusion];
}

export function drillDetails({ scenario, runs, steps, details }: JsonDrillFailure): readonly string[] {
  const rows = steps.map(({ at, node, text, path, line }) => ({
    text: `${(at / 1000).toFixed(1)}s ${node ? `${node}: ` : ''}${text}`,
    where: path ? ` ${path}:${line}` : '',
  }));
  return [
    `In ${scenario}, ${runs.failed} of ${runs.of} runs:`,
    ...keptDrillSteps(scenario, rows, answerLimits.steps, (text) => ({ text, where: '' })).map(({ text, where }) => text + where),
    ...limitLineCount(details, answerLimits.lines),
  ];
}
