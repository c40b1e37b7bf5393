/** The two-way switch between consistency and availability. */
import { html, nothing, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import { isUndecided } from '../../../design/decide/decide';
import type { CapAnswer } from '../../../design/decide/types';
import type { Page } from './model';
import { keepInPlace } from './parts';

const heading = 'When a node is cut off';

/** Without a choice, only the heading of the picture is left. */
export function capSwitch({ decision, chooseSide, focus }: Page): TemplateResult | typeof nothing {
  const { capChoice } = decision;
  if (!capChoice) return isUndecided(decision) ? nothing : html`<h2>${heading}</h2>`;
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
      <h2 id="cap-question">${heading}</h2>
      ${capChoice.given ? html`<button type="button" class="link" title="Let the other answers decide" @click=${reset}>Reset</button>` : html`<em class="quiet">${capChoice.open ? 'Not chosen' : 'Assumed'}</em>`}
    </div>
    <div role="radiogroup" aria-labelledby="cap-question">
      ${position('refuse', 'It refuses writes', 'Consistency')} ${position('continue', 'It goes on', 'Availability')}
    </div>
  </div>`;
}
