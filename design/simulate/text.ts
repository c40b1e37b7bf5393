/** A run as text, for a terminal. */

import { formatSeconds } from '../../core/text/words';
import { faultScripts } from './fault-scripts';
import { fileKind } from './file/protocols';
import { kindTitle } from './kinds';
import { modelForScenario } from './scenario-for';
import type { Scenario, Trace } from './types';
import type { Verdict } from './verdict';

const verdictWords = { kept: 'Safe', broken: 'Unsafe', open: 'Undecided' } as const;

/** Formats the verdict: `Unsafe: Bob and Carl both bought the last socks.` */
export function headlineOf({ state, summary, twoOwners }: Verdict): string {
  return `${twoOwners ? 'Two owners, by design' : verdictWords[state]}: ${summary}`;
}

export function titleOf(scenario: Scenario): string {
  const { title } = modelForScenario(scenario);
  return scenario.name ?? (scenario.kind === fileKind ? title : `${kindTitle(scenario.kind)}: ${title}`);
}

export function descriptionOf(scenario: Scenario): string {
  return scenario.description ?? faultScripts[scenario.story ?? '']?.about ?? modelForScenario(scenario).about;
}

/** Renders the timestamped events, followed by the verdict. */
export function renderText(scenario: Scenario, trace: Trace, verdict: Verdict): string {
  const lines = [
    titleOf(scenario),
    descriptionOf(scenario),
    '',
    ...trace.frames.flatMap(({ at, events }) =>
      events.map((event, index) => `${(index === 0 ? formatSeconds(at) : '').padStart(6)}  ${event}`),
    ),
    '',
    headlineOf(verdict),
    verdict.text,
    ...(verdict.service === '' ? [] : [verdict.service]),
  ];
  return `${lines.join('\n')}\n`;
}
