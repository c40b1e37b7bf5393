/** Drills that start before their turn, beside those of the working tree. Their results wait until `verify` asks for them. */
import type { Lab } from '../lab';
import type { VersionResults } from './result';

export interface RunHooks {
  onOpen(lab: Lab): void;
  /** See `DrillOptions.onReady`. */
  onReady?(canOverlap: boolean): Promise<void>;
  readonly signal?: AbortSignal;
}

export interface EarlyRun {
  readonly title: string;
  start(hooks: RunHooks): Promise<VersionResults>;
}

export class EarlyRuns {
  readonly #runs = new Map<string, { readonly results: Promise<VersionResults>; readonly labs: readonly Lab[] }>();
  #cancellation = new AbortController();

  /**
   * Compiles for each run in turn, and lets them boot nodes only after the last. Each lab updates the working tree's build, from which no
   * node may load meanwhile.
   */
  async start(runs: readonly EarlyRun[]): Promise<void> {
    this.#cancellation = new AbortController();
    const held: (() => void)[] = [];
    for (const { title, start } of runs) {
      await new Promise<unknown>((next) => {
        const labs: Lab[] = [];
        const onReady = () => new Promise<void>((release) => next(held.push(release)));
        const results = start({ onOpen: (lab) => labs.push(lab), onReady, signal: this.#cancellation.signal });
        this.#runs.set(title, { results, labs });
        results.then(next, next);
      });
    }
    // Let the caller's clusters ask for room first.
    for (const release of held) setImmediate(release);
  }

  /** Returns the results of a run, or `undefined` if it did not start early. */
  resultsOf(title: string, onOpen: RunHooks['onOpen']): Promise<VersionResults> | undefined {
    const run = this.#runs.get(title);
    for (const lab of run?.labs ?? []) onOpen(lab);
    return run?.results;
  }

  /** Resolves when every run has closed its lab. */
  async ended(): Promise<void> {
    await Promise.allSettled([...this.#runs.values()].map(({ results }) => results));
  }

  /** Stops the runs, and forgets their partial results. */
  async cancel(): Promise<void> {
    this.#cancellation.abort();
    await this.ended();
    this.#runs.clear();
  }
}
