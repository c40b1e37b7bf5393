/** Scenarios that the user wrote: on the command line, or in race files. */

import { limits } from '../../core/text/limits';
import { request } from '../nodes/protocol';
import { maskSource } from '../oracles/race/secrets';
import {
  type FileArgument,
  findProjectScenarioFiles,
  type OnMisnamed,
  type ParsedSource,
  type ParseResult,
  readScenarioFile,
  scenarioFilesIn,
} from '../written';
import type { Planner } from './race';
import type { FailureKind, Scenario, Source } from './scenario';

export interface CommandLineCalls {
  readonly setup?: string | undefined;
  readonly calls: readonly string[];
  readonly observe?: string | undefined;
}

interface ParsedRaceBlock extends Partial<Record<'setup' | 'a' | 'b' | 'crash' | 'observe', ParsedSource>> {
  readonly name: string;
  readonly line: number;
  readonly version: 1 | 2;
  readonly crashes?: boolean;
  readonly calls?: readonly ParsedSource[];
  readonly ignore?: readonly string[];
  readonly accept?: readonly FailureKind[];
  readonly accept_unavailable?: string;
  readonly nodes?: 1 | 2;
  readonly switches?: number;
  readonly pause_in?: readonly string[];
}

const parse = request<{ text: string; limits: typeof limits }, ParseResult<ParsedRaceBlock>>('Netsplit.Race.RaceFile', 'parse');

const oneLine = ({ text }: Source): string => maskSource(text.trim().replace(/\s+/g, ' '));

/** Numbers duplicate ids. Secrets are masked in names, so calls that differ only in a secret would share an id. */
function withDistinctIds(scenarios: readonly Scenario[]): readonly Scenario[] {
  return scenarios.map((scenario, index) =>
    scenarios.findIndex(({ id }) => id === scenario.id) === index ? scenario : { ...scenario, id: `${scenario.id} (${index + 1})` },
  );
}

/** Every pair of the calls, and each call with itself. */
function allPairs(calls: readonly Source[]): readonly (readonly [Source, Source])[] {
  const distinct = [...new Map(calls.map((call) => [call.text, call])).values()];
  return distinct.flatMap((a, index) => distinct.slice(index).map((b) => [a, b] as const));
}

/** In a list of calls, crash each call only in its pair with itself, so that it is checked once. */
const crashSettingOf = (a: Source, b: Source, isOfList: boolean): Pick<Scenario, 'crashes'> =>
  isOfList && a.text !== b.text ? {} : { crashes: 'also' };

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

export const findRaceFiles = (root: string, onMisnamed?: OnMisnamed) => findProjectScenarioFiles('race', root, onMisnamed);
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

function scenariosOf(race: ParsedRaceBlock, prelude: ParsedSource, file: string): readonly Scenario[] {
  const source = ({ line, ...code }: ParsedSource): Source => ({ kind: 'source', ...code, place: { path: file, line } });
  const { setup, crash, a = crash, b = a, calls = [], observe, ignore, accept, nodes, switches, pause_in: pauseIn } = race;
  const { version, crashes = version > 1 } = race;
  const pairs = a && b ? [[source(a), source(b)] as const] : allPairs(calls.map(source));
  return pairs.map(([first, second]) => {
    const name = a ? race.name : `${race.name}: ${oneLine(first)} with ${first === second ? 'itself' : oneLine(second)}`;
    return {
      id: `${file}:${name}`,
      name,
      place: { path: file, line: race.line },
      prelude: source(prelude),
      a: first,
      b: second,
      isOfList: pairs.length > 1,
      ...(version > 1 && { hasEffects: true }),
      ...(crash ? { crashes: 'only' as const } : crashes && crashSettingOf(first, second, pairs.length > 1)),
      ...(setup && { setup: source(setup) }),
      ...(observe && { observe: source(observe) }),
      ...(ignore && { ignore }),
      ...(accept && { accept }),
      ...(race.accept_unavailable && { acceptUnavailable: race.accept_unavailable }),
      ...(nodes && { nodes: [nodes] }),
      ...(switches && { switches }),
      ...(pauseIn && { pauseIn }),
    };
  });
}
