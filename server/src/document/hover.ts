/** Builds the Markdown of hovers: a finding's rationale and edits, or an explanation of a library call or a quorum. */

import { reasonOf } from '../../../core/lint/explain';
import { pageOf } from '../../../core/lint/pages/index';
import type { Rule } from '../../../core/lint/rule';
import type { PreparedSuggestion } from '../../../core/lint/suggestion';
import type { Lesson } from '../../../core/teach/lesson';
import { describeNoEdit } from '../../../core/text/labels';
import { proseMarkdown } from '../../../core/text/markdown';
import { countWithNoun } from '../../../core/text/words';
import type { Remark } from '../../../core/workspace/protocol';

/** A link in a hover. Rendered as plain text if `href` is undefined. */
export interface Link {
  readonly text: string;
  readonly href: string | undefined;
}

export interface FindingEdits {
  /** The title of the finding's fix, as shown in the code action menu. */
  readonly fix: string | undefined;
  readonly suggestions: readonly PreparedSuggestion[];
  readonly noEditReason: Remark | undefined;
  /** Returns a link that applies the code action with this title, if the client supports command links. */
  hrefOf(title: string): string | undefined;
}

/** Returns a finding's hover: why it matters, its edits, and a link to the rule. Omits the message, which editors already show. */
export function findingText(rule: Rule, explain: Link, findingEdits?: FindingEdits): string {
  return [reasonOf(pageOf(rule)), ...(findingEdits ? editParagraphs(findingEdits) : []), linkText(explain)].join('\n\n');
}

/** Lists the titles of the edits, or says why there is none. Caveats and conflicts come with the code action. */
function editParagraphs({ fix, suggestions, noEditReason, hrefOf }: FindingEdits): readonly string[] {
  const item = ({ title, conflicts }: Pick<PreparedSuggestion, 'title' | 'conflicts'>): string =>
    `- Fix: ${linkText({ text: title, href: hrefOf(title) })}${conflicts ? ` (${countWithNoun(conflicts.length, 'conflict')})` : ''}`;
  const items = [...(fix === undefined ? [] : [{ title: fix }]), ...suggestions].map(item);
  if (items.length > 0) return [items.join('\n')];
  const { message, place } = noEditReason ?? {};
  return message === undefined ? [] : [proseMarkdown(describeNoEdit(message, place && `\`${place.label}\``))];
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
