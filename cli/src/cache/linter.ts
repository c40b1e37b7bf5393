/** Wraps a linter so that it returns cached results while they are valid. */

import type { CacheSlot } from '../../../core/analysis/sources/source-file';
import { firstFound } from '../../../core/elixir/facts';
import type { LintResult } from '../../../core/lint/linter';
import type { Rule } from '../../../core/lint/rule';
import { rules as allRules } from '../../../core/rules/index';
import type { ReadProblem } from '../../../core/text/problem';
import { digestOf } from '../../../host/cache/digest';
import { fromStoredResult, type StoredResult, toStoredResult } from '../../../host/cache/findings';
import { type FileJob, type FileLinter, type LintJob, mayHaveEdits } from '../lint/file-linter';
import type { Cache } from './index';

interface StoredFindings extends StoredResult {
  /** The line width for which the edits were formatted. Undefined if the fixes have not been through the gate. */
  readonly width: number | undefined;
  readonly hasSuggestions: boolean;
}

/** A file has one result of each kind, so that a run of one kind does not replace the results of another. */
type FindingsKind = (typeof kindsOfAllRules)[number] | 'findings of some rules';

const kindsOfAllRules = ['findings', 'findings with fixes', 'findings with suggestions'] as const;

/** With `ignoresEdits`, the findings may have the edits of another run, or none. A job with `fixFormatting` still gets its own fixes. */
export function withCache(linter: FileLinter, rules: readonly Rule[], cache: Cache, ignoresEdits = false): FileLinter {
  const byId = new Map(rules.map((rule) => [rule.id, rule]));
  const hasAllRules = rules.length === allRules.length;
  const rulesKey = hasAllRules ? '' : digestOf(...byId.keys());

  const cached = <Value>(job: Omit<FileJob, 'project'>, kind: string, key: string, work: () => Value): Value =>
    cache.of(job.settings.root).remember(slotOf(job, kind, key), work);

  function candidateIds(job: FileJob): readonly string[] {
    const [key, find] = [job.settings.identity(), () => linter.candidates(job).map(({ id }) => id)];
    if (hasAllRules) return cached(job, 'candidates', key, find);
    const amongAll = cache.of(job.settings.root).find<readonly string[]>(slotOf(job, 'candidates', key));
    return amongAll ?? cached(job, 'candidates of some rules', key + rulesKey, find);
  }

  /** A rule can yield to another, so the findings of some rules are not a subset of those of all. */
  function kindOf(job: LintJob): FindingsKind {
    if (!hasAllRules) return 'findings of some rules';
    if (job.formatting) return 'findings with suggestions';
    return job.fixFormatting ? 'findings with fixes' : 'findings';
  }

  const findingsSlot = (job: LintJob, kind: FindingsKind): CacheSlot =>
    slotOf(job, kind, [job.settings.identity(), rulesKey, ...job.candidates.map(({ id }) => id)].join());

  /** Findings that depend on the old version of the project are not cached, because the cache serves one version. */
  function findingsFor(job: LintJob): StoredFindings | undefined {
    if (job.previous) return undefined;
    const own = kindOf(job);
    return firstFound(hasAllRules ? new Set([own, ...kindsOfAllRules]) : [own], (kind) => {
      const stored = cache.of(job.settings.root).find<StoredFindings>(findingsSlot(job, kind));
      return stored && serves(stored, job) ? stored : undefined;
    });
  }

  /** The kinds differ only in the edits of the findings, so a result whose findings cannot have any serves every job. */
  function serves({ findings, width, hasSuggestions }: StoredFindings, job: LintJob): boolean {
    const hasSameFixes = width === job.fixFormatting?.width;
    if (hasSameFixes && hasSuggestions === (job.formatting !== undefined)) return true;
    if (ignoresEdits && (!job.fixFormatting || hasSameFixes || (width === undefined && !findings.some(({ fix }) => fix)))) return true;
    return !findings.some((stored) => mayHaveEdits({ ...stored, rule: byId.get(stored.rule) as Rule }));
  }

  return {
    candidates: (job) => candidateIds(job).flatMap((id) => byId.get(id) ?? []),
    // The value is wrapped in an array, because a bare undefined would count as a cache miss.
    problemOf: (job, quickly) =>
      cached<readonly [ReadProblem | undefined]>(job, quickly ? 'delimiters' : 'syntax', '', () => [linter.problemOf(job, quickly)])[0],
    needsTree: (job) => linter.needsTree(job) && !findingsFor(job),
    lint(job) {
      const known = findingsFor(job);
      if (!known)
        return cache.of(job.settings.root).compute(
          findingsSlot(job, kindOf(job)),
          () => linter.lint(job),
          ({ result }) => (job.previous ? undefined : toStored(result, job)),
        );
      const result = fromStoredResult(known, byId);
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

function toStored(result: LintResult, { formatting, fixFormatting }: LintJob): StoredFindings | undefined {
  const stored = toStoredResult(result);
  return stored && { ...stored, width: fixFormatting?.width, hasSuggestions: formatting !== undefined };
}
