/**
 * Renders the cluster review as static HTML: the verdict and top actions first, the collapsed evidence last. Locations and rules are
 * `command:` links.
 */

import type { Severity } from '../../../core/lint/rule';
import { pageDocument, pageHeading, proseToHtml, sharedPageCss, statusIcon } from '../../../core/picture/look';
import type { Action } from '../../../core/review/actions';
import type { FileLine } from '../../../core/review/analysed-project';
import type { PartitionTableRow } from '../../../core/review/cut';
import type { ReviewDocument, Section } from '../../../core/review/document';
import type { FileToRead, ReviewedDeployment } from '../../../core/review/facts';
import type { Answer, Point } from '../../../core/review/points';
import { nodeLocalLead, readingListLead, readingListTitle } from '../../../core/review/prose';
import { titledChecklistOf } from '../../../core/review/second-node';
import { escapeXml } from '../../../core/text/svg';
import figures from '../design/figures.css';
import { cutDrawing } from './drawing';
import style from './review.css';

/** Commands that the links of the page run: `open` with a URI and a line, `explain` with a rule, `copy` with a text, `reviewFiles` with URIs. */
export type ReviewCommands = Readonly<Record<'open' | 'explain' | 'copy' | 'check' | 'design' | 'twoNodes' | 'reviewFiles', string>>;

/**
 * Returns the HTML document. `uriOf` converts a project path to a URI. `nonce` must be fresh: the content security policy allows only the
 * style sheet that has it.
 */
export function reviewPage(
  document: ReviewDocument,
  { nonce, commands, uriOf }: { readonly nonce: string; readonly commands: ReviewCommands; readonly uriOf: (path: string) => string },
): string {
  const { title, verdict, actions, cut, answers, deployments = [], evidence, readingList = [] } = document;
  const prose = (text: string): string =>
    proseToHtml(text).replace(/<code>netsplit ([^<]+)<\/code>/g, (code, words: string) => inEditor(words, commands) ?? code);
  // A long path may break anywhere, but keeps its last character with the whole line number.
  const placeLink = ({ path, line }: FileLine, name: string, tip?: string): string =>
    link(commands.open, [uriOf(path), line], `${name}:${line}`, tip).replace(/\w?:\d+(?=<\/a>$)/, '<span class="whole">$&</span>');
  const place = (at: FileLine): string => placeLink(at, at.path);
  const point = ({ items, ...rest }: Point): string => {
    if (!items) return `<li>${statement(rest)}</li>`;
    // Keep source links out of the `<summary>` element.
    const [before, label] = rest.at ? [statement(rest), 'How to check'] : ['', prose(rest.text)];
    return `<li>${before}<details class="more"><summary>${label}</summary>${list(items)}</details></li>`;
  };
  const statement = ({ text, at = [], severity, rule }: Point): string =>
    `${severity === undefined ? '' : `<strong class="badge ${toneBySeverity[severity]}">${severity}</strong> `}${prose(text)}${placeLinks(at, place)}${
      rule === undefined ? '' : ` · ${link(commands.explain, [rule], `Explain ${rule}`)}`
    }`;
  const list = (points: readonly Point[]): string => (points.length === 0 ? '' : `<ul>${points.map(point).join('')}</ul>`);
  const shortPlace = (at: FileLine): string => placeLink(at, at.path.slice(at.path.lastIndexOf('/') + 1), at.path);
  // A command is either a drill, which is shown as a file, or one for a shell in production.
  const runnable = (command: string, file: string | undefined): string => {
    const copy = `<span class="run">${link(commands.copy, [file ?? command], 'Copy')}</span>`;
    return file
      ? `<p><code class="lines">${escapeXml(file)}</code></p><p>${copy} Save it as <code>test/netsplit/copies.drill.exs</code>, and run it from the Testing view.</p>`
      : `<p><code>${escapeXml(command)}</code> ${copy}</p>`;
  };
  const task = ({ title: name, why, fix, command, drillFile, at, rule, severity }: Action, index: number): string =>
    `<li class="card"><h3><span class="number">${index + 1}</span><span>${prose(name)}</span></h3>${
      why ? `<p class="quiet">${prose(why)}</p>` : ''
    }<p>${prose(fix)}</p>${command ? runnable(command, drillFile) : ''}<p class="source">${
      severity ? `<strong class="badge ${toneBySeverity[severity]}">${severity}</strong> ` : ''
    }${place(at)}${rule ? ` · ${link(commands.explain, [rule], 'Explain', rule)}` : ''}</p></li>`;
  const row = ({ label, at, cells, caveats }: PartitionTableRow): readonly string[] => [
    `${prose(label)}<div class="note">${placeLinks(at, shortPlace, 1)}${caveats.map((text) => `<p>${prose(text)}</p>`).join('')}</div>`,
    ...cells.map(({ tone, text }) => `${statusIcon(tone)} ${prose(text)}`),
  ];
  const answer = ({ id, title: name, brief }: Answer): string =>
    brief ? `<section class="answer" aria-labelledby="${id}"><h2 id="${id}">${name}</h2><div>${statement(brief)}</div></section>` : '';
  const section = ({ title: name, findings, blocks }: Section, index: number): string =>
    `<details class="fold" id="evidence-${index}"><summary><h3>${prose(name)}</h3><span class="quiet">${findings}</span></summary><div class="fold-body">${blocks
      .map((block) => (typeof block === 'string' ? `<p>${prose(block)}</p>` : list(block)))
      .join('')}</div></details>`;
  const deployment = ({ title: name, rows }: ReviewedDeployment, index: number): string =>
    `<details class="fold"><summary><h3 id="deployment-${index}">How the nodes meet: ${prose(name)}</h3></summary>${table(
      `deployment-${index}`,
      ['Setting', 'Value', 'Source'],
      rows.map(({ label, value, kind, note, at }) => [
        prose(label),
        kind === 'unknown' ? `<span class="quiet">${prose(value)}</span>` : prose(value),
        `${prose(note)}${placeLinks(at ? [at] : [], place)}`,
      ]),
    )}</details>`;
  const fileToRead = ({ path, reason }: FileToRead): string =>
    `<li>${link(commands.open, [uriOf(path), 1], path)} <span class="quiet">${prose(reason)}</span></li>`;
  const listed = readingList.map(({ path }) => uriOf(path));
  const reading = `<section aria-labelledby="reading-list"><h2 id="reading-list">${readingListTitle}</h2>
<p>${readingListLead}</p><p class="run">${link(commands.reviewFiles, listed, 'Review them with the assistant')}</p>
<ol class="plain reading">${readingList.map(fileToRead).join('')}</ol></section>`;
  const reasons = answers.map(({ title: name, summary, points }): Section => ({ title: name, findings: '', blocks: [summary, points] }));
  const others = cut.others.map(({ label, at }) => `${prose(label)}${placeLinks(at.slice(0, 1), shortPlace)}`).join(' · ');
  const also = others && `<p class="note">${nodeLocalLead}: ${others}</p>`;
  const partition =
    cut.rows.length === 0
      ? also
      : `<section><h2 id="sides">In a partition <span class="quiet">${escapeXml(cut.caption)}</span></h2>
<div class="card frame split">${cutDrawing(cut.nodes)}${table('sides', cut.head, cut.rows.map(row))}</div>${also}</section>`;
  const checklist = titledChecklistOf(document);
  const parts = [
    `<header>${pageHeading('Find', [prose(title)], prose(verdict.text), verdict.tone === 'neutral' ? '' : statusIcon(verdict.tone))}</header>`,
    actions.length === 0 ? '' : `<section><h2>Do first</h2><ol class="plain tasks">${actions.map(task).join('')}</ol></section>`,
    checklist
      ? `<section aria-labelledby="second-node"><h2 id="second-node">${checklist.title}</h2>${list(checklist.points)}<p>${prose(checklist.summary)}</p></section>`
      : '',
    readingList.length === 0 ? '' : reading,
    cut.isEvidence ? '' : partition,
    `<div>${answers.map(answer).join('\n')}<details class="fold" id="evidence"><summary><h2>Evidence</h2></summary>
<div class="fold-body">${cut.isEvidence ? partition : ''}${[...reasons, ...evidence].map(section).join('\n')}${deployments.map(deployment).join('')}</div></details></div>`,
  ];
  return pageDocument({
    title: 'Cluster review',
    allowed: `style-src 'nonce-${nonce}'`,
    head: `<style nonce="${nonce}">${sharedPageCss}${figures}${style}</style>`,
    body: `<main class="page">${parts.join('\n')}</main>`,
  });
}

/** The editor's equivalent of `netsplit WORDS`, as HTML. The extension installs no command line. */
function inEditor(words: string, commands: ReviewCommands): string | undefined {
  if (words.startsWith('explain ')) return link(commands.explain, [words.slice('explain '.length)], 'the rule’s page');
  return new Map([
    ['check', link(commands.check, [], 'Check All Files')],
    ['review --evidence', '<a href="#evidence">Evidence</a>'],
    ['drill', 'a drill file'],
    ['drill --from-tests', link(commands.twoNodes, [], 'the tests on two nodes')],
    ['decide --kind cluster', link(commands.design, [{ answers: { kind: 'cluster' } }], 'ask the wizard')],
  ]).get(words);
}

const toneBySeverity: Readonly<Record<Severity, string>> = { error: 'bad', warning: 'caution', info: 'info', hint: 'neutral' };

/** Further locations are collapsed behind "N more". */
const maxVisiblePlaces = 3;

function placeLinks(at: readonly FileLine[], place: (spot: FileLine) => string, most = maxVisiblePlaces): string {
  if (at.length === 0) return '';
  const shown = (some: readonly FileLine[]): string => `<span class="places">${some.map(place).join(', ')}</span>`;
  const rest = at.slice(most);
  const more = rest.length === 0 ? '' : `<details class="more"><summary>${rest.length} more</summary>${shown(rest)}</details>`;
  return ` ${shown(at.slice(0, most))}${more}`;
}

function link(command: string, args: readonly unknown[], text: string, tip?: string): string {
  return `<a${tip ? ` title="${escapeXml(tip)}"` : ''} href="command:${command}?${escapeXml(encodeURIComponent(JSON.stringify(args)))}">${escapeXml(text)}</a>`;
}

/** `rows` contains HTML. `id` is the id of the heading that labels the table. */
function table(id: string, head: readonly string[], rows: readonly (readonly string[])[]): string {
  const cells = ([first = '', ...others]: readonly string[]): string =>
    `<th scope="row">${first}</th>${others.map((cell, index) => `<td data-label="${escapeXml(head[index + 1] ?? '')}">${cell}</td>`).join('')}`;
  return `<table class="stacking" aria-labelledby="${id}"><thead><tr>${head.map((cell) => `<th scope="col">${cell}</th>`).join('')}</tr></thead>
<tbody>${rows.map((row) => `<tr>${cells(row)}</tr>`).join('\n')}</tbody></table>`;
}
