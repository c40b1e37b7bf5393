/**
 * Control runs for a deploy: the same restarts with only the old version, and with only the new. They run only if a cluster with both
 * versions has a problem.
 */
import type { DrillHistory } from '../../history/drill';
import type { Version } from '../../history/versions';
import { suspectedClashesOf } from '../../oracles/drill/mixed-versions';
import type { Rollout } from '../stage/stage';

export class SingleVersionControls {
  #running: Promise<unknown> | undefined;
  /** The highest number of node replacements in any mixed-version cluster. */
  #replaced = 0;
  /**
   * How many replacements the controls need to reproduce the problems: `#replaced` when the latest one was found, or its current value if
   * any is `lasting`.
   */
  #needed = 0;
  #suspects = 0;
  #haveMixturesEnded = false;

  constructor(
    private readonly history: DrillHistory,
    /** Whether there is capacity to run the controls concurrently with other clusters. */
    private readonly hasRoom: boolean,
    /** Runs one control. Must not reject. */
    private readonly run: (roll: Rollout) => Promise<void>,
  ) {}

  /** Returns the rollout for a mixed-version cluster, which tracks its progress and may start the controls. */
  mixed(): Rollout {
    let replaced = 0;
    const goesOn = () => {
      this.#replaced = Math.max(this.#replaced, ++replaced);
      this.#review();
      if (this.hasRoom) this.#startIfNeeded();
      return true;
    };
    return { from: 'old', to: 'new', goesOn };
  }

  /** Runs any needed controls to completion. Call after the mixed-version clusters have ended. */
  async finish(): Promise<void> {
    this.#haveMixturesEnded = true;
    this.#review();
    this.#startIfNeeded();
    await this.#running;
  }

  #review(): void {
    const suspects = this.history.clusters.flatMap((timeline) => suspectedClashesOf(this.history, timeline));
    // A problem that outlasted a recovery wait may depend on which node a process happens to run on. To give the controls the same chance
    // of hitting it, they make as many replacements as the mixed clusters.
    if (suspects.length > this.#suspects || suspects.some(({ lasting }) => lasting)) this.#needed = this.#replaced;
    this.#suspects = suspects.length;
  }

  #startIfNeeded(): void {
    if (this.#running || this.#suspects === 0) return;
    const old = this.#runAlone('old');
    this.#running = Promise.all([old, this.hasRoom ? this.#runAlone('new') : old.then(() => this.#runAlone('new'))]);
  }

  #runAlone(version: Version): Promise<void> {
    let replaced = 0;
    const goesOn = () => ++replaced <= Math.max(this.#needed, this.history.drill.nodes) || !this.#haveMixturesEnded;
    return this.run({ from: version, to: version, goesOn });
  }
}
