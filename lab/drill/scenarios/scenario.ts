/** What a scenario is, and what several of them share. */
import type { Label } from '../../history/drill';
import type { Stage } from '../stage';
import type { Traits } from '../traits';

export interface Scenario {
  /** How long it usually takes, for the estimate of the remaining time. */
  readonly seconds: number;
  /** Starts a new cluster from loaded nodes. A scenario without this goes on with the previous cluster, if that is undamaged. */
  form?(stage: Stage, labels: readonly Label[]): Promise<void>;
  /** Injects the fault into a healthy cluster, and has it judged. */
  run?(stage: Stage): Promise<void>;
  /** Why it cannot apply to this application. `stage` is absent before a cluster has formed. */
  obstacle?(traits: Traits, stage: Stage | undefined): string | undefined;
}

/** Outlasts the 5 s default of a call that begins within its first two seconds. The end of `net_ticktime` is then played by closing the links. */
export const silenceMs = 7000;
