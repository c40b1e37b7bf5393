/** The two-way switch between consistency and availability. */
import { html, nothing, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import type { CapAnswer } from '../../../design/decide/types';
import type { Page } from './model';

export function capSwitch({ decision: { capChoice }, chooseSide, focus }: Page): TemplateResult | typeof nothing {
  if (!capChoice) return nothing;
  // Unlike `change`, `click` also confirms the assumed side. The arrow keys fire it too.
  const position = (answer: CapAnswer, action: string, goal: string) => html`<label class=${answer}>
    <input type="radio" name="partition" .checked=${live(!capChoice.open && answer === capChoice.answer)} @click=${(event: Event) => keepInPlace(event.target as Element, () => chooseSide(answer))} />
    <strong>${goal}</strong> <span>${action}</span>
  </label>`;
  const reset = () => {
    chooseSide();
    focus('.cap-switch :checked, .cap-switch:not(:has(:checked)) input');
  };
  return html`<div class="cap-switch">
    <div class="first-line">
      <h2 id="cap-question">When a node is cut off</h2>
      ${capChoice.given ? html`<button type="button" class="link" title="Let the other answers decide" @click=${reset}>Reset</button>` : html`<em class="quiet">${capChoice.open ? 'Not chosen' : 'Assumed'}</em>`}
    </div>
    <div role="radiogroup" aria-labelledby="cap-question">
      ${position('refuse', 'It refuses writes', 'Consistency')} ${position('continue', 'It goes on', 'Availability')}
    </div>
  </div>`;
}

/** Runs `change`, and scrolls so that `element` stays under the pointer although the text around it changes. */
function keepInPlace(element: Element, change: () => void): void {
  const { top } = element.getBoundingClientRect();
  change();
  // New buttons render asynchronously, so measure just before the next paint.
  requestAnimationFrame(() => {
    const target = element.getBoundingClientRect().top - top + scrollY;
    // A shorter answer must still leave room to scroll that far.
    document.body.style.minHeight = `calc(100vh + ${Math.max(0, target)}px)`;
    scrollTo(scrollX, target);
  });
}
