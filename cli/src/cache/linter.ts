/** Wraps a linter so that it returns cached results while they are valid. */

import type { CacheSlot } from '../../../core/analysis/sources/source-file';
import type { LintFinding, LintResult } from '../../../core/lint/linter';
import type { Rule } from '../../../core/lint/rule';
import type { ReadProblem } from '../../../core/text/problem';
import type { FileJob, FileLinter, LintJob } from '../lint/file-linter';
import type { Cache } from './index';

type StoredFinding = Omit<LintFinding, 'rule'> & { readonly rule: string };

interface StoredFindings {
  readonly findings: readonly StoredFinding[];
  readonly suppressed: readonly StoredFinding[];
}

export function withCache(linter: FileLinter, rules: readonly Rule[], cache: Cache): FileLinter {
  const byId = new Map(rules.map((rule) => [rule.id, rule]));
  const ruleOf = (id: string): Rule => byId.get(id) as Rule;
  const restored = (findings: readonly StoredFinding[]): readonly LintFinding[] =>
    findings.map((each) => ({ ...each, rule: ruleOf(each.rule) }));

  const cached = <Value>(job: Omit<FileJob, 'project'>, kind: string, key: string, work: () => Value): Value =>
    cache.of(job.settings.root).remember(slotOf(job, kind, key), work);

  /** With `--changed-since`, findings are not cached: reads of the old version of the project are not recorded. */
  const findingsFor = (job: LintJob): StoredFindings | undefined =>
    job.previous ? undefined : cache.of(job.settings.root).find(findingsSlot(job));

  return {
    candidates: (job) => cached(job, 'candidates', job.settings.identity(), () => linter.candidates(job).map(({ id }) => id)).map(ruleOf),
    // The value is wrapped in an array, because a bare undefined would count as a cache miss.
    problemOf: (job, quickly) =>
      cached<readonly [ReadProblem | undefined]>(job, quickly ? 'delimiters' : 'syntax', '', () => [linter.problemOf(job, quickly)])[0],
    needsTree: (job) => linter.needsTree(job) && !findingsFor(job),
    lint(job) {
      const known = findingsFor(job);
      if (!known)
        return cache.of(job.settings.root).compute(
          findingsSlot(job),
          () => linter.lint(job),
          ({ result }) => (job.previous ? undefined : toStored(result)),
        );
      const result = { findings: restored(known.findings), suppressed: restored(known.suppressed), failures: [], settled: [] };
      // Build the rest of the return value cheaply: without candidate rules, nothing is linted or parsed.
      return { ...linter.lint({ ...job, candidates: [] }), result };
    },
  };
}

const slotOf = ({ settings: { root, path, file }, text }: Omit<FileJob, 'project'>, kind: string, key: string): CacheSlot => ({
  path: root === undefined ? file : path,
  text,
  kind,
  key,
});

const findingsSlot = (job: LintJob): CacheSlot =>
  slotOf(
    job,
    job.formatting ? 'findings with suggestions' : 'findings',
    [job.settings.identity(), job.formatting?.width, job.fixFormatting?.width, ...job.candidates.map(({ id }) => id)].join(),
  );

/** Returns undefined if a rule crashed, so that the result is not cached and every run reports the crash. */
function toStored({ findings, suppressed, failures }: LintResult): StoredFindings | undefined {
  const plain = ({ rule, suggestions: _, unless: __, ...rest }: LintFinding): StoredFinding => ({ ...rest, rule: rule.id });
  return failures.length > 0 ? undefined : { findings: findings.map(plain), suppressed: suppressed.map(plain) };
}
