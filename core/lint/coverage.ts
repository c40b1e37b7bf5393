/** Whether the tables in `core/libraries` describe the version of a library that a project uses, and what may be reported if they do not. */

import { packageOf } from '../libraries/functions';
import { allowsNewerThan, compareVersions, pinnedVersionOf, releaseSeriesOf } from '../libraries/versions';
import { type ProjectFacts, versionOf } from '../project/project';
import type { Basis, Finding } from './rule';

/**
 * - `known`: the tables describe the version, or the project does not name one.
 * - `unlocked`: the requirement allows both described and other versions.
 * - `undescribed`: a newer compatible version, or one between those that a table samples.
 * - `incompatible`: a newer major version (before 1.0, a newer minor version).
 */
export type VersionCoverage = 'known' | 'unlocked' | 'undescribed' | 'incompatible';

type Dependencies = Pick<ProjectFacts, 'dependencies'> | undefined;

/** The locked version, or the only one that the requirement allows. */
export function exactVersionOf(project: Dependencies, name: string): string | undefined {
  const dependency = project?.dependencies.get(name);
  return dependency?.locked ?? pinnedVersionOf(dependency?.requirement ?? '');
}

export function coverageOf(project: Dependencies, name: string): VersionCoverage {
  const described = packageOf(name)?.version;
  const dependency = project?.dependencies.get(name);
  if (!dependency || described === undefined) return 'known';
  const lowest = versionOf(project, name);
  if (lowest !== undefined && compareVersions(lowest, described) > 0)
    return releaseSeriesOf(lowest) === releaseSeriesOf(described) ? 'undescribed' : 'incompatible';
  return dependency.locked === undefined && allowsNewerThan(dependency.requirement ?? '', described) ? 'unlocked' : 'known';
}

export const isReportable = (coverage: VersionCoverage, basis: Basis): boolean =>
  coverage === 'known' || basis === 'misspelling' || (basis === 'known-mistake' && coverage !== 'incompatible');

/** If the tables are known not to cover the library's version, caps the finding at `warning` and marks its fix as unsafe. */
export function downgradeIfUnverified(finding: Finding, coverage: VersionCoverage, name: string): Finding {
  if (coverage === 'known' || coverage === 'unlocked') return finding;
  const { severity = 'error', fix, message } = finding;
  return {
    ...finding,
    message: `${message} Not verified for your version of ${name}.`,
    severity: severity === 'error' ? 'warning' : severity,
    ...(fix && { fix: { ...fix, safety: 'unsafe' } }),
  };
}

/** Filters and downgrades findings for the project's version of a library. `basis` defaults to `known-mistake`. */
export function* findingsForVersion(project: Dependencies, name: string, findings: Iterable<Finding>): Iterable<Finding> {
  const coverage = coverageOf(project, name);
  for (const finding of findings)
    if (isReportable(coverage, finding.basis ?? 'known-mistake')) yield downgradeIfUnverified(finding, coverage, name);
}

/** Classifies an unrecognized name: a misspelling of one of `known`, a known mistake, or merely absent from the tables. */
export function unknownNameBasisOf(name: string, known: Iterable<string>, isKnownMistake = false): Basis {
  return [...known].some((other) => isMisspelling(name, other)) ? 'misspelling' : isKnownMistake ? 'known-mistake' : 'absent';
}

/**
 * Whether two names differ only in case and underscores, or by one added, missing, changed or swapped letter after the first (if one has at
 * least five characters). Stricter than `nearest`, because new names resemble old ones: `set_members` and `get_members`, `start` and
 * `restart`, `put` and `put!`.
 */
export function isMisspelling(name: string, known: string): boolean {
  const [a = '', b = ''] = [name, known].map((word) => word.toLowerCase().replaceAll('_', ''));
  if (a === b) return name !== known;
  if (Math.max(a.length, b.length) < 5 || a[0] !== b[0] || a.replace(/[a-z]/g, '') !== b.replace(/[a-z]/g, '')) return false;
  let at = 0;
  while (a[at] === b[at]) at++;
  const agree = (skipA: number, skipB: number): boolean => a.slice(at + skipA) === b.slice(at + skipB);
  return agree(1, 1) || agree(1, 0) || agree(0, 1) || (a[at] === b[at + 1] && a[at + 1] === b[at] && agree(2, 2));
}
