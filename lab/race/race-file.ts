/** Writes a scenario as a `.race.exs` file. */

import { elixirString, fileStemOf } from '../../core/text/elixir';
import type { Side } from '../history/race';
import { clause } from '../source';
import type { Scenario } from './scenario';

export const raceFileVersion = 1;

/** Undefined if a part has no source text. */
export function raceFileOf(scenario: Scenario, names: Readonly<Record<Side, string>>): { name: string; text: string } | undefined {
  const { prelude, setup, a, b, observe, ignore = [], accept = [], nodes = [], switches, pauseIn = [] } = scenario;
  const setupText = setup?.kind === 'recorded' ? setup.source?.() : setup?.text;
  if (a.text === undefined || b.text === undefined || (setup && setupText === undefined)) return undefined;
  const lines = [
    ...clause('setup', setupText),
    ...clause('a', a.text),
    ...clause('b', b.text === a.text ? undefined : b.text),
    ...clause('observe', observe?.text),
    ...(ignore.length > 0 ? [`  ignore [${ignore.map(elixirString).join(', ')}]`] : []),
    ...accept.filter((kind) => kind !== 'state').map((kind) => `  accept :${kind}, "accepted in the run that wrote this file"`),
    ...(nodes.length === 1 ? [`  nodes ${nodes[0]}`] : []),
    ...(switches === undefined ? [] : [`  switches ${switches}`]),
    ...(pauseIn.length > 0 ? [`  pause_in [${pauseIn.map((name) => `:${name}`).join(', ')}]`] : []),
  ];
  const title = `${names.a} with ${names.a === names.b ? 'itself' : names.b}`;
  const name = fileStemOf([...new Set([names.a, names.b])].map((call) => call.replace(/\/\d+$/, '')).join(' ')) || 'race';
  const sections = [
    `version ${raceFileVersion}`,
    ...(prelude?.text.trim() ? [prelude.text.trim()] : []),
    `race ${elixirString(title)} do\n${lines.join('\n')}\nend`,
  ];
  return { name: `${name}.race.exs`, text: `${sections.join('\n\n')}\n` };
}
