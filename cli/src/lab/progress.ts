/** Progress output while the lab runs: a status line on a terminal, an occasional line in a log, or JSON events. */

import { isFor } from '../../../core/lab/advice';
import { positionText, type RunProgress, timeLeftText } from '../../../core/lab/progress';
import { countWithNoun } from '../../../core/text/words';
import type { Scenario } from '../../../lab/race/scenario';
import { createPathFormatter, type PathFormatter } from '../files/shown-paths';
import type { Host } from '../terminal/host';
import { oneLine } from '../terminal/text';
import { jsonOutline } from './findings';
import { maskJson } from './secrets';

/** The end of a race or a drill. Only a race has its `result` yet: a drill is judged later. */
export interface FinishedEvent {
  readonly type: 'finished';
  readonly result?: { readonly status: string };
}

export type LabEvent<Finished> =
  | { readonly type: 'planned'; readonly root: string; readonly scenarios: readonly Pick<Scenario, 'id' | 'name' | 'place'>[] }
  | { readonly type: 'started'; readonly scenario: Pick<Scenario, 'id'> }
  | RunProgress
  | Finished;

/** How the events of one command are written with `--format events`. */
export interface EventFormat<Finished> {
  /** Whether progress events come many times a second, so that most can be dropped. */
  readonly isFrequent?: boolean;
  /** The fields of a `finished` event, besides `type`. */
  finished?(event: Finished, shown: PathFormatter): object;
}

export interface LabProgressReporter<Finished> {
  /** Shows a notice of what will run, or the name of a slow stage. */
  message(text: string, kind?: 'notice'): void;
  /** Updates the progress within the current stage. May be called many times a second. */
  status(text: string): void;
  event(event: LabEvent<Finished>): void;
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

  /** Restarts the interval. */
  noteShown(): void {
    this.#shownAt = performance.now();
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}

export function createEventProgress<Finished extends FinishedEvent>(
  host: Host,
  { isFrequent, finished }: EventFormat<Finished>,
): LabProgressReporter<Finished> {
  const isDue = throttle(isFrequent ? 250 : 0);
  let shown: PathFormatter = (file) => file;
  let messages = 0;
  const message = (text: string) =>
    writeEvent(host, { type: 'message', text, ...(messages++ === 0 && isFor('editor') && { isAnnouncement: true }) });
  const isStatusDue = throttle(5000);
  return {
    message,
    status: (text) => isStatusDue() && message(text),
    event(event) {
      const { type } = event;
      if (event.type === 'planned') {
        shown = createPathFormatter(host.cwd, event.root);
        writeEvent(host, { type, version: 1, scenarios: event.scenarios.map((scenario) => jsonOutline(scenario, shown)) });
      } else if (event.type === 'started') writeEvent(host, { type, id: event.scenario.id });
      else if (event.type === 'finished') writeEvent(host, { type, ...finished?.(event, shown) });
      else if (isDue()) writeEvent(host, event);
    },
    clear() {},
  };
}

/** Shows progress on stderr. The first message, which announces what will run, appears even if `isQuiet`. */
export function createTextProgress(host: Host, isQuiet: boolean): LabProgressReporter<FinishedEvent> {
  const { statusLine, note } = host;
  const show = (text: string) => (statusLine ? statusLine.show(text) : note(oneLine(text)));
  // CI systems stop a job that is silent for long.
  const heartbeat = new Heartbeat(statusLine ? 900 : 15_000, (text) => isQuiet || show(text));
  let [messages, failed] = [0, 0];
  return {
    clear() {
      heartbeat.stop();
      statusLine?.erase();
    },
    message(text, kind) {
      if (messages++ === 0 || !isQuiet) note(text);
      if (kind !== 'notice') heartbeat.stage = text;
      heartbeat.noteShown();
    },
    status(text) {
      heartbeat.stage = text;
    },
    event(event) {
      if (event.type === 'finished' && event.result?.status === 'failed') failed++;
      if (event.type !== 'progress' || isQuiet) return;
      const { remainingMs, schedules = 0, text, test } = event;
      // The details come last, because a narrow terminal cuts the line off.
      const details = [test ?? text?.replace(/\.$/, '') ?? countWithNoun(schedules, 'run'), failed > 0 && `${failed} failed`];
      heartbeat.stage = [positionText(event), remainingMs >= 1000 && timeLeftText(event), ...details].filter(Boolean).join(', ');
      if (!statusLine && !heartbeat.isDue) return;
      show(heartbeat.stage);
      heartbeat.noteShown();
    },
  };
}
