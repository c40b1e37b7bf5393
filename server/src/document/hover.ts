/** What a hover shows: why a finding matters and what can be done about it; elsewhere what there is to learn about a call or a quorum. Markdown. */

import { reasonOf } from '../../../core/lint/explain';
import { pageOf } from '../../../core/lint/pages/index';
import type { Rule } from '../../../core/lint/rule';
import type { Offer } from '../../../core/lint/suggestion';
import type { Lesson } from '../../../core/teach/lesson';
import { caveatsOf } from '../../../core/text/labels';
import { proseMarkdown } from '../../../core/text/markdown';

/** A link of a hover; text alone where the client has nothing to open. */
export interface Link {
  readonly text: string;
  readonly href: string | undefined;
}

/** The edits of a finding. */
export interface Remedies {
  /** The title of its fix in the menu. */
  readonly fix: string | undefined;
  readonly suggestions: readonly Offer[];
  /** The link that applies the entry of the menu with this title. */
  hrefOf(title: string): string | undefined;
}

/** Why a finding of the rule matters. Its message is not repeated: editors show it beside the hover. */
export function findingText(rule: Rule, explain: Link, remedies?: Remedies): string {
  return [reasonOf(pageOf(rule)), ...(remedies ? remedyParagraphs(remedies) : []), linkText(explain)].join('\n\n');
}

/** A list with one edit a line, and its caveat below it. Two spaces end a line in Markdown. */
function remedyParagraphs({ fix, suggestions, hrefOf }: Remedies): readonly string[] {
  const item = (kind: string, title: string, caveat = ''): string =>
    `- ${kind}: ${linkText({ text: title, href: hrefOf(title) })}${caveat && `  \n  ${proseMarkdown(caveat)}`}`;
  const { own, shared } = caveatsOf(suggestions);
  const items = [
    ...(fix === undefined ? [] : [item('Fix', fix)]),
    ...suggestions.map((offer, index) => item(offer.class === 'template' ? 'Template' : 'Fix', offer.title, own[index])),
  ];
  return items.length === 0 ? [] : [items.join('\n'), ...shared.map(proseMarkdown)];
}

/** A rule that is only named, in a comment. */
export function ruleText(rule: Rule, explain: Link): string {
  return `**${rule.id}**: ${rule.summary}\n\n${findingText(rule, explain)}`;
}

/** A lesson with links to the pages that say more. */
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

/** Markdown for a client that shows plain text. */
export function plainText(markdown: string): string {
  return markdown
    .replace(/\[([^[\]]*)\]\(([^()]*)\)/g, '$1: $2')
    .replace(/\*\*([^*]*)\*\*/g, '$1')
    .replace(/`([^`]*)`/g, '$1');
}
