/** Progress output while the lab runs: a status line on a terminal, an occasional line in a log, or JSON events. */

import { createPathFormatter, type PathFormatter } from '../files/shown-paths';
import type { Host } from '../terminal/host';
import { oneLine } from '../terminal/text';
import { maskJson } from './secrets';

export type LabEvent =
  | { readonly type: 'planned'; readonly root: string }
  | { readonly type: 'started' | 'finished' }
  | { readonly type: 'progress'; readonly finished: number; readonly total: number; readonly remainingMs: number };

/** Formats one command's progress events. */
export interface ProgressFormatter<Event extends LabEvent> {
  /** Whether progress events come many times a second, so that most can be dropped. */
  readonly isFrequent: boolean;
  /** The noun in "Scenario 2 of 5". The default is `Scenario`. */
  readonly unit?: string;
  /** The fields of an event in `--format events`, besides `type`. */
  json(event: Event, shown: PathFormatter): object;
  /** Called for every event of text progress. For a `progress` event, returns the details that end the status line. */
  status(event: Event): readonly string[];
}

export interface LabProgressReporter<Event> {
  /** Shows a notice of what will run, or the name of a slow stage. */
  message(text: string): void;
  /** Updates the progress within the current stage. May be called many times a second. */
  status(text: string): void;
  event(event: Event): void;
  /** Ends the progress, and removes the status line. */
  clear(): void;
}

export function writeEvent(host: Pick<Host, 'stdout'>, event: object): void {
  host.stdout.write(`${JSON.stringify(maskJson(event))}\n`);
}

/** Returns a function that is true at most once per interval, and never during the first. */
function throttle(intervalMs: number): () => boolean {
  let last = performance.now();
  return () => {
    if (performance.now() - last < intervalMs) return false;
    last = performance.now();
    return true;
  };
}

/** Shows the latest stage, with the time since the start, whenever nothing has been shown for `intervalMs`. */
class Heartbeat {
  stage = 'Starting';
  readonly #start = performance.now();
  #shownAt = this.#start;
  readonly #timer: NodeJS.Timeout;

  constructor(
    private readonly intervalMs: number,
    show: (text: string) => void,
  ) {
    this.#timer = setInterval(() => {
      if (!this.isDue) return;
      const seconds = Math.floor((performance.now() - this.#start) / 1000);
      show(`${this.stage} (${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')} elapsed)`);
      this.noteShown();
    }, 1000).unref();
  }

  get isDue(): boolean {
    return performance.now() - this.#shownAt >= this.intervalMs;
  }

  /** Restarts the interval. `message` becomes the current stage unless it ends in a period, which marks a notice. */
  noteShown(message?: string): void {
    this.#shownAt = performance.now();
    if (message && !message.endsWith('.')) this.stage = message;
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}

export function createEventProgress<Event extends LabEvent>(
  host: Host,
  { isFrequent, json }: ProgressFormatter<Event>,
): LabProgressReporter<Event> {
  const isDue = throttle(isFrequent ? 250 : 0);
  let shown: PathFormatter = (file) => file;
  const message = (text: string) => writeEvent(host, { type: 'message', text });
  const isStatusDue = throttle(5000);
  return {
    message,
    status: (text) => isStatusDue() && message(text),
    event(event) {
      const { type } = event;
      if (event.type === 'planned') shown = createPathFormatter(host.cwd, event.root);
      if (type !== 'progress' || isDue()) writeEvent(host, { type, ...(type === 'planned' && { version: 1 }), ...json(event, shown) });
    },
    clear() {},
  };
}

/** Shows progress on stderr. The first message, which announces what will run, appears even if `isQuiet`. */
export function createTextProgress<Event extends LabEvent>(
  host: Host,
  formatter: ProgressFormatter<Event>,
  isQuiet: boolean,
): LabProgressReporter<Event> {
  const { statusLine, note } = host;
  const show = (text: string) => (statusLine ? statusLine.show(text) : note(oneLine(text)));
  // CI systems stop a job that is silent for long.
  const heartbeat = new Heartbeat(statusLine ? 900 : 15_000, (text) => isQuiet || show(text));
  let messages = 0;
  return {
    clear() {
      heartbeat.stop();
      statusLine?.erase();
    },
    message(text) {
      if (messages++ === 0 || !isQuiet) note(text);
      heartbeat.noteShown(text);
    },
    status(text) {
      heartbeat.stage = text;
    },
    event(event) {
      const details = formatter.status(event);
      if (event.type !== 'progress' || isQuiet) return;
      const { finished, total, remainingMs } = event;
      const left = remainingMs < 90_000 ? `${Math.ceil(remainingMs / 1000)} s` : `${Math.round(remainingMs / 60_000)} min`;
      // The details come last, because a narrow terminal cuts the line off.
      const parts = [
        `${formatter.unit ?? 'Scenario'} ${Math.min(finished + 1, total)} of ${total}`,
        ...(remainingMs >= 1000 ? [`about ${left} left`] : []),
        ...details,
      ];
      heartbeat.stage = parts.join(', ');
      if (!statusLine && !heartbeat.isDue) return;
      show(heartbeat.stage);
      heartbeat.noteShown();
    },
  };
}
