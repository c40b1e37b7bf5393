import type { FileFacts } from '../../elixir/facts';
import type { Finding, Fix, Rule, SuppressedRule, Suppression } from '../../lint/rule';
import type { Range } from '../../text/positions';

export default {
  id: 'unused-suppression',
  summary: 'A suppression comment suppresses nothing.',
  category: 'correctness',
  severity: 'warning',
  fixable: 'safe',
  hasSuggestions: true,
  triggers: { words: ['netsplit'] },
  last: true,

  *check(file, { suppressions = [] }) {
    for (const suppression of suppressions) {
      if (suppression.error) {
        const { message, range, instead } = suppression.error;
        const remove = { title: 'Remove this comment', edits: [{ range: wholeComment(file.text, suppression.range), newText: '' }] };
        yield { range, message, ...(instead === undefined ? { suggestions: () => [remove] } : { fix: replaceBy(range, instead) }) };
      }
      for (const rule of suppression.rules) yield* findingFor(file, suppression, rule);
    }
  },
} satisfies Rule;

function* findingFor(file: FileFacts, suppression: Suppression, rule: SuppressedRule): Iterable<Finding> {
  const { range, id } = rule;
  if (rule.effect === 'unused') {
    yield {
      range,
      message: `Unused suppression: \`${id}\` reports nothing here, and the comment would hide a future finding. Remove the rule from the comment.`,
      fix: removal(file.text, suppression, rule),
    };
  } else if (rule.effect === 'unknown rule' && rule.nearest !== undefined) {
    const message = `Unknown rule \`${id}\`: this suppression has no effect. Did you mean \`${rule.nearest}\`?`;
    yield { range, message, fix: replaceBy(range, rule.nearest) };
  } else if (rule.effect === 'unknown rule') {
    yield {
      range,
      message: `Unknown rule \`${id}\`: this suppression has no effect. Remove the rule from the comment.`,
      fix: removal(file.text, suppression, rule),
    };
  }
}

function replaceBy(range: Range, newText: string): Fix {
  return { title: `Replace with \`${newText}\``, safety: 'unsafe', edits: [{ range, newText }] };
}

/** Takes out the rule's name; the whole comment when none of its rules turns anything off. */
function removal(text: string, suppression: Suppression, rule: SuppressedRule): Fix {
  if (suppression.rules.every(({ effect, nearest }) => effect === 'unused' || (effect === 'unknown rule' && nearest === undefined))) {
    return { title: 'Remove this suppression', edits: [{ range: wholeComment(text, suppression.range), newText: '' }] };
  }
  const index = suppression.rules.indexOf(rule);
  const next = suppression.rules[index + 1];
  const previous = suppression.rules[index - 1];
  const range = next
    ? { start: rule.range.start, end: next.range.start }
    : { start: previous?.range.end ?? rule.range.start, end: rule.range.end };
  return { title: `Remove \`${rule.id}\` from this suppression`, edits: [{ range, newText: '' }] };
}

/** The comment with the white space before it, and with its line when nothing else stands there. */
function wholeComment(text: string, { start, end }: Range): Range {
  let before = start;
  while (text[before - 1] === ' ' || text[before - 1] === '\t') before--;
  const standsAlone = before === 0 || text[before - 1] === '\n' || text[before - 1] === '\r';
  const after = (standsAlone ? /^[ \t]*(?:\r\n|\n|\r|$)/ : /^[ \t]*/).exec(text.slice(end))?.[0].length ?? 0;
  return { start: before, end: end + after };
}
