/** The scenario interface, and constants that scenarios share. */
import type { Label } from '../../history/drill';
import type { ProjectTraits } from '../cluster/traits';
import type { Stage } from '../stage/stage';

export interface Scenario {
  /** The scenario's typical duration, used to estimate the remaining time. */
  readonly seconds: number;
  /** About how many short cuts a drill with `put` and `get` adds to that. */
  briefCuts?(nodes: number): number;
  /**
   * Boots a new cluster from loaded nodes. If absent, the scenario reuses the previous cluster, or gets a sequentially booted one if there
   * is none or it is damaged or unavailable.
   */
  form?(stage: Stage, labels: readonly Label[]): Promise<void>;
  /** Injects the fault into a healthy cluster, and waits for the oracles' verdict. */
  run?(stage: Stage): Promise<void>;
  /** Returns a reason to skip the scenario for this application, if any. `stage` is undefined until a cluster has formed. */
  obstacle?(traits: ProjectTraits, stage: Stage | undefined): string | undefined;
}

/**
 * How long links stay silent before they are closed to simulate `net_ticktime` expiring. Long enough for a call made in the first two
 * seconds to hit its default 5 s timeout.
 */
export const silenceMs = 7000;
