/** Keeps a project's review in the project's cache. */
import { type Review, type ReviewInput, reviewProject } from '../../core/review/review';
import type { ProjectCache } from './project';

/** `cacheOf` returns the cache of the project, or of one of its path dependencies. */
export function cachedReview(input: ReviewInput, cacheOf: (root: string) => ProjectCache): Review {
  const { project, findings, pathDependencies = [], textOf: _, ...rest } = input;
  const digests = pathDependencies.flatMap(({ found }) => (found ? [cacheOf(found.project.root).digest()] : []));
  if (digests.includes(undefined)) return reviewProject(input);
  const inputs = [
    rest,
    digests,
    findings.map(({ rule, related, ...finding }) => ({
      ...finding,
      rule: rule.id,
      // A merged place also holds its whole finding, whose functions cannot be hashed.
      related: related?.map(({ path, range, isToEdit }) => ({ path, range, isToEdit })),
    })),
    pathDependencies.map((dependency) => ({ ...dependency, found: dependency.found?.folder })),
  ];
  return cacheOf(project.root).rememberWhole('review', inputs, () => reviewProject(input));
}
