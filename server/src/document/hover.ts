/** What a hover shows: why a finding matters and what can be done about it; elsewhere what there is to learn about a call or a quorum. Markdown. */

import { reasonOf } from '../../../core/lint/explain';
import { pageOf } from '../../../core/lint/pages/index';
import type { Rule } from '../../../core/lint/rule';
import type { Lesson } from '../../../core/teach/lesson';
import { proseMarkdown } from '../../../core/text/markdown';

/** A link of a hover; text alone where the client has nothing to open. */
export interface Link {
  readonly text: string;
  readonly href: string | undefined;
  /** Stands after the link. */
  readonly note?: string | undefined;
}

/** Why a finding of the rule matters. Its message is not repeated: editors show it beside the hover. */
export function findingText(rule: Rule, links: readonly Link[]): string {
  return `${reasonOf(pageOf(rule))}\n\n${links.map(linkText).join(' · ')}`;
}

/** A rule that is only named, in a comment. */
export function ruleText(rule: Rule, links: readonly Link[]): string {
  return `**${rule.id}**: ${rule.summary}\n\n${findingText(rule, links)}`;
}

/** A lesson with links to the pages that say more. */
export function lessonText({ text, rules, reference }: Lesson, hrefOf: (id: string) => string | undefined): string {
  const links = [
    ...rules.map((id) => ({ text: id, href: hrefOf(id) })),
    ...(reference === undefined ? [] : [{ text: 'documentation', href: reference }]),
  ];
  return links.length === 0 ? text : `${text}\n\nMore: ${links.map(linkText).join(', ')}`;
}

function linkText({ text, href, note }: Link): string {
  const shown = proseMarkdown(text);
  return `${href === undefined ? shown : `[${shown}](${href})`}${note ? ` (${proseMarkdown(note)})` : ''}`;
}

/** Markdown for a client that shows plain text. */
export function plainText(markdown: string): string {
  return markdown
    .replace(/\[([^[\]]*)\]\(([^()]*)\)/g, '$1: $2')
    .replace(/\*\*([^*]*)\*\*/g, '$1')
    .replace(/`([^`]*)`/g, '$1');
}
