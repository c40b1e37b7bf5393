/** Reports the cluster formation problems from `core/project/formation` as findings. */

import type { FileFacts } from '../../../elixir/facts';
import { suggestFix } from '../../../lint/edits/code';
import { withoutOwnPath } from '../../../lint/edits/lists';
import type { ProjectFinding, Rule } from '../../../lint/rule';
import { problemsOf } from '../../../project/formation/formation';
import type { ProjectFacts } from '../../../project/project';

/** Builds a rule that reports the formation problems tagged with its id. With `manifestWords` it also reports in non-Elixir files. */
export const formationRule = (rule: Pick<Rule, 'id' | 'summary' | 'triggers' | 'hasSuggestions' | 'whyNoEdit'>): Rule => ({
  ...rule,
  category: 'availability',
  severity: 'warning',
  check: (file, { project }) => formationFindings(rule.id, project, file),
  ...(rule.triggers.manifestWords && { checkProject: (project: ProjectFacts) => formationFindings(rule.id, project) }),
});

/** Returns the findings in `file`, or those in non-Elixir files if `file` is omitted. */
function formationFindings(rule: string, project: ProjectFacts | undefined, file?: FileFacts): readonly ProjectFinding[] {
  if (!project) return [];
  return problemsOf(project, rule, file).map(({ fix, whyNoFix, ...problem }) => ({
    ...problem.place,
    message: problem.message,
    // One deployment setting may break several topologies, so give their findings the same `cause`.
    ...(problem.others.length > 0 && { cause: `${problem.message} ${problem.others.map(({ path, range }) => `${path} ${range.start}`)}` }),
    ...(problem.others.length > 0 && { related: problem.others }),
    ...(whyNoFix && { whyNoEdit: () => ({ message: whyNoFix }) }),
    ...(fix && { suggestions: () => suggestFix(fix.title, ...withoutOwnPath(problem.place.path, fix.edits)) }),
  }));
}
