/** Splits chunks of text into lines, in bounded memory. */

/** The maximum number of characters passed on at once. A longer line is split into pieces, as if it were wrapped. */
const maxPieceLength = 32_768;

export interface LineSplitter {
  push(chunk: string): void;
  end(): void;
}

/** Lines end in LF, CRLF or CR, and count from 1. The pieces of a long line have the same number. */
export function createLineSplitter(onLine: (text: string, line: number) => void): LineSplitter {
  let pending = '';
  let line = 1;
  let afterReturn = false;

  function append(text: string): void {
    pending += text;
    let start = 0;
    while (pending.length - start > maxPieceLength) {
      const end = cutBefore(pending, start + maxPieceLength);
      onLine(pending.slice(start, end), line);
      start = end;
    }
    if (start > 0) pending = pending.slice(start);
  }

  return {
    push(chunk) {
      if (chunk === '') return;
      const lineEnd = /\r\n?|\n/g;
      let start = afterReturn && chunk.startsWith('\n') ? 1 : 0;
      lineEnd.lastIndex = start;
      for (let match = lineEnd.exec(chunk); match; match = lineEnd.exec(chunk)) {
        append(chunk.slice(start, match.index));
        onLine(pending, line++);
        pending = '';
        start = lineEnd.lastIndex;
      }
      append(chunk.slice(start));
      afterReturn = chunk.endsWith('\r');
    },
    end() {
      if (pending !== '') onLine(pending, line);
      pending = '';
    },
  };
}

/** Cuts at a space if one is close, so that an escape sequence stays in one piece. */
function cutBefore(text: string, offset: number): number {
  const space = text.slice(offset - 256, offset).lastIndexOf(' ');
  return space < 0 ? offset : offset - 256 + space;
}
