/** Drills that the user wrote: on the command line, or in drill files. */

import { limits } from '../../core/text/limits';
import type { ExpressionName, Invariant, ScenarioName } from '../history/drill';
import type { LabNode } from '../nodes/node';
import { request } from '../nodes/protocol';
import {
  type FileArgument,
  findProjectScenarioFiles,
  type OnMisnamed,
  type ParsedSource,
  type ParseResult,
  readScenarioFile,
  scenarioFilesIn,
} from '../written';
import type { DrillPlanner } from './drill';
import { scenarioNames } from './scenarios/index';
import type { Call, DrillSpec, Expression, Script } from './spec';

interface ParsedDrill
  extends Pick<DrillSpec, 'nodes' | 'split' | 'scenarios' | 'repeat' | 'keys' | 'from' | 'consistency'>,
    Partial<Record<ExpressionName, ParsedSource>> {
  readonly name: string;
  readonly line: number;
  /** In milliseconds. */
  readonly settle?: number;
  readonly console_name?: string;
  readonly node_names?: readonly string[];
  readonly accept_unavailable?: string;
  readonly steps?: Omit<Script, 'expression'> & { readonly expression: ParsedSource };
  readonly calls?: readonly (Omit<Call, 'expression'> & { readonly expression: ParsedSource })[];
  readonly invariants: readonly (Pick<Invariant, 'kind' | 'name'> & { readonly expression: ParsedSource })[];
}

const parse = request<{ text: string; scenarios: readonly ScenarioName[]; limits: typeof limits }, ParseResult<ParsedDrill>>(
  'Netsplit.Drill.DrillFile',
  'parse',
);

export const findDrillFiles = (root: string, children?: readonly string[], onMisnamed?: OnMisnamed) =>
  findProjectScenarioFiles('drill', root, children, onMisnamed);
export const drillFilesIn = (directory: string, onMisnamed?: OnMisnamed) => scenarioFilesIn('drill', directory, onMisnamed);

/** Plans a command-line drill as is. Its expressions are validated when the first node compiles them, before the application starts. */
export function planExpressions(spec: DrillSpec): DrillPlanner {
  return async () => [spec];
}

export function planDrillFiles(files: readonly FileArgument[]): DrillPlanner {
  return async (lab) => {
    const [node] = (await lab.boot(1)) as [LabNode];
    try {
      const specs = new Map<string, DrillSpec>();
      for (const file of files) {
        const { shown, prelude, blocks } = await readScenarioFile('drill', lab.project.root, file, (text) =>
          node.call(parse, { text, scenarios: scenarioNames, limits }),
        );
        for (const drill of blocks) specs.set(`${shown}:${drill.name}`, specOf(drill, prelude, shown));
      }
      return [...specs.values()];
    } finally {
      await node.stop();
    }
  };
}

function specOf(
  {
    line,
    settle,
    console_name,
    node_names,
    accept_unavailable,
    steps,
    setup,
    observe,
    write,
    put,
    get,
    invariants,
    calls,
    ...settings
  }: ParsedDrill,
  prelude: ParsedSource,
  path: string,
): DrillSpec {
  const expressionOf = ({ line, ...code }: ParsedSource): Required<Expression> => ({ ...code, place: { path, line } });
  return {
    ...settings,
    place: { path, line },
    prelude: expressionOf(prelude),
    invariants: invariants.map((invariant) => ({ ...invariant, expression: expressionOf(invariant.expression) })),
    ...(calls && { calls: calls.map((call) => ({ ...call, expression: expressionOf(call.expression) })) }),
    ...(settle !== undefined && { settleMs: settle }),
    ...(console_name !== undefined && { consoleName: console_name }),
    ...(node_names && { nodeNames: node_names }),
    ...(accept_unavailable && { acceptUnavailable: accept_unavailable }),
    ...(steps && {
      script: { ...steps, expression: expressionOf(steps.expression) },
      scenarios: [...new Set(['steps' as const, ...(settings.scenarios ?? [])])],
    }),
    ...(setup && { setup: expressionOf(setup) }),
    ...(observe && { observe: expressionOf(observe) }),
    ...(put && { put: expressionOf(put) }),
    ...(get && { get: expressionOf(get) }),
    ...(write && { write: expressionOf(write) }),
  };
}
