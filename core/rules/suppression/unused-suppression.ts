import { hasUnparsedFile } from '../../analysis/sources/unparsed-files';
import type { FileFacts } from '../../elixir/facts';
import { suggestFix } from '../../lint/edits/code';
import type { Finding, Rule, SuppressedRule, Suppression } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { removeRuleFix, replacementFix, wholeComment } from './edits/comments';

export default {
  id: 'unused-suppression',
  summary: 'A suppression comment suppresses nothing.',
  category: 'correctness',
  severity: 'info',
  fixable: 'safe',
  hasSuggestions: true,
  whyNoEdit: 'Only the author of the comment knows what it was meant to suppress.',
  triggers: { words: ['netsplit'] },
  last: true,

  *check(file, { suppressions = [], project }) {
    for (const suppression of suppressions) {
      if (suppression.error) {
        const { message, range, instead } = suppression.error;
        const suggestions = () => suggestFix('Remove this comment', { range: wholeComment(file.text, suppression.range), newText: '' });
        yield { range, message, ...(instead === undefined ? { suggestions } : { fix: replacementFix(range, instead) }) };
      }
      for (const rule of suppression.rules) yield* findingFor(file, suppression, rule, project);
    }
  },
} satisfies Rule;

function* findingFor(
  file: FileFacts,
  suppression: Suppression,
  rule: SuppressedRule,
  project: ProjectFacts | undefined,
): Iterable<Finding> {
  const { range, id } = rule;
  if (rule.effect === 'unused') {
    // The suppressed finding may depend on a file that does not parse at the moment.
    const isCertain = !project || !hasUnparsedFile(project.sources);
    yield {
      range,
      message: `Unused suppression: \`${id}\` reports nothing here, and the comment would hide a future finding. Remove the rule from the comment.`,
      fix: { ...removeRuleFix(file.text, suppression, rule), ...(!isCertain && { safety: 'unsafe' }) },
    };
  } else if (rule.effect === 'unknown rule' && rule.nearest !== undefined) {
    const message = `Unknown rule \`${id}\`: this suppression has no effect. Did you mean \`${rule.nearest}\`?`;
    yield { range, message, fix: replacementFix(range, rule.nearest) };
  } else if (rule.effect === 'unknown rule') {
    yield {
      range,
      message: `Unknown rule \`${id}\`: this suppression has no effect. Remove the rule from the comment.`,
      // A newer release, which a colleague or CI runs, may have the rule.
      fix: { ...removeRuleFix(file.text, suppression, rule), safety: 'unsafe' },
    };
  }
}
