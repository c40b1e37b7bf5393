/** A row of tabs with its panel, operated with the arrow keys, Home and End. */
import { html, type TemplateResult } from 'lit';

export interface Tab {
  readonly id: string;
  readonly title: string;
  content(): unknown;
}

interface TabGroup {
  /** The group's CSS class, and the prefix of its element ids. */
  readonly name: string;
  readonly label: string;
  /** The id of the open tab. Falls back to the first tab. */
  readonly open: string | undefined;
  select(id: string): void;
}

export function tabsView({ name, label, open, select }: TabGroup, tabs: readonly Tab[]): TemplateResult {
  const current = Math.max(
    0,
    tabs.findIndex(({ id }) => id === open),
  );
  const onKey = (event: KeyboardEvent) => {
    const target = { ArrowRight: current + 1, ArrowLeft: current - 1, Home: 0, End: -1 }[event.key];
    if (target === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    const tab = tabs.at(target % tabs.length);
    if (!tab) return;
    event.preventDefault();
    select(tab.id);
    document.getElementById(`${name}-${tabs.indexOf(tab)}`)?.focus();
  };
  return html`<div class=${name}>
    <div role="tablist" aria-label=${label} @keydown=${onKey}>
      ${tabs.map(
        ({ id, title }, index) => html`<button
          type="button"
          role="tab"
          id="${name}-${index}"
          aria-selected=${index === current}
          aria-controls="${name}-panel"
          tabindex=${index === current ? 0 : -1}
          @click=${() => select(id)}
        >${title}</button>`,
      )}
    </div>
    <div role="tabpanel" id="${name}-panel" aria-labelledby="${name}-${current}" tabindex="0">${tabs[current]?.content()}</div>
  </div>`;
}
