/** Records one cluster's timestamped events, and provides waits that abort when the cluster stops. */
import { setTimeout as delay } from 'node:timers/promises';
import type { DrillEvent } from '../../history/drill';

type Untimed<Event> = Event extends unknown ? Omit<Event, 'at'> : never;

export class Recorder {
  readonly events: DrillEvent[] = [];
  readonly #began = performance.now();
  readonly #closing = new AbortController();
  /** Aborted when the drill stops or the cluster is closed. */
  readonly signal: AbortSignal;

  constructor(drill: AbortSignal) {
    this.signal = AbortSignal.any([drill, this.#closing.signal]);
  }

  now(): number {
    return Math.round(performance.now() - this.#began);
  }

  /** Appends an event. Once the cluster stops, only `scenario-end` is kept, since node exits are then caused by the teardown. */
  record(event: Untimed<DrillEvent>): void {
    if (!this.signal.aborted || event.type === 'scenario-end') this.events.push({ at: this.now(), ...event });
  }

  async sleep(ms: number): Promise<void> {
    await delay(ms, undefined, { signal: this.signal }).catch(() => this.signal.throwIfAborted());
  }

  /** Awaits `work`, but rejects as soon as the cluster stops. */
  race<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const abort = () => reject(this.signal.reason);
      if (this.signal.aborted) abort();
      this.signal.addEventListener('abort', abort, { once: true });
      work.then(resolve, reject).finally(() => this.signal.removeEventListener('abort', abort));
    });
  }

  protected stopRecording(): void {
    this.#closing.abort(new Error('The cluster is closed.'));
  }
}
