/** The tool `drill`: its arguments as a command line, and its answer from the command's JSON. See docs/drill.md. */
import type { DrillFailure, DrillResult, DrillStep } from '../../../lab/drill/result';
import type { Place } from '../../../lab/history/place';
import { Failure } from '../failure';
import { withoutMiddle } from '../lab/text';
import { printableLines } from '../terminal/text';
import { type Call, type LabRequest, runLab } from './lab';
import { capped, findingsAndSummary, type JsonLab, most } from './lab-answer';
import { twoNodesAnswer } from './two-nodes-answer';

export interface DrillRequest extends LabRequest {
  readonly fromTests?: boolean | undefined;
  readonly since?: string | undefined;
  readonly findFixes?: boolean | undefined;
  readonly scenarios?: readonly string[] | undefined;
  readonly nodes?: number | undefined;
  readonly split?: readonly number[] | undefined;
  readonly repeat?: number | undefined;
  readonly settle?: number | undefined;
  readonly setup?: string | undefined;
  readonly observe?: string | undefined;
  readonly write?: string | undefined;
  readonly atMostOne?: string | undefined;
  readonly eventually?: string | undefined;
  readonly consoleName?: string | undefined;
}

type JsonFailure = Omit<DrillFailure, 'place' | 'steps'> &
  Place & { readonly steps: readonly (Omit<DrillStep, 'place'> & Partial<Place>)[] };

interface JsonDrills extends JsonLab<{ readonly drill: JsonFailure }> {
  readonly drills: readonly (Pick<DrillResult, 'scenarios' | 'coverage'> & { readonly name: string })[];
}

export async function drill(request: DrillRequest, call: Call): Promise<string> {
  const { scenarios, nodes, split, repeat, settle, setup, observe, write, atMostOne, eventually, consoleName } = request;
  const { fromTests, since, findFixes } = request;
  if (!fromTests && (since || findFixes)) throw new Failure('`since` and `findFixes` require `fromTests`.');
  const [stray] =
    Object.entries({ nodes, split, repeat, settle, setup, observe, write, atMostOne, eventually, consoleName }).find(
      ([, value]) => value,
    ) ?? [];
  if (fromTests && stray) throw new Failure(`\`fromTests\` cannot be combined with \`${stray}\`.`);
  if (fromTests && scenarios && scenarios.join() !== 'rolling')
    throw new Failure('With `fromTests`, `scenarios` can only be `["rolling"]`.');
  const values = {
    'changed-since': since,
    scenario: scenarios?.join(),
    nodes,
    split: split?.join(),
    repeat,
    settle,
    setup,
    observe,
    write,
    'at-most-one': atMostOne,
    eventually,
    'console-name': consoleName,
  };
  const flags = Object.entries(values).flatMap(([flag, value]) => (value ? [`--${flag}=${value}`] : []));
  if (fromTests) return runLab(['drill', '--from-tests', ...flags, ...(findFixes ? ['--diff'] : [])], request, call, twoNodesAnswer);
  return runLab(['drill', ...flags], request, call, drillAnswer);
}

function drillAnswer(report: JsonDrills, notes: string): string {
  const { drills } = report;
  const summaries = drills.map(({ name, scenarios, coverage }) => {
    const outcomes = scenarios.map(({ scenario, status }) => `${scenario} ${status.replace('-', ' ')}`).join(', ');
    return [`${drills.length > 1 ? `${name}: ` : ''}${outcomes}.`, ...capped(coverage, most.lines)].join('\n');
  });
  const lines = findingsAndSummary(report, notes, ({ drill: failure }) => ({ ...failure, details: detailsOf(failure) }));
  return printableLines([...lines, ...capped(summaries, most.lines)].join('\n'));
}

function detailsOf({ scenario, runs, steps, details }: JsonFailure): readonly string[] {
  const lines = steps.map(
    ({ at, node, text, path, line }) => `${(at / 1000).toFixed(1)}s ${node ? `${node}: ` : ''}${text}${path ? ` ${path}:${line}` : ''}`,
  );
  return [
    `In ${scenario}, ${runs.failed} of ${runs.of} runs:`,
    ...withoutMiddle(lines, most.steps, String),
    ...capped(details, most.lines),
  ];
}
