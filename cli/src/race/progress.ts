/** Formats the progress events of `netsplit race`, as JSON and for the status line. */

import { countWithNoun } from '../../../core/text/words';
import type { RaceEvent } from '../../../lab/race/result';
import type { ProgressFormatter } from '../lab/progress';
import { jsonResult, jsonScenario } from './json';

export function raceProgressFormatter(): ProgressFormatter<RaceEvent> {
  let failed = 0;
  return {
    isFrequent: true,
    json(event, shown) {
      if (event.type === 'planned') return { scenarios: event.scenarios.map((scenario) => jsonScenario(scenario, shown)) };
      if (event.type === 'started') return { id: event.scenario.id };
      return event.type === 'finished' ? { scenario: jsonResult(event.result, shown), unchecked: event.unchecked } : event;
    },
    status(event) {
      if (event.type === 'finished' && event.result.status === 'failed') failed++;
      return event.type === 'progress' ? [countWithNoun(event.schedules, 'run'), ...(failed > 0 ? [`${failed} failed`] : [])] : [];
    },
  };
}
