/** Runs scenarios in parallel. A lane is a worker with its own nodes and scratch databases that runs one scenario at a time. */
import type { ConnectionUsage } from '../database/isolation';
import type { Machine } from '../nodes/machine';

/** The minimum number of scenarios per lane. With fewer, starting another lane takes longer than it saves. */
const scenariosPerLane = 20;
/** Capped because the CLI judges the runs of all lanes on one thread. */
const maxLanes = 4;
const bytesPerLane = 1e9;

/** Returns how many lanes to run. `connections` is the database server's usage with one lane running. */
export function laneCount(scenarios: number, { cores, bytes }: Machine, connections?: ConnectionUsage): number {
  // Leave half of the free connections to the server's other clients, such as another shard.
  const served = connections ? 1 + connections.free / 2 / connections.own : maxLanes;
  return Math.max(1, Math.floor(Math.min(maxLanes, cores, scenarios / scenariosPerLane, bytes / bytesPerLane, served)));
}

export class Lanes<Lane> {
  readonly #open: Lane[];
  readonly #working = new Set<Promise<unknown>>();
  #onOpen: ((lane: Lane) => void) | undefined;

  /** Once `isShared` says that the lanes use the same outside store, only the first takes more work. */
  constructor(
    first: Lane,
    private readonly isShared = () => false,
  ) {
    this.#open = [first];
  }

  get size(): number {
    return this.all.length;
  }

  get all(): readonly Lane[] {
    return this.#open.slice(0, this.isShared() ? 1 : undefined);
  }

  /** Runs `work` of a lane. If a shared store turns up meanwhile, another lane may have disturbed it, so it runs again, alone. */
  async undisturbed<Result>(work: () => Promise<Result>): Promise<Result> {
    const track = (working: Promise<Result>) => {
      this.#working.add(working);
      return working.finally(() => this.#working.delete(working));
    };
    if (!this.isShared()) {
      const result = await track(work());
      if (!this.isShared() || this.#open.length === 1) return result;
    }
    return track(Promise.allSettled([...this.#working]).then(work));
  }

  /** Adds a lane, which immediately joins a `map` that is in progress. */
  add(lane: Lane): void {
    this.#open.push(lane);
    this.#onOpen?.(lane);
  }

  /** Starts the items in order, each on the next free lane, and returns their results in that order. After an error no more start. */
  async map<Item, Result>(items: readonly Item[], work: (item: Item, lane: Lane) => Promise<Result>): Promise<Result[]> {
    const waiting = [...items.entries()];
    const results: Result[] = [];
    const errors: unknown[] = [];
    const take = (lane: Lane) => (this.all.includes(lane) ? waiting.shift() : undefined);
    const drain = async (lane: Lane): Promise<void> => {
      try {
        for (let next = take(lane); next && errors.length === 0; next = take(lane)) results[next[0]] = await work(next[1], lane);
      } catch (error) {
        errors.push(error);
      }
    };
    const working = this.#open.map(drain);
    this.#onOpen = (lane) => working.push(drain(lane));
    // Not `Promise.all`: `add` may append to `working` during the wait.
    for (const lane of working) await lane;
    if (errors.length > 0) throw errors[0];
    return results;
  }
}
