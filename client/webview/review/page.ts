/** The review of a cluster as a page without scripts: the answers first, the evidence folded below. Places and rules are links that run commands. */

import type { Severity } from '../../../core/lint/rule';
import { heading, lookStyle, pageDocument, prose } from '../../../core/picture/look';
import type { ReviewDocument, Section } from '../../../core/review/document';
import type { ReviewedDeployment } from '../../../core/review/facts';
import type { Answer, Point } from '../../../core/review/points';
import type { Spot } from '../../../core/review/reading';
import { escaped } from '../../../core/text/svg';
import style from './review.css';

/** Commands that the links of the page run: the first with a URI and a line, the second with a rule. */
export interface ReviewCommands {
  readonly open: string;
  readonly explain: string;
}

/** The whole page; `uriOf` makes the URI of a path of the project. `nonce` is new for every page: nothing but the style sheet is allowed. */
export function reviewPage(
  { title, answers, sides, deployments = [], evidence }: ReviewDocument,
  { nonce, commands, uriOf }: { readonly nonce: string; readonly commands: ReviewCommands; readonly uriOf: (path: string) => string },
): string {
  const place = ({ path, line }: Spot): string => link(commands.open, [uriOf(path), line], `${path}:${line}`);
  const point = ({ items, ...rest }: Point): string => {
    if (!items) return `<li>${statement(rest)}</li>`;
    // Links do not go into the summary of a fold.
    const [before, label] = rest.at ? [statement(rest), 'How to check'] : ['', prose(rest.text)];
    return `<li>${before}<details class="more"><summary>${label}</summary>${list(items)}</details></li>`;
  };
  const statement = ({ text, at = [], severity, rule }: Point): string =>
    `${severity === undefined ? '' : `<strong class="badge ${tones[severity]}">${severity}</strong> `}${prose(text)}${places(at, place)}${
      rule === undefined ? '' : ` · ${link(commands.explain, [rule], `Explain ${rule}`)}`
    }`;
  const list = (points: readonly Point[]): string => (points.length === 0 ? '' : `<ul>${points.map(point).join('')}</ul>`);
  const answer = ({ id, title: name, summary, points }: Answer): string =>
    `<section class="answer" aria-labelledby="${id}"><h2 id="${id}">${name}</h2><div><p class="lead">${prose(summary)}</p>${list(points)}</div></section>`;
  const section = ({ title: name, findings, blocks }: Section, index: number): string =>
    `<details class="fold" id="evidence-${index}"><summary><h3>${prose(name)}</h3><span class="quiet">${findings}</span></summary><div class="fold-body">${blocks
      .map((block) => (typeof block === 'string' ? `<p>${prose(block)}</p>` : list(block)))
      .join('')}</div></details>`;
  const deployment = ({ title: name, rows }: ReviewedDeployment, index: number): string =>
    `<details class="fold"${index === 0 ? ' open' : ''}><summary><h3 id="deployment-${index}">${prose(name)}</h3></summary>${table(
      `deployment-${index}`,
      ['Setting', 'Value', 'Source'],
      rows.map(({ label, value, kind, note, at }) => [
        prose(label),
        kind === 'unknown' ? `<span class="quiet">${prose(value)}</span>` : prose(value),
        `${prose(note)}${places(at ? [at] : [], place)}`,
      ]),
    )}</details>`;
  const component = ([name = '', ...cells]: readonly string[]): readonly string[] => {
    const index = evidence.findIndex((each) => each.title === name);
    return [index < 0 ? prose(name) : `<a href="#evidence-${index}">${prose(name)}</a>`, ...cells.map(prose)];
  };
  const sidesHead = `<h2 id="sides">Behaviour on each side of a partition</h2>${sides.note === undefined ? '' : `<p>${prose(sides.note)}</p>`}`;
  const parts = [
    `<header>${heading('Find', ['From the project’s files: it runs none of your code'], prose(title))}</header>`,
    `<div>${answers.map(answer).join('\n')}</div>`,
    deployments.length === 0 ? '' : `<section><h2>How the nodes meet</h2>${deployments.map(deployment).join('')}</section>`,
    sides.rows.length === 0 ? '' : `<section>${sidesHead}${table('sides', sides.head, sides.rows.map(component))}</section>`,
    `<section><h2>Evidence</h2>${evidence.map(section).join('\n')}</section>`,
  ];
  return pageDocument({
    title: 'Cluster review',
    allowed: `style-src 'nonce-${nonce}'`,
    head: `<style nonce="${nonce}">${lookStyle}${style}</style>`,
    body: `<main class="page">${parts.join('\n')}</main>`,
  });
}

const tones: Readonly<Record<Severity, string>> = { error: 'bad', warning: 'caution', info: 'info', hint: 'neutral' };

/** Places that are listed one by one. */
const mostPlaces = 3;

function places(at: readonly Spot[], place: (spot: Spot) => string): string {
  if (at.length === 0) return '';
  const shown = (some: readonly Spot[]): string => `<span class="places">${some.map(place).join(', ')}</span>`;
  const rest = at.slice(mostPlaces);
  const more = rest.length === 0 ? '' : `<details class="more"><summary>${rest.length} more</summary>${shown(rest)}</details>`;
  return ` ${shown(at.slice(0, mostPlaces))}${more}`;
}

function link(command: string, args: readonly unknown[], text: string): string {
  return `<a href="command:${command}?${escaped(encodeURIComponent(JSON.stringify(args)))}">${escaped(text)}</a>`;
}

/** The cells are HTML, and `id` is that of its heading. */
function table(id: string, head: readonly string[], rows: readonly (readonly string[])[]): string {
  const cells = ([first = '', ...others]: readonly string[]): string =>
    `<th scope="row">${first}</th>${others.map((cell, index) => `<td data-label="${escaped(head[index + 1] ?? '')}">${cell}</td>`).join('')}`;
  return `<table class="stacking" aria-labelledby="${id}"><thead><tr>${head.map((cell) => `<th scope="col">${cell}</th>`).join('')}</tr></thead>
<tbody>${rows.map((row) => `<tr>${cells(row)}</tr>`).join('\n')}</tbody></table>`;
}
