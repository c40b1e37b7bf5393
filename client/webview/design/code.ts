/** The generated files of the selected option, how far they were tested, and what is left to do by hand. */

import { html, nothing, type TemplateResult } from 'lit';
import { conflictText } from '../../../design/code/changes';
import { childrenToStartText } from '../../../design/code/code';
import type { CodeFile } from '../../../design/code/types';
import { section, toneIcon } from '../parts';
import { bullets, prose } from '../prose';
import { colouredListing } from './listing';
import type { DecidedPage } from './model';
import { tabsView } from './tabs';

export function codeView(page: DecidedPage): TemplateResult | typeof nothing {
  const { code } = page;
  const { files, none, notes, tested, manual = [], conflicts = [], requirements = [] } = code;
  if (files.length + manual.length === 0) return none === undefined ? nothing : section('Code', html`<p>${prose(none)}</p>`);
  const start = files.some(({ path }) => path.endsWith('/application.ex')) ? undefined : childrenToStartText(code);
  const tabs = [
    ...files.map((file) => ({ id: file.path, title: shortName(file, files), content: () => fileView(page, file) })),
    ...manual.map((edit, index) => ({
      id: `manual-${index}`,
      title: `${shortName(edit, files)} (by hand)`,
      content: () => fileView(page, edit),
    })),
  ];
  return html`<section class="code">
    <h2>Files</h2>
    ${tested ? html`<p class="tested">${toneIcon(tested.level === 'compiled' ? 'caution' : 'good')} ${prose(tested.text)}</p>` : nothing}
    ${tabsView({ name: 'files', label: 'Files', open: page.view.file, select: (file) => page.setView({ file }) }, tabs)}
    ${conflicts.map((conflict) => html`<p class="callout caution">${prose(`Conflict at ${conflictText(conflict)}`)}</p>`)}
    ${notes.length > 0 || start ? bullets([...(start ? [start] : []), ...notes.map(({ text }) => text)]) : nothing}
    ${
      requirements.length > 0
        ? html`<p>The deployment must meet these requirements. The preview of the files says what to do before you deploy.</p>
            ${bullets(requirements.map(({ requirement }) => requirement))}`
        : nothing
    }
  </section>`;
}

/** The file's name, or its path where another file has the same name. */
function shortName({ path }: CodeFile, files: readonly CodeFile[]): string {
  const name = path.slice(path.lastIndexOf('/') + 1);
  return files.filter((file) => `/${file.path}`.endsWith(`/${name}`)).length > 1 ? path : name;
}

function fileView({ ask }: DecidedPage, { path, text, what, edit }: CodeFile): TemplateResult {
  return html`<div class="file-head">
      <p><code>${path}</code> ${edit ? html`<strong>Your file, after the edit.</strong>` : nothing} ${prose(what)}</p>
      <button type="button" class="small" @click=${() => ask({ type: 'copy', text })}>Copy</button>
    </div>
    ${colouredListing(path, text)}`;
}
