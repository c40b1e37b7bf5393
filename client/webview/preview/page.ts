/** Renders proposed changes as one column of diffs, under a header that keeps the caveat and the buttons in sight. */
import { structuredPatch } from 'diff';
import { pageDocument, proseToHtml, sharedPageCss } from '../../../core/picture/look';
import { escapeXml } from '../../../core/text/svg';
import { countWithNoun } from '../../../core/text/words';
import { applyAnywayTitle, type DesignArguments, designCommand } from '../../../core/workspace/protocol';
import { type Checklist, type ChecklistItem, checklistTitle, exampleTitleOf } from '../../../design/show/deployment';
import { type WarningGroup, warningsTitle } from '../../../design/show/warnings';
import { tokensOf } from '../tokens';
import tokensStyle from '../tokens.css';
import style from './preview.css';

export const previewTitle = 'Proposed Changes';
export const connectTitle = 'Connect the nodes…';

export interface PreviewText {
  readonly title: string;
  readonly conflicts?: readonly PreviewConflict[];
  /** Whether a race can judge the conflicts. */
  readonly offersRace?: boolean;
  /** What to know before applying. */
  readonly caveats: readonly string[];
  readonly warnings?: readonly WarningGroup[];
  /** What to do after applying, in order. */
  readonly steps?: readonly string[];
  readonly checklist?: Checklist;
  /** The URI of the project, for the links to the wizard. */
  readonly project?: string | undefined;
  /** Says which files *Apply* saves. */
  readonly saveNote: string;
}

export interface PreviewConflict {
  readonly message: string;
  /** `path:line`. */
  readonly place: string;
  /** The text of that line. */
  readonly code: string;
}

/** The message that the link of a conflict posts. */
export const conflictId = (index: number): string => `conflict-${index}`;

interface PreviewFile {
  readonly path: string;
  /** Undefined for a new file. */
  readonly before: string | undefined;
  readonly text: string;
}

const script = `const api = acquireVsCodeApi();
for (const control of document.querySelectorAll('button, a[id]')) control.onclick = () => (api.postMessage(control.id), false);
if (navigator.userAgent.includes('Macintosh')) document.querySelector('kbd').textContent = 'Cmd+Enter';
const header = document.querySelector('header');
new ResizeObserver(() => document.documentElement.style.setProperty('--header', header.offsetHeight + 'px')).observe(header);
scrollTo(0, api.getState()?.top ?? 0);
onscroll = () => api.setState({ top: scrollY });`;

export function previewPage(
  { title, conflicts = [], offersRace = false, caveats, warnings = [], steps = [], checklist = [], saveNote, project }: PreviewText,
  files: readonly PreviewFile[],
  nonce: string,
): string {
  const created = files.filter(({ before }) => before === undefined).length;
  const amounts = [
    ...(created < files.length ? [countWithNoun(files.length - created, 'changed file')] : []),
    ...(created > 0 ? [countWithNoun(created, 'new file')] : []),
  ];
  const applyTitle = conflicts.length > 0 ? applyAnywayTitle : 'Apply';
  const caveat = caveats.map((each) => `<p>${withWizardLinks(proseToHtml(each), project)}</p>`).join('');
  // Changes to the user's own code come first: they are short, and would be lost below the new files.
  const ordered = [...files].sort((a, b) => Number(a.before === undefined) - Number(b.before === undefined));
  return pageDocument({
    title: previewTitle,
    allowed: `style-src 'nonce-${nonce}'; script-src 'nonce-${nonce}'`,
    head: `<style nonce="${nonce}">${sharedPageCss}${tokensStyle}${style}</style>`,
    body: `<h1>${proseToHtml(title)}</h1>${conflictsSection(conflicts, offersRace)}<header>
${caveat && `<div class="callout caution" role="note" tabindex="0">${caveat}</div>`}
<div class="actions"><button id="apply">${applyTitle} <kbd>Ctrl+Enter</kbd></button><button id="discard">Discard <kbd>Esc</kbd></button>
<span class="quiet">${amounts.join(', ')}. ${escapeXml(saveNote)}</span></div></header>
<main>${warningsSection(warnings)}${checklistSection(checklist)}${stepsSection(steps)}${ordered.map(fileSection).join('')}</main><script nonce="${nonce}">${script}</script>`,
  });
}

function conflictsSection(conflicts: readonly PreviewConflict[], offersRace: boolean): string {
  if (conflicts.length === 0) return '';
  const items = conflicts.map(
    ({ message, place, code }, index) =>
      `<li><p><a id="${conflictId(index)}" href="#">${escapeXml(place)}</a> ${proseToHtml(message)}</p><code class="line">${escapeXml(code)}</code></li>`,
  );
  const race =
    '<p><a id="race" href="#">Let a race judge this edit…</a> <span class="quiet">This saves a race file. Run it, then choose “Find a fix”.</span></p>';
  const lead = `Check or change ${conflicts.length === 1 ? 'this line' : 'these lines'}, or the edit may be wrong.`;
  const heading = `<h2>${countWithNoun(conflicts.length, 'conflict')} <span class="quiet">${lead}</span></h2>`;
  return `<section class="after conflicts" aria-label="Conflicts">${heading}<ol>${items.join('')}</ol>${offersRace ? race : ''}</section>`;
}

/** The command that a caveat names becomes a link to the wizard. The link's ellipsis replaces a full stop. */
const withWizardLinks = (html: string, project: string | undefined): string =>
  html.replace(/netsplit decide --kind (\w+)\.?/g, (_, kind: string) => {
    const design: DesignArguments = { answers: { kind }, ...(project && { project }) };
    return `<a href="command:${designCommand}?${encodeURIComponent(JSON.stringify([design]))}">${kind === 'cluster' ? connectTitle : 'Design this…'}</a>`;
  });

/** Each group is one paragraph, so that the diffs stay in sight. */
function warningsSection(groups: readonly WarningGroup[]): string {
  const paragraphs = (some: readonly WarningGroup[]) =>
    some.map(({ title, items }) => `<p><strong>${title}:</strong> ${proseToHtml(items.join(' '))}</p>`).join('');
  const [open, folded] = [groups.filter(({ canWait }) => !canWait), groups.filter(({ canWait }) => canWait)];
  const titles = folded.map(({ title }) => title).join(' · ');
  return groups.length > 0
    ? `<section class="after warnings" aria-label="${warningsTitle}">${paragraphs(open)}</section>${fold(titles, paragraphs(folded))}`
    : '';
}

function stepsSection(steps: readonly string[]): string {
  const items = steps.map((step) => `<li>${proseToHtml(step)}</li>`).join('');
  return items && fold(`After you apply: ${countWithNoun(steps.length, 'step')}`, `<ol>${items}</ol>`);
}

/** What can wait is folded, so that the code starts on the first screen. */
function checklistSection(list: Checklist): string {
  const [open, folded] = [false, true].map((isFolded) =>
    list
      .map(({ title, items }) => ({ title, items: items.filter(({ canWait = false }) => canWait === isFolded) }))
      .map(({ title, items }) => (items.length > 0 ? `<h3>${title}</h3>${items.map(checklistItem).join('')}` : ''))
      .join(''),
  );
  const first = open ? `<section class="after"><h2>${checklistTitle}</h2>${open}</section>` : '';
  return first + (folded ? fold(open ? 'More for the deploy' : checklistTitle, folded) : '');
}

const fold = (title: string, body: string): string => `<details class="fold after"><summary><h2>${title}</h2></summary>${body}</details>`;

/** An item takes one line, until it is opened, so that the diffs stay in sight. */
function checklistItem({ line, details = '', examples = [] }: ChecklistItem): string {
  if (!details && examples.length === 0) return `<ul><li>${proseToHtml(line)}</li></ul>`;
  const listings = examples.map(
    ({ path, text }) => `<p>${proseToHtml(exampleTitleOf(path))}</p><pre><code>${escapeXml(text.trimEnd())}</code></pre>`,
  );
  return `<details><summary>${proseToHtml(line)}</summary><p>${proseToHtml(details)}</p>${listings.join('')}</details>`;
}

function fileSection({ path, before, text }: PreviewFile): string {
  const [old = '', now = ''] = [before, text].map((each) => each?.replaceAll('\r\n', '\n'));
  const { hunks } = structuredPatch(path, path, old, now, undefined, undefined, { context: 3 });
  const count = (sign: string) => hunks.flatMap(({ lines }) => lines).filter((line) => line.startsWith(sign)).length;
  const size = before === undefined ? `new file, ${countWithNoun(count('+'), 'line')}` : `+${count('+')} −${count('-')}`;
  const [oldLines, newLines] = [colouredLines(path, old), colouredLines(path, now)];
  const blocks = hunks.map(({ oldStart, newStart, lines }) => {
    let [oldNumber, number] = [oldStart, newStart];
    const rows = lines
      .filter((line) => !line.startsWith('\\'))
      .map((line) => {
        const tag = line.startsWith('+') ? 'ins' : line.startsWith('-') ? 'del' : 'div';
        const code = tag === 'del' ? oldLines[oldNumber - 1] : newLines[number - 1];
        if (tag !== 'ins') oldNumber++;
        return `<${tag} data-line="${tag === 'del' ? '' : number++}"><code>${code}</code></${tag}>`;
      });
    return `<div class="hunk">${rows.join('')}</div>`;
  });
  const summary = `<summary><strong>${escapeXml(path)}</strong> <span class="quiet">${size}</span></summary>`;
  return `<details open class="${before === undefined ? 'created' : 'edited'}">${summary}${blocks.join('')}</details>`;
}

/** The HTML of each line. The whole file is read, because a hunk can start inside a heredoc. */
function colouredLines(path: string, code: string): readonly string[] {
  return tokensOf(path, code)
    .map(({ kind, text }) =>
      text.replace(/[^\n]+/g, (part) => (kind ? `<span class="token ${kind}">${escapeXml(part)}</span>` : escapeXml(part))),
    )
    .join('')
    .split('\n');
}
