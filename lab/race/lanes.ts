/** Runs scenarios side by side. A lane has its own nodes and scratch databases, and runs one scenario at a time. */
import type { Connections } from '../database/isolation';
import type { Machine } from '../nodes/machine';

/** With fewer, a lane takes longer to start than it saves. */
const scenariosPerLane = 20;
/** The CLI judges the runs of all lanes on one thread. */
const mostLanes = 4;
const bytesPerLane = 1e9;

/** `connections` are those of the database server while one lane runs. */
export function laneCount(scenarios: number, { cores, bytes }: Machine, connections?: Connections): number {
  // Half of the free ones are left to the server's other users, such as another shard.
  const served = connections ? 1 + connections.free / 2 / connections.own : mostLanes;
  return Math.max(1, Math.floor(Math.min(mostLanes, cores, scenarios / scenariosPerLane, bytes / bytesPerLane, served)));
}

export class Lanes<Lane> {
  readonly #open: Lane[];
  #onOpen: ((lane: Lane) => void) | undefined;

  constructor(first: Lane) {
    this.#open = [first];
  }

  get size(): number {
    return this.#open.length;
  }

  get all(): readonly Lane[] {
    return [...this.#open];
  }

  /** It takes part in the work that is under way. */
  add(lane: Lane): void {
    this.#open.push(lane);
    this.#onOpen?.(lane);
  }

  /** Starts the items in order, each on the next free lane, and returns their results in that order. After an error no more start. */
  async map<Item, Result>(items: readonly Item[], work: (item: Item, lane: Lane) => Promise<Result>): Promise<Result[]> {
    const waiting = [...items.entries()];
    const results: Result[] = [];
    const errors: unknown[] = [];
    const drain = async (lane: Lane): Promise<void> => {
      try {
        for (let next = waiting.shift(); next && errors.length === 0; next = waiting.shift()) results[next[0]] = await work(next[1], lane);
      } catch (error) {
        errors.push(error);
      }
    };
    const working = this.#open.map(drain);
    this.#onOpen = (lane) => working.push(drain(lane));
    // The list grows meanwhile.
    for (const lane of working) await lane;
    if (errors.length > 0) throw errors[0];
    return results;
  }
}
