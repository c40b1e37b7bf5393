/** The cache for a process that lints a workspace again and again. Each pass is like a run of `check`, with the cache file in memory. */

import { isCap, type LintFinding, type LintResult } from '../../core/lint/linter';
import type { Rule } from '../../core/lint/rule';
import type { ProjectFacts } from '../../core/project/project';
import type { Review, ReviewInput } from '../../core/review/review';
import { getOrCreate } from '../../core/text/collections';
import type { ReadProblem } from '../../core/text/problem';
import { createLinter, type LintedFile, type Linter } from '../../core/workspace/linting';
import type { FrozenProject, Projects } from '../../core/workspace/projects';
import type { FileSettings } from '../../core/workspace/workspace';
import { createProjectCache, type ProjectCache } from './project';
import { cachedReview } from './review';
import { emptyStoredCache, type StoredCache } from './stored';

/** A pass sees each project as it was at the first `lint` in it. */
export interface CachedPass {
  /** Call `Projects.factsOf` first. Returns undefined if the project is too large, or the pass does not have this text of the file. */
  lint(settings: FileSettings, text: string): LintedFile | undefined;
  problemOf(settings: FileSettings, text: string): ReadProblem | undefined;
  /** Returns the project as the pass sees it. Call `Projects.factsOf` first. */
  factsOf(root: string): ProjectFacts;
  /** The input's projects must come from `factsOf`. */
  review(input: ReviewInput): Review;
  /** Keeps the results for the next pass. A complete pass also frees those of projects that it did not reach. */
  end(isComplete: boolean): void;
}

interface OpenProject {
  readonly cache: ProjectCache;
  readonly linter: Linter;
  /** Undefined for the files outside any project. */
  readonly frozen: FrozenProject | undefined;
}

/** Returns a function that starts a pass. */
export function createCachedPasses(rules: readonly Rule[], projects: Projects): () => CachedPass {
  const stored = new Map<string | undefined, StoredCache>();

  function openAt(root: string | undefined): OpenProject {
    const cache = createProjectCache(stored.get(root) ?? emptyStoredCache);
    const frozen = root === undefined ? undefined : projects.freeze(root, cache);
    return { cache, frozen, linter: createLinter(rules, { projects: frozen ?? projects }) };
  }

  return () => {
    const open = new Map<string | undefined, OpenProject>();
    function projectAt(root: string | undefined): OpenProject {
      return getOrCreate(open, root, () => openAt(root));
    }
    return {
      lint(settings, text) {
        const { root, path } = settings;
        if (root !== undefined && projects.isTooLarge(root)) return undefined;
        const project = projectAt(root);
        return root === undefined || project.frozen?.textOf(root, path) === text ? lintCached(project, settings, text) : undefined;
      },
      problemOf(settings, text) {
        const { cache, linter } = projectAt(settings.root);
        // The value is wrapped in an array, because a bare undefined would count as a cache miss.
        return cache.remember({ path: settings.path, text, kind: 'syntax', key: '' }, () => [linter.problemOf(settings, text)])[0];
      },
      factsOf: (root) => (projectAt(root).frozen as FrozenProject).facts,
      review: (input) => cachedReview(input, (root) => projectAt(root).cache),
      end(isComplete) {
        if (isComplete) for (const root of stored.keys()) if (!open.has(root)) stored.delete(root);
        for (const [root, { cache }] of open) {
          const next = cache.toStore();
          if (next) stored.set(root, next);
        }
        open.clear();
      },
    };
  };
}

function lintCached({ cache, linter, frozen }: OpenProject, settings: FileSettings, text: string): LintedFile {
  const file = { path: frozen ? settings.path : settings.file, text };
  const lintWith = (rules: readonly Rule[]): LintedFile => linter.lint(settings, text, frozen?.facts, rules);
  const candidates = cache.remember({ ...file, kind: 'candidates', key: settings.identity() }, () =>
    linter.candidates(settings, text, frozen?.facts),
  );
  if (candidates.length === 0) return lintWith([]);
  const slot = { ...file, kind: 'findings', key: [settings.identity(), ...candidates.map(({ id }) => id)].join() };
  const result = cache.find<LintResult>(slot);
  return result ? { ...lintWith([]), result } : cache.compute(slot, () => lintWith(candidates), resultToKeep);
}

/** Drops the functions, which hold on to the IR. Keeps nothing if a rule crashed. */
function resultToKeep({ result: { findings, suppressed, failures } }: LintedFile): LintResult | undefined {
  const plain = ({ suggestions: _, unless: __, ...finding }: LintFinding): LintFinding => finding;
  return !failures.every(isCap) ? undefined : { findings: findings.map(plain), suppressed: suppressed.map(plain), failures, settled: [] };
}
