/** Form fields with a label, a note and an error, built on VS Code-styled web components. */
import type { VscodeSingleSelect } from '@vscode-elements/elements/dist/vscode-single-select/vscode-single-select.js';
import type { VscodeTextfield } from '@vscode-elements/elements/dist/vscode-textfield/vscode-textfield.js';
import { html, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import { ref } from 'lit/directives/ref.js';

export interface FieldChoice {
  readonly id: string;
  readonly text: string;
  readonly detail?: string;
}

interface Field {
  /** The HTML element id, unique on the page. */
  readonly id: string;
  readonly label: string;
  /** A validation error, shown in one line below the field. */
  readonly error?: string | undefined;
}

/** Renders a dropdown. */
export function dropdownField(field: Field, choices: readonly FieldChoice[], value: string, choose: (id: string) => void): TemplateResult {
  return labelledField(
    field,
    html`<vscode-single-select
      id=${field.id}
      .label=${field.label}
      .value=${live(value)}
      .invalid=${field.error !== undefined}
      ${ref(ariaDescriptionRef(field))}
      @pointerdown=${positionDropdown}
      @focusin=${positionDropdown}
      @keydown=${positionDropdown}
      @change=${(event: Event) => choose((event.currentTarget as VscodeSingleSelect).value)}
    >
      ${choices.map(({ id, text, detail }) => html`<vscode-option .value=${id} ?selected=${id === value} description=${detail ?? ''}>${text}</vscode-option>`)}
    </vscode-single-select>`,
  );
}

/** Renders a single-line text input. The `type` callback is called on every change. */
export function textField(field: Field, value: string, type: (text: string) => void): TemplateResult {
  return labelledField(
    field,
    html`<vscode-textfield
      id=${field.id}
      .label=${field.label}
      .value=${live(value)}
      .invalid=${field.error !== undefined}
      ${ref(ariaDescriptionRef(field))}
      @input=${(event: Event) => type((event.currentTarget as VscodeTextfield).value)}
    ></vscode-textfield>`,
  );
}

/** The height of an open dropdown in pixels: ten entries and a description. */
const listHeight = 300;

/** Opens the dropdown upwards if it does not fit below and there is more room above. */
function positionDropdown({ currentTarget }: Event): void {
  const list = currentTarget as VscodeSingleSelect;
  const { top, bottom } = list.getBoundingClientRect();
  const below = innerHeight - bottom;
  list.position = below < listHeight && top > below ? 'above' : 'below';
}

function labelledField(field: Field, control: TemplateResult): TemplateResult {
  return html`<div class="field">
    <vscode-label for=${field.id}>${field.label}</vscode-label>
    ${control}
    ${fieldNoteView(field)}
  </div>`;
}

function fieldNoteView({ id, error }: Field): TemplateResult {
  return html`<p id="${id}-note" class=${error === undefined ? 'note' : 'note error'} aria-live=${error === undefined ? 'off' : 'polite'}>${error ?? ''}</p>`;
}

/**
 * Returns a ref callback that sets `aria-description` and `aria-invalid` on the inner control. That control is in a shadow DOM, so it
 * cannot refer to the note by id.
 */
function ariaDescriptionRef({ error }: Field): (element?: Element) => void {
  return (element) => {
    if (!element) return;
    void (element as VscodeTextfield).updateComplete.then(() => {
      const control = element.shadowRoot?.querySelector('input, [role=combobox]');
      control?.setAttribute('aria-description', error ?? '');
      control?.setAttribute('aria-invalid', String(error !== undefined));
    });
  };
}
