/** Reports a fault that several of a project's non-Elixir files share, such as a start script that they all run, only once. */

import { groupBy } from '../elixir/facts';
import { manifestFacts } from '../project/manifests';
import type { ProjectFacts } from '../project/project';
import type { ProjectFinding, Rule } from './rule';
import { parseDirectives } from './suppression';

/**
 * Of the findings with one `sharedFault`, keeps that with the shortest path and silences the others. A finding under a suppression comment
 * takes no part, so the comment stays in use and covers only its own file.
 */
export function onePerSharedFault(project: ProjectFacts, rule: Rule, findings: readonly ProjectFinding[]): readonly ProjectFinding[] {
  const isSuppressed = ({ path, range }: ProjectFinding): boolean =>
    parseDirectives(manifestFacts(path, project.textOf(path) ?? '')).some(
      (directive) => directive.covers(range.start) && directive.rules.some(({ id }) => id === rule.id),
    );
  const sharing = findings.filter((finding) => finding.sharedFault !== undefined && !isSuppressed(finding));
  const groups = groupBy(
    sharing.sort((a, b) => a.path.length - b.path.length),
    ({ sharedFault }) => sharedFault,
  );
  return findings.map((finding) => {
    const [first, ...others] = groups.get(finding.sharedFault) ?? [];
    if (first && others.includes(finding))
      return { ...finding, silencedBy: { message: 'The same fault is reported here.', path: first.path, range: first.range } };
    if (finding !== first || others.length === 0) return finding;
    const places = others.map(({ path, range }) => ({ message: 'The same cause.', path, range }));
    return { ...finding, related: [...(finding.related ?? []), ...places] };
  });
}
