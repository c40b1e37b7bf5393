/** Formats the JSON of `netsplit drill --from-tests` as the answer of the MCP tool `drill` with `fromTests`. */

import type { Place } from '../../../lab/history/place';
import type { ShownStep, StoreFailure } from '../../../lab/two-nodes/result';
import { withoutMiddle } from '../lab/text';
import { oneLine, printableLines } from '../terminal/text';
import { answerLimits, findingsAndSummary, type JsonLabReport, limitLineCount } from './lab-answer';
import { describeFixResult, type JsonEdits, type JsonFix, patchLines } from './race-answer';

interface JsonFailure extends Place, Pick<StoreFailure, 'message' | 'details' | 'test'> {
  readonly steps: readonly (Omit<ShownStep, 'place'> & Partial<Place>)[];
  readonly remedy: string;
  readonly hasEdit?: boolean;
  readonly fix?: JsonFix;
}

interface JsonTestDrill extends JsonLabReport<{ readonly twoNodes: JsonFailure }>, JsonEdits {
  readonly coverage: readonly string[];
}

export function twoNodesAnswer(report: JsonTestDrill, notes: string): string {
  return printableLines(
    [
      ...findingsAndSummary(report, notes, ({ twoNodes }) => ({ ...twoNodes, details: detailsOf(twoNodes) })),
      ...limitLineCount(report.coverage, 4 * answerLimits.lines),
      ...report.findings.flatMap(({ twoNodes }) => (twoNodes.fix ? oneLine(describeFixResult(twoNodes, twoNodes.fix)) : [])),
      ...patchLines(report),
      ...(report.findings.length > 0 ? ['To check a fix, repeat this call: `verify` runs the tests on one node only.'] : []),
    ].join('\n'),
  );
}

function detailsOf({ test, steps, details, remedy, hasEdit }: JsonFailure): readonly string[] {
  const lines = steps.map(
    ({ node, text, path, line }, index) => `${index + 1}. ${node ? `node ${node}: ` : ''}${text}${path ? ` ${path}:${line}` : ''}`,
  );
  return [
    `In "${test.name}" (${test.path}:${test.line}):`,
    ...withoutMiddle(lines, answerLimits.steps, String),
    ...limitLineCount(details, answerLimits.lines),
    `Remedy: ${remedy}${hasEdit ? ' `findFixes` tries an edit.' : ''}`,
  ];
}
