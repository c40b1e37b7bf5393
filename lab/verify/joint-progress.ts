/** Adds up the progress of the runs that overlap, so that the status line does not jump between them. */
import { joinWithAnd } from '../../core/text/words';
import type { VerifyProgress } from './result';

type Counts = Pick<VerifyProgress, 'finished' | 'total' | 'remainingMs'>;

export class JointProgress {
  readonly #running = new Map<string, Counts>();
  /** The scenarios of runs that have ended while others go on. */
  #ended = 0;

  /** Runs that overlap share a pool, so the `remainingMs` of each covers all. */
  update(title: string, counts: Counts): VerifyProgress {
    this.#running.set(title, counts);
    const sum = (key: keyof Counts) => [...this.#running.values()].reduce((total, each) => total + each[key], this.#ended);
    const text = joinWithAnd([...this.#running.keys()]);
    return { type: 'progress', finished: sum('finished'), total: sum('total'), remainingMs: counts.remainingMs, text };
  }

  end(title: string): void {
    this.#ended += this.#running.get(title)?.total ?? 0;
    this.#running.delete(title);
    if (this.#running.size === 0) this.#ended = 0;
  }
}
