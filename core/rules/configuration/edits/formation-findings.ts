/** The contradictions in how the nodes of a project meet, which `core/project/formation` finds, as findings. */

import type { FileFacts } from '../../../elixir/facts';
import { suggestFix } from '../../../lint/edits/code';
import { relativeTo } from '../../../lint/edits/lists';
import type { ProjectFinding, Rule } from '../../../lint/rule';
import { problemsOf } from '../../../project/formation/formation';
import type { ProjectFacts } from '../../../project/project';

/** The rule for the contradictions that have its id. With `manifestWords` it also reports in files that are not Elixir. */
export const formationRule = (rule: Pick<Rule, 'id' | 'summary' | 'triggers' | 'hasSuggestions'>): Rule => ({
  ...rule,
  category: 'availability',
  severity: 'warning',
  check: (file, { project }) => formationFindings(rule.id, project, file),
  ...(rule.triggers.manifestWords && { checkProject: (project: ProjectFacts) => formationFindings(rule.id, project) }),
});

/** The findings in `file`, or without one those in files that are not Elixir. */
function formationFindings(rule: string, project: ProjectFacts | undefined, file?: FileFacts): readonly ProjectFinding[] {
  if (!project) return [];
  return problemsOf(project, rule, file).map(({ fix, ...problem }) => ({
    ...problem.place,
    message: problem.message,
    // One setting of the deployment may break several topologies.
    ...(problem.others.length > 0 && { cause: `${problem.message} ${problem.others.map(({ path, range }) => `${path} ${range.start}`)}` }),
    ...(problem.others.length > 0 && { related: problem.others }),
    ...(fix && { suggestions: () => suggestFix(fix.title, ...relativeTo(problem.place.path, fix.edits)) }),
  }));
}
