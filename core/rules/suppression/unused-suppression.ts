import type { FileFacts } from '../../elixir/facts';
import { suggestFix } from '../../lint/edits/code';
import type { Finding, Rule, SuppressedRule, Suppression } from '../../lint/rule';
import { removeRuleFix, replacementFix, wholeComment } from './edits/comments';

export default {
  id: 'unused-suppression',
  summary: 'A suppression comment suppresses nothing.',
  category: 'correctness',
  severity: 'info',
  fixable: 'safe',
  hasSuggestions: true,
  triggers: { words: ['netsplit'] },
  last: true,

  *check(file, { suppressions = [] }) {
    for (const suppression of suppressions) {
      if (suppression.error) {
        const { message, range, instead } = suppression.error;
        const suggestions = () => suggestFix('Remove this comment', { range: wholeComment(file.text, suppression.range), newText: '' });
        yield { range, message, ...(instead === undefined ? { suggestions } : { fix: replacementFix(range, instead) }) };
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
      fix: removeRuleFix(file.text, suppression, rule),
    };
  } else if (rule.effect === 'unknown rule' && rule.nearest !== undefined) {
    const message = `Unknown rule \`${id}\`: this suppression has no effect. Did you mean \`${rule.nearest}\`?`;
    yield { range, message, fix: replacementFix(range, rule.nearest) };
  } else if (rule.effect === 'unknown rule') {
    yield {
      range,
      message: `Unknown rule \`${id}\`: this suppression has no effect. Remove the rule from the comment.`,
      fix: removeRuleFix(file.text, suppression, rule),
    };
  }
}
