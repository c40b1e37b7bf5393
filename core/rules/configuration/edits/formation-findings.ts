/** The contradictions in how the nodes of a project meet, which `core/project/formation` finds, as findings with their remedies. */
import type { FileFacts } from '../../../elixir/facts';
import { suggestionOf } from '../../../lint/edits/lists';
import type { ProjectFinding, Rule, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { problemsOf } from '../../../project/formation/formation';
import type { Problem } from '../../../project/formation/problem';
import type { ProjectFacts } from '../../../project/project';

/** The rule for the contradictions that have its id. With `manifestWords` it also reports in files that are not Elixir. */
export const formationRule = (rule: Pick<Rule, 'id' | 'summary' | 'triggers'>): Rule => ({
  ...rule,
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  check: (file, { project }) => formationFindings(rule.id, project, file),
  ...(rule.triggers.manifestWords && { checkProject: (project: ProjectFacts) => formationFindings(rule.id, project) }),
});

/** The findings in `file`, or without one those in files that are not Elixir. */
export function formationFindings(rule: string, project: ProjectFacts | undefined, file?: FileFacts): readonly ProjectFinding[] {
  if (!project) return [];
  return problemsOf(project, rule, file).map((problem) => ({
    ...problem.place,
    message: problem.message,
    // One setting of the deployment may break several topologies.
    ...(problem.others.length > 0 && { cause: `${problem.message} ${problem.others.map(({ path, range }) => `${path} ${range.start}`)}` }),
    ...(problem.others.length > 0 && { related: problem.others }),
    suggestions: () => suggestionsFor(problem),
  }));
}

function suggestionsFor({ place, remedies }: Problem): readonly Suggestion[] {
  return remedies.flatMap(({ edits, ...label }) => {
    const marked = edits.map(({ path, range, newText, confirm }) => ({
      path,
      range,
      newText: confirm === undefined ? newText : newText.replace(confirm, tabStop),
    }));
    return suggestionOf(label, marked, place.path);
  });
}
