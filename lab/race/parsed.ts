/** Turns the blocks of a race file into scenarios. */

import { limits } from '../../core/text/limits';
import type { LabNode } from '../nodes/node';
import { request } from '../nodes/protocol';
import { maskSource } from '../oracles/race/secrets';
import type { ParsedSource, ParseResult } from '../written';
import type { FailureKind, Scenario, Source } from './scenario';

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

export const parse = request<{ text: string; limits: typeof limits }, ParseResult<ParsedRaceBlock>>('Netsplit.Race.RaceFile', 'parse');

export const oneLine = ({ text }: Source): string => maskSource(text.trim().replace(/\s+/g, ' '));

/** Numbers duplicate ids. Secrets are masked in names, so calls that differ only in a secret would share an id. */
export function withDistinctIds(scenarios: readonly Scenario[]): readonly Scenario[] {
  return scenarios.map((scenario, index) =>
    scenarios.findIndex(({ id }) => id === scenario.id) === index ? scenario : { ...scenario, id: `${scenario.id} (${index + 1})` },
  );
}

/** Every pair of the calls, and each call with itself. */
export function allPairs(calls: readonly Source[]): readonly (readonly [Source, Source])[] {
  const distinct = [...new Map(calls.map((call) => [call.text, call])).values()];
  return distinct.flatMap((a, index) => distinct.slice(index).map((b) => [a, b] as const));
}

/** In a list of calls, crash each call only in its pair with itself, so that it is checked once. */
export const crashSettingOf = (a: Source, b: Source, isOfList: boolean): Pick<Scenario, 'crashes'> =>
  isOfList && a.text !== b.text ? {} : { crashes: 'also' };

/** Returns the scenario of a race file that `raceFileOf` wrote. `file` is the path that its places get. */
export async function savedScenarioOf(text: string, file: string, node: LabNode): Promise<Scenario | undefined> {
  const parsed = await node.call(parse, { text, limits });
  return 'blocks' in parsed ? parsed.blocks.flatMap((race) => scenariosOf(race, parsed.prelude, file))[0] : undefined;
}

export function scenariosOf(race: ParsedRaceBlock, prelude: ParsedSource, file: string): readonly Scenario[] {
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
