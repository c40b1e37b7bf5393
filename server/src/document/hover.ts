/** Builds the Markdown of hovers: a finding's rationale and edits, or an explanation of a library call or a quorum. */

import { reasonOf } from '../../../core/lint/explain';
import { describeRefusal, type Refusal } from '../../../core/lint/gate/change';
import { pageOf } from '../../../core/lint/pages/index';
import type { Rule } from '../../../core/lint/rule';
import type { PreparedSuggestion } from '../../../core/lint/suggestion';
import type { Lesson } from '../../../core/teach/lesson';
import { proseMarkdown } from '../../../core/text/markdown';

/** A link in a hover. Rendered as plain text if `href` is undefined. */
export interface Link {
  readonly text: string;
  readonly href: string | undefined;
}

export interface FindingEdits {
  /** The title of the finding's fix, as shown in the code action menu. */
  readonly fix: string | undefined;
  readonly suggestions: readonly PreparedSuggestion[];
  /** The code that prevents an edit: its `path:line`, and why. */
  readonly obstacle?: { readonly place: string; readonly message: string } | undefined;
  /** The edits that the gate has refused. */
  readonly refusals?: readonly Refusal[];
  /** Returns a link that applies the code action with this title, if the client supports command links. */
  hrefOf(title: string): string | undefined;
}

/** Returns a finding's hover: why it matters, its edits, and a link to the rule. Omits the message, which editors already show. */
export function findingText(rule: Rule, explain: Link, findingEdits?: FindingEdits): string {
  return [reasonOf(pageOf(rule)), ...(findingEdits ? editParagraphs(findingEdits) : []), linkText(explain)].join('\n\n');
}

/** Lists the titles of the edits. Their caveats come with the code action. */
function editParagraphs({ fix, suggestions, obstacle, refusals = [], hrefOf }: FindingEdits): readonly string[] {
  const titles = [...(fix === undefined ? [] : [fix]), ...suggestions.map(({ title }) => title)];
  const items = titles.map((title) => `- Fix: ${linkText({ text: title, href: hrefOf(title) })}`);
  if (obstacle) return [proseMarkdown(`There is no quick fix because of \`${obstacle.place}\`: ${obstacle.message}`)];
  return items.length === 0 ? refusals.map((refusal) => proseMarkdown(describeRefusal(refusal))) : [items.join('\n')];
}

/** Returns the hover for a rule id in a suppression comment. */
export function ruleText(rule: Rule, explain: Link): string {
  return `**${rule.id}**: ${rule.summary}\n\n${findingText(rule, explain)}`;
}

/** Returns an explanatory hover, followed by links to related rules and documentation. */
export function lessonText({ text, rules, reference }: Lesson, hrefOf: (id: string) => string | undefined): string {
  const links = [
    ...rules.map((id) => ({ text: id, href: hrefOf(id) })),
    ...(reference === undefined ? [] : [{ text: 'documentation', href: reference }]),
  ];
  return links.length === 0 ? text : `${text}\n\nMore: ${links.map(linkText).join(', ')}`;
}

function linkText({ text, href }: Link): string {
  const shown = proseMarkdown(text);
  return href === undefined ? shown : `[${shown}](${href})`;
}

/** Strips Markdown syntax, for clients that show only plain text. */
export function plainText(markdown: string): string {
  return markdown
    .replace(/\[([^[\]]*)\]\(([^()]*)\)/g, '$1: $2')
    .replace(/\*\*([^*]*)\*\*/g, '$1')
    .replace(/`([^`]*)`/g, '$1');
}
