/** The cache for a process that lints a workspace again and again. Each pass is like a run of `check`. */

import type { Rule } from '../../core/lint/rule';
import type { ProjectFacts } from '../../core/project/project';
import type { Review, ReviewInput } from '../../core/review/review';
import { getOrCreate } from '../../core/text/collections';
import type { ReadProblem } from '../../core/text/problem';
import { createLinter, type LintedFile, type Linter } from '../../core/workspace/linting';
import type { FrozenProject, Projects } from '../../core/workspace/projects';
import type { FileSettings } from '../../core/workspace/workspace';
import { fromStoredResult, type StoredResult, toStoredResult } from './findings';
import { type CacheStorage, createCacheHistory } from './history';
import { createProjectCache, type ProjectCache } from './project';
import { cachedReview } from './review';

/** A pass sees each project as it was at the first `lint` in it. */
export interface CachedPass {
  /** Call `Projects.factsOf` first. Returns undefined if the project is too large, or the pass does not have this text of the file. */
  lint(settings: FileSettings, text: string): LintedFile | undefined;
  /** Returns a file's text if the pass has found its whole project on disk as last read. Call `Projects.factsOf` first. */
  savedTextOf(settings: FileSettings): string | undefined;
  problemOf(settings: FileSettings, text: string, quickly?: boolean): ReadProblem | undefined;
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
  /** Whether the results may have something of unsaved text. */
  isDraft: boolean;
}

/** Returns a function that starts a pass. Without `storage`, results last only as long as the process. */
export function createCachedPasses(rules: readonly Rule[], projects: Projects, storage?: CacheStorage): () => CachedPass {
  const history = createCacheHistory(projects, storage);
  const byId = new Map(rules.map((rule) => [rule.id, rule]));

  function openAt(root: string | undefined): OpenProject {
    const isDraft = history.hasUnsavedText(root);
    const cache = createProjectCache(history.read(root, isDraft));
    const frozen = root === undefined ? undefined : projects.freeze(root, cache);
    return { cache, frozen, isDraft, linter: createLinter(rules, { projects: frozen ?? projects }) };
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
        return root === undefined || project.frozen?.textOf(root, path) === text ? lintCached(project, settings, text, byId) : undefined;
      },
      savedTextOf({ root, path }) {
        if (root === undefined || projects.isTooLarge(root)) return undefined;
        const { isDraft, frozen } = projectAt(root);
        return isDraft ? undefined : frozen?.textOf(root, path);
      },
      problemOf(settings, text, quickly) {
        const { cache, linter } = projectAt(settings.root);
        // The value is wrapped in an array, because a bare undefined would count as a cache miss.
        return cache.remember({ path: settings.path, text, kind: quickly ? 'delimiters' : 'syntax', key: '' }, () => [
          linter.problemOf(settings, text, quickly),
        ])[0];
      },
      factsOf: (root) => (projectAt(root).frozen as FrozenProject).facts,
      review(input) {
        // A review also describes the project's path dependencies.
        projectAt(input.project.root).isDraft = [...open.values()].some(({ isDraft }) => isDraft);
        return cachedReview(input, (root) => projectAt(root).cache);
      },
      end(isComplete) {
        if (isComplete) history.keepOnly(new Set(open.keys()));
        for (const [root, { cache, isDraft }] of open) {
          const next = cache.toStore();
          if (next) history.write(root, isDraft, next);
        }
        open.clear();
      },
    };
  };
}

function lintCached(
  { cache, linter, frozen }: OpenProject,
  settings: FileSettings,
  text: string,
  byId: ReadonlyMap<string, Rule>,
): LintedFile {
  const file = { path: frozen ? settings.path : settings.file, text };
  const lintWith = (ids: readonly string[]): LintedFile =>
    linter.lint(settings, text, { project: frozen?.facts, candidates: ids.flatMap((id) => byId.get(id) ?? []) });
  const candidates = cache.remember({ ...file, kind: 'candidates', key: settings.identity() }, () =>
    linter.candidates(settings, text, frozen?.facts).map(({ id }) => id),
  );
  if (candidates.length === 0) return lintWith([]);
  const slot = { ...file, kind: 'findings', key: [settings.identity(), ...candidates].join() };
  const known = cache.find<StoredResult>(slot);
  if (known) return { ...lintWith([]), result: fromStoredResult(known, byId) };
  return cache.compute(
    slot,
    () => lintWith(candidates),
    ({ result }) => toStoredResult(result),
  );
}
