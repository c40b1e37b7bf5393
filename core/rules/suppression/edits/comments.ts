/** Edits that correct or remove suppression comments. */

import type { Fix, SuppressedRule, Suppression } from '../../../lint/rule';
import type { Range } from '../../../text/positions';

export function replacementFix(range: Range, newText: string): Fix {
  return { title: `Replace with ${newText}`, safety: 'unsafe', edits: [{ range, newText }] };
}

/** Removes the rule's id from the comment. Removes the whole comment if that is its only id, or if all its rules are unused. */
export function removeRuleFix(text: string, suppression: Suppression, rule: SuppressedRule): Fix {
  if (suppression.rules.every((each) => each === rule || (each.effect === 'unused' && rule.effect === 'unused'))) {
    // Without this line, a `disable-for-lines` above it reaches one line further.
    return { title: 'Remove this suppression', safety: 'unsafe', edits: [{ range: wholeComment(text, suppression.range), newText: '' }] };
  }
  const index = suppression.rules.indexOf(rule);
  const next = suppression.rules[index + 1];
  const previous = suppression.rules[index - 1];
  const range = next
    ? { start: rule.range.start, end: next.range.start }
    : { start: previous?.range.end ?? rule.range.start, end: rule.range.end };
  return { title: 'Remove this rule from the suppression', edits: [{ range, newText: '' }] };
}

/** Returns the comment's range including surrounding spaces, or its whole line if nothing else is on it. */
export function wholeComment(text: string, { start, end }: Range): Range {
  let before = start;
  while (text[before - 1] === ' ' || text[before - 1] === '\t') before--;
  const standsAlone = before === 0 || text[before - 1] === '\n' || text[before - 1] === '\r';
  const after = (standsAlone ? /^[ \t]*(?:\r\n|\n|\r|$)/ : /^[ \t]*/).exec(text.slice(end))?.[0].length ?? 0;
  return { start: before, end: end + after };
}
