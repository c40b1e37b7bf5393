/** Collects observations from each scenario's runs besides its failures: exceptions, including accepted ones, and the tables written. */

import { getOrCreate } from '../../../core/text/collections';
import type { Answer } from '../../history/race';
import { classOf, isError } from '../../history/result';
import type { Stage } from '../runner';
import type { Scenario } from '../scenario';

export interface ScenarioObservations {
  /** Exceptions, deadlocks and hangs, as phrases such as `a call raises Ecto.ConstraintError`. */
  readonly mishaps: Set<string>;
  readonly tables: Set<string>;
  /** Where a call returned an error: in a serial run (`in turn`), in an interleaving (`overlapping`), or both. */
  readonly refused: Set<'in turn' | 'overlapping'>;
}

/** Whether a call returned an error in an interleaving although none does in a serial order. */
export const refusesOnlyWhenInterleaved = ({ refused }: Pick<ScenarioObservations, 'refused'>): boolean =>
  refused.has('overlapping') && !refused.has('in turn');

const deadlockText = 'the calls deadlock';
const hangText = 'a call never returns';

export const isDeadlockOrHang = (mishap: string): boolean => mishap === deadlockText || mishap === hangText;

function describeAbnormalEnd(answer: Answer): string | undefined {
  if ('value' in answer) return undefined;
  if ('timeout' in answer) return hangText;
  const code = /\bERROR \w{5} \((\w+)\)/.exec(answer.message)?.[1];
  if (code === 'deadlock_detected') return deadlockText;
  return /^(?:exit|throw)$/.test(answer.raised) ? `a call ${answer.raised}s` : `a call raises ${answer.raised}${code ? ` (${code})` : ''}`;
}

export class ObservationLog {
  readonly #all = new Map<string, ScenarioObservations>();

  of({ id }: Scenario): ScenarioObservations {
    return getOrCreate(this.#all, id, () => ({ mishaps: new Set(), tables: new Set(), refused: new Set() }));
  }

  watch(stage: Stage, scenario: Scenario): Stage {
    const { mishaps, tables, refused } = this.of(scenario);
    const run: Stage['run'] = async (request) => {
      const done = await stage.run(request);
      const answers = done.diedAfter === undefined ? [done.answers.a, done.answers.b] : [done.answers.b];
      for (const mishap of answers.flatMap((answer) => (answer && describeAbnormalEnd(answer)) ?? [])) mishaps.add(mishap);
      if (done.diedAfter === undefined && answers.map(classOf).some(isError))
        refused.add(request.order === undefined ? 'overlapping' : 'in turn');
      for (const step of done.steps)
        if (step.effect === 'write') for (const table of [...(step.tables ?? []), ...(step.changed ?? [])]) tables.add(table);
      return done;
    };
    // Inherit instead of spreading, to preserve the stage's getters.
    return Object.assign(Object.create(stage), { run });
  }
}
