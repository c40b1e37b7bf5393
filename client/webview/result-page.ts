/** What the pages of a diagnosis, a race and a drill do alike: they show a result that the extension sends, and keep it over a reload. */
import { render } from 'lit';
import { type Line, openLine } from './host';
import type { ResultType } from './messages';

interface ResultPage<Shown> {
  readonly type: ResultType;
  isShown(value: unknown): value is Shown;
  view(shown: Shown, ask: Line['say']): unknown;
  /** The result of a run can arrive while the user types elsewhere. */
  readonly arrivesUnasked: boolean;
  /** Leaves out what a reload of the window ends. */
  toKeep?(shown: Shown): Shown;
}

export function runResultPage<Shown>(root: HTMLElement, { type, isShown, view, arrivesUnasked, toKeep }: ResultPage<Shown>): void {
  const line = openLine((message) => {
    if (message.type !== type || !isShown(message.shown)) return;
    line.keep(toKeep?.(message.shown) ?? message.shown);
    render(view(message.shown, line.say), root);
    window.scrollTo(0, 0);
    if (!arrivesUnasked || document.hasFocus()) root.querySelector<HTMLElement>('h1')?.focus({ preventScroll: true });
  });
  const kept = line.kept();
  if (isShown(kept)) render(view(kept, line.say), root);
  line.say({ type: 'ready' });
}
