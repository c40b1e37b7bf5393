/** Scenarios that the user wrote: on the command line, or in race files. */

import { limits } from '../../core/text/limits';
import { type FileArgument, findProjectScenarioFiles, type OnMisnamed, readScenarioFile, scenarioFilesIn } from '../written';
import { allPairs, crashSettingOf, oneLine, parse, scenariosOf, withDistinctIds } from './parsed';
import type { Planner } from './race';
import type { Scenario, Source } from './scenario';

export interface CommandLineCalls {
  readonly setup?: string | undefined;
  readonly calls: readonly string[];
  readonly observe?: string | undefined;
}

/** Plans scenarios for command-line calls. One call races with itself, two race with each other, and three or more race in all pairs. */
export function planCalls({ setup, calls, observe }: CommandLineCalls): Planner {
  const source = (text: string): Source => ({ kind: 'source', text });
  const [a, b = a, ...more] = calls.map(source);
  const pairs = a && b && more.length === 0 ? [[a, b] as const] : allPairs(calls.map(source));
  const scenarios = pairs.map(([first, second]): Scenario => {
    const name = `${oneLine(first)} with ${first.text === second.text ? 'itself' : oneLine(second)}`;
    const parts = { ...(setup !== undefined && { setup: source(setup) }), ...(observe !== undefined && { observe: source(observe) }) };
    const isOfList = pairs.length > 1;
    return { id: name, name, a: first, b: second, ...parts, isOfList, hasEffects: true, ...crashSettingOf(first, second, isOfList) };
  });
  return async () => ({ scenarios: withDistinctIds(scenarios) });
}

export const findRaceFiles = (root: string, children?: readonly string[], onMisnamed?: OnMisnamed) =>
  findProjectScenarioFiles('race', root, children, onMisnamed);
export const raceFilesIn = (directory: string, onMisnamed?: OnMisnamed) => scenarioFilesIn('race', directory, onMisnamed);

export function planFiles(files: readonly FileArgument[]): Planner {
  return async ({ lab, node }) => {
    const scenarios = new Map<string, Scenario>();
    for (const file of files) {
      const { shown, prelude, blocks } = await readScenarioFile('race', lab.project.root, file, async (text) =>
        (await node()).call(parse, { text, limits }),
      );
      for (const scenario of blocks.flatMap((race) => withDistinctIds(scenariosOf(race, prelude, shown))))
        scenarios.set(scenario.id, scenario);
    }
    return { scenarios: [...scenarios.values()] };
  };
}
