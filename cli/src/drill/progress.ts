/** Formats the progress events of `netsplit drill`, as JSON and for the status line. */

import type { DrillProgress } from '../../../lab/drill/result';
import type { DrillHistory } from '../../../lab/history/drill';
import type { ProgressFormatter } from '../lab/progress';
import type { JudgedDrill } from './findings';
import { jsonDrill, jsonOutline } from './json';

export function drillProgressFormatter(judge: (history: DrillHistory) => JudgedDrill): ProgressFormatter<DrillProgress> {
  return {
    isFrequent: false,
    json(event, shown) {
      if (event.type === 'planned') return { scenarios: event.drills.map((drill) => jsonOutline(drill, shown)) };
      if (event.type === 'started') return { id: event.drill.id };
      return event.type === 'finished' ? { scenario: jsonDrill(judge(event.history), shown) } : event;
    },
    status: (event) => (event.type === 'progress' ? [event.text.replace(/\.$/, '')] : []),
  };
}
