/** Writes a scenario as a `.race.exs` file. */

import { elixirString, fileStemOf } from '../../core/text/elixir';
import type { Side } from '../history/race';
import { formatClauseLines } from '../source';
import type { FailureKind, Scenario } from './scenario';

/** The kinds of failure that a run saw and did not report, each with the reason. */
export type AcceptedFailures = ReadonlyMap<FailureKind, string>;

/**
 * Returns the name and text of a race file for the scenario, or `undefined` if a part cannot be printed as source. The file tests either
 * the crash or the interleaving, not both, so that it passes once this one failure is fixed.
 */
export function raceFileOf(
  scenario: Scenario,
  names: Readonly<Record<Side, string>>,
  accepted: AcceptedFailures = new Map(),
): { name: string; text: string } | undefined {
  const { prelude, setup, a, b, observe, ignore = [], nodes = [], switches, pauseIn = [] } = scenario;
  const setupText = setup?.kind === 'recorded' ? setup.source?.() : setup?.text;
  if (a.text === undefined || b.text === undefined || (setup && setupText === undefined)) return undefined;
  const isCrash = scenario.crashes === 'only';
  const version = isCrash || scenario.hasEffects ? 2 : 1;
  const lines = [
    ...formatClauseLines('setup', setupText),
    ...formatClauseLines(isCrash ? 'crash' : 'a', a.text),
    ...formatClauseLines('b', isCrash || b.text === a.text ? undefined : b.text),
    ...formatClauseLines('observe', observe?.text),
    ...(ignore.length > 0 ? [`  ignore [${ignore.map(elixirString).join(', ')}]`] : []),
    ...[...accepted].map(([kind, reason]) => `  accept :${kind}, ${elixirString(reason)}`),
    ...(nodes.length === 1 ? [`  nodes ${nodes[0]}`] : []),
    ...(switches === undefined || isCrash ? [] : [`  switches ${switches}`]),
    ...(pauseIn.length > 0 ? [`  pause_in [${pauseIn.map((name) => `:${name}`).join(', ')}]`] : []),
    ...(version > 1 && !isCrash ? ['  crashes false'] : []),
  ];
  const calls = isCrash ? [names.a] : [...new Set([names.a, names.b])];
  const title = `${names.a} with ${isCrash ? 'a crash and a retry' : (calls[1] ?? 'itself')}${scenario.derived === 'limit' ? ', one below a limit' : ''}`;
  const stem = fileStemOf(calls.map((call) => call.replace(/\/\d+$/, '')).join(' ')) || 'race';
  const sections = [
    `version ${version}`,
    ...(prelude?.text.trim() ? [prelude.text.trim()] : []),
    `race ${elixirString(title)} do\n${lines.join('\n')}\nend`,
  ];
  return { name: `${stem}${isCrash ? '_crash' : ''}.race.exs`, text: `${sections.join('\n\n')}\n` };
}
