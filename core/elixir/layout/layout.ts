/**
 * Approximates `mix format` on edited code, without running Elixir. Breaks and joins lines, adjusts blank lines and expands `do:` to `do …
 * end`, in and around the edited lines. `test/elixir/layout.test.ts` compares the result with the real formatter.
 */

import { applyEdits, type Range, type TextEdit } from '../../text/positions';
import { loadParser } from '../parser';
import { defaultWidth } from '../tokens';
import { nextBlockStep } from './blocks';
import { nextBreak } from './long-lines';
import { type LayoutContext, lineEnd, lineStart } from './page';

export { defaultWidth };

export interface LayoutDraft {
  readonly text: string;
  /** The ranges of `text` that an edit changed. */
  readonly changed: readonly Range[];
  /** Ranges to keep up to date while formatting, such as tab stops. */
  readonly marks: readonly Range[];
}

export interface Layout {
  /** Formats the changed lines. A draft with a syntax error is returned as is. With `isConfined`, neighbouring lines are not adjusted. */
  layOut(draft: LayoutDraft, width: number, isConfined?: boolean): LayoutDraft;
}

/** The most formatting steps per draft. Each step reformats one construct, and real edits need only a few. */
const maxSteps = 60;

export async function loadLayout(): Promise<Layout> {
  const { read } = await loadParser();
  return {
    layOut(first, width, isConfined = false) {
      let draft = first;
      let tree = read(draft.text);
      for (let steps = 0; steps < maxSteps && !tree.broken; steps++) {
        const { text, changed, marks } = draft;
        const touched = changed.map(({ start, end }) => ({ start: lineStart(text, start), end: lineEnd(text, end) }));
        const page: LayoutContext = { text, tree, width, touched, isConfined };
        const step = nextBlockStep(page) ?? nextBreak(page);
        if (!step) break;
        const after = applyEdits(text, step);
        tree = read(after);
        if (tree.broken || after === text) break;
        draft = {
          text: after,
          changed: touched.map((range) => rangeAfterEdits(range, step)),
          marks: marks.map((range) => rangeAfterEdits(range, step)),
        };
      }
      return draft;
    },
  };
}

/** Maps a range to its position after the edits. Text inserted at either end stays outside the range. */
function rangeAfterEdits({ start, end }: Range, edits: readonly TextEdit[]): Range {
  const growth = (before: readonly TextEdit[]): number =>
    before.reduce((sum, { range, newText }) => sum + newText.length - (range.end - range.start), 0);
  const from = start + growth(edits.filter(({ range }) => range.end <= start));
  return { start: from, end: Math.max(from, end + growth(edits.filter(({ range }) => range.start < end))) };
}
