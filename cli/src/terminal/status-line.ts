/** The one line of progress at the bottom of a terminal. */
import { oneLine } from './text';

export interface StatusLine {
  /** Replaces the text. Redrawing is throttled, so it may be called at any rate. */
  show(text: string): void;
  /** Removes the line until the next `show`. */
  erase(): void;
}

export const noStatusLine: StatusLine = { show() {}, erase() {} };

/** The delay before the first draw, so that short runs show no progress. */
const firstDrawMs = 1000;
const redrawMs = 100;
const eraseLine = '\r\x1b[K';

/** Undefined where a line cannot be erased: in a pipe, in a file, and on a dumb terminal. */
export function openStatusLine(
  stream: Pick<NodeJS.WriteStream, 'isTTY' | 'columns' | 'write'>,
  env: Readonly<Record<string, string | undefined>>,
): StatusLine | undefined {
  if (!stream.isTTY || env.TERM === 'dumb') return undefined;
  let [text, isDrawn, dueAt] = ['', false, firstDrawMs];
  let timer: NodeJS.Timeout | undefined;
  const cancel = () => {
    clearTimeout(timer);
    timer = undefined;
  };
  const draw = () => {
    cancel();
    // Truncate to the terminal's width, because a wrapped line could not be erased.
    stream.write(`${eraseLine}${oneLine(text).slice(0, (stream.columns || 80) - 1)}`);
    [isDrawn, dueAt] = [true, performance.now() + redrawMs];
  };
  return {
    show(news) {
      text = news;
      const waitMs = dueAt - performance.now();
      // Draw synchronously when due: a timer cannot fire while the work blocks the event loop.
      if (waitMs <= 0) draw();
      else timer ??= setTimeout(draw, waitMs).unref();
    },
    erase() {
      cancel();
      if (isDrawn) stream.write(eraseLine);
      isDrawn = false;
    },
  };
}
