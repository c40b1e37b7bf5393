/** Lints the target files, and computes their fixed texts in memory. */

import { setImmediate } from 'node:timers/promises';
import { roleOf } from '../../../core/analysis/sources/file-role';
import { onceFor } from '../../../core/elixir/facts';
import { overrideWithSettings, type UserSettings } from '../../../core/lint/configuration';
import { causeOfFailure, type LintResult } from '../../../core/lint/linter';
import type { Rule } from '../../../core/lint/rule';
import { isTooLongYaml } from '../../../core/project/platforms/yaml';
import { manifestProblemOf } from '../../../core/project/problem';
import { getOrCreate } from '../../../core/text/collections';
import type { ByteOrderMark } from '../../../core/text/encoding';
import { codeOf } from '../../../core/text/livebook';
import type { ReadResult, SourceText } from '../../../core/workspace/files';
import { type FixResult, fixAll, safetyOf } from '../../../core/workspace/fixing';
import { createLinter, type LintedFile } from '../../../core/workspace/linting';
import { pathWithin, placeIn } from '../../../core/workspace/places';
import { suggestionFormattingAt } from '../../../core/workspace/suggestions';
import type { Workspace } from '../../../core/workspace/workspace';
import type { Cache } from '../cache/index';
import { withCache } from '../cache/linter';
import type { CachingDisk } from '../files/disk-snapshot';
import { relativePath } from '../files/shown-paths';
import { isChanged } from '../git/files-at-commit';
import type { BaseCommitSeverities } from '../output/baseline';
import { type Findings, findingsOf, type ProblemNote, type SyntaxCoverage } from '../output/report';
import { byPath, createResultCollector } from './collect-results';
import { createSyntaxCoverageTracker, problemNote } from './coverage';
import { createFileLinter, type LintJob } from './file-linter';
import type { Target, TargetWithoutSettings } from './find-targets';
import { createMoveSourceTest, severitiesAtBase } from './moved-findings';
import type { BaseCommitWorkspace, RunWorkspace } from './open-workspace';
import type { ParserThreads } from './parser-threads';
import { noTimings, type Timings } from './timings';

/** Which fixes are applied. */
export type FixMode = 'none' | 'safe' | 'unsafe';

/** The text of a file before and after its fixes. */
export interface FixedFile extends FixResult {
  readonly target: Target;
  readonly bom: ByteOrderMark | undefined;
}

export interface LintRun extends SyntaxCoverage {
  readonly before: Findings;
  /** The findings that remain after the fixes; equal to `before` if there are no fixes. */
  readonly after: Findings;
  readonly fixes: readonly FixedFile[];
  readonly notes: readonly ProblemNote[];
  /** The number of targets, minus those that are `skipped`, `incomplete` or `templates`. */
  readonly files: number;
  /** Number of files that are not lintable text or could not be read. */
  readonly skipped: number;
  /** For `--changed-since`: what the base commit had of the findings in `before` and `after`. */
  readonly old: BaseCommitSeverities;
}

export interface LintRequest {
  readonly workspace: Workspace;
  /** The disk that `workspace` reads from. */
  readonly disk: CachingDisk;
  /** Sorted in report order. */
  readonly targets: readonly Target[];
  readonly rules: readonly Rule[];
  readonly fixing?: FixMode;
  /** The files that may be fixed. Defaults to all. */
  readonly fixable?: ReadonlySet<string>;
  /** The files at the commit of `--changed-since`. */
  readonly past?: BaseCommitWorkspace | undefined;
  /** Rule overrides from the command line, needed to lint the files of `past` in the same way. */
  readonly asked?: UserSettings;
  readonly cwd: string;
  readonly timings?: Timings;
  readonly threads?: ParserThreads;
  /** The paths of the files most recently lowered to IR, which are linted first. */
  readonly lowered?: RunWorkspace['lowered'];
  readonly cache?: Cache | undefined;
  /** Whether the caller goes on to analyse the projects. They then stay in memory, and the caller closes the cache. */
  readonly keepsProjects?: boolean;
  /** Whether the report shows no fix or suggestion, so that cached findings serve with or without them. */
  readonly ignoresEdits?: boolean;
  /** Whether the report shows suggestions. */
  readonly suggesting?: boolean;
  /** Whether the report includes fixes even without `suggesting`, as SARIF does. */
  readonly showsFixes?: boolean;
  /** Called with each file's result. */
  readonly watch?: (target: Target, linted: LintedFile) => void;
  /** Called with the number of linted targets: first with 0, then after each file. */
  readonly progress?: (done: number, total: number) => void;
}

interface TargetText {
  readonly target: Target;
  readonly text: string;
}

/** One project's readable targets, and its facts now and at the base commit. */
interface LoadedProjectTargets extends Pick<LintJob, 'project' | 'previous'> {
  readonly root: string | undefined;
  readonly texts: readonly TargetText[];
  /** Whether the cache has nothing for the project. */
  readonly isCold: boolean;
}

/** Lints all targets, project by project. Writes no source file: fixed texts stay in memory, in `disk` and in the result. */
export async function lintTargets(request: LintRequest): Promise<LintRun> {
  const { workspace, disk, targets, rules, fixing = 'none', fixable, past, cwd, timings = noTimings, threads, cache, watch } = request;
  const { projects } = workspace;
  const usesFixes = fixing !== 'none' || request.suggesting === true || request.showsFixes === true;
  const timedRules = rules.map(timings.timed);
  const linter = createLinter(timedRules, workspace);
  // Bypass the result cache for `watch` and `--timings`, which need the rules to run.
  const steps =
    cache && !watch && timings === noTimings
      ? withCache(createFileLinter(linter), timedRules, cache, request.ignoresEdits)
      : createFileLinter(linter);
  const notes: ProblemNote[] = [];
  const skipped = new Set<string>();
  const { coverage, examine, notes: problems } = createSyntaxCoverageTracker(steps);
  const before = createResultCollector(cwd, disk);
  const after = createResultCollector(cwd, disk);
  const fixes: FixedFile[] = [];
  // A set rather than a counter, because fixing lints a file more than once.
  const done = new Set<string>();
  const markDone = ({ file }: Target) => request.progress?.(done.add(file).size, targets.length);
  request.progress?.(0, targets.length);

  const readTarget = (target: Target): string | undefined => {
    const source = timings.measure('read files', () => rejectOversizedYaml(target, disk.read(target.file)));
    if (source.kind === 'text') return source.text;
    if (!skipped.has(target.file)) notes.push(skippedFileNote(target, source));
    skipped.add(target.file);
    return undefined;
  };

  const loadGroup = async (root: string | undefined, group: readonly Target[]): Promise<LoadedProjectTargets> => {
    const texts = group.flatMap((target) => {
      const text = readTarget(target);
      return text === undefined ? [] : [{ target, text }];
    });
    const isCold = !cache || cache.of(root).isEmpty;
    // With a cold cache most non-test code gets parsed, for its own findings or those of other files, so start on it in the background.
    if (isCold)
      threads?.announce(
        texts.flatMap(({ target, text }) => (isProductionSource(target.settings) ? { path: target.settings.path, text } : [])),
      );
    const project =
      root === undefined
        ? undefined
        : await projects.factsOf(
            root,
            texts.map(({ target }) => target.file),
          );
    const previous = root === undefined ? undefined : await past?.workspace.projects.factsOf(root);
    return { root, texts, isCold, project, previous };
  };

  /** Returns a memoized lookup of the rules that a file triggers. */
  const createCandidateFinder = ({ root, texts, isCold, project }: LoadedProjectTargets): ((file: TargetText) => LintJob['candidates']) => {
    const candidatesOf = onceFor(({ target: { settings }, text }: TargetText) =>
      timings.measure('find candidates', () => steps.candidates({ settings, text, project })),
    );
    // Start with the files whose candidate rules can be found without parsing. Meanwhile a worker parses the wrappers that the other files
    // call.
    for (const each of isCold && project ? texts : []) {
      const { settings } = each.target;
      if (!isProductionSource(settings) || !project?.code.mayCallWrappers(projects.sourceOf(root, settings.path, each.text)))
        candidatesOf(each);
    }
    return candidatesOf;
  };

  /** Creates a job for each file to lint. `unneeded` has the files that trigger no rule. */
  const planJobs = async (
    loaded: LoadedProjectTargets,
  ): Promise<{ jobs: ReadonlyMap<Target, LintJob>; unneeded: readonly TargetText[] }> => {
    const { texts, project } = loaded;
    const unneeded: TargetText[] = [];
    const jobs = new Map<Target, LintJob>();
    const candidatesOf = createCandidateFinder(loaded);
    for (const each of texts) {
      const { target, text } = each;
      const { settings } = target;
      const candidates = candidatesOf(each);
      if (candidates.length === 0) unneeded.push({ target, text });
      if (candidates.length === 0 && !watch) continue;
      const formatting = request.suggesting ? await suggestionFormattingAt(settings, workspace) : undefined;
      const fixFormatting = usesFixes ? (formatting ?? (await suggestionFormattingAt(settings, workspace))) : undefined;
      const previous = candidates.some(({ readsPrevious }) => readsPrevious) ? loaded.previous : undefined;
      jobs.set(target, { settings, text, project, candidates, previous, formatting, fixFormatting });
    }
    return { jobs, unneeded };
  };

  const parseInBackground = (jobs: ReadonlyMap<Target, LintJob>, isCold: boolean): void => {
    const needed = [...jobs].flatMap(([{ file, settings }, job]) =>
      steps.needsTree(job) ? { path: settings.path, text: codeOf(file, job.text) } : [],
    );
    // Workers summarise only files with candidate rules: three quarters of those need a summary, and few other files do. A warm cache
    // already has most summaries.
    threads?.announce(needed);
    threads?.summarise(isCold ? needed.filter(isProductionSource) : []);
  };

  const runJobs = async (jobs: ReadonlyMap<Target, LintJob>): Promise<ReadonlyMap<string, LintedFile>> => {
    const found = new Map<string, LintedFile>();
    for (const target of recentlyLoweredFirst([...jobs.keys()], request.lowered ?? [])) {
      const job = jobs.get(target) as LintJob;
      // Yield to the event loop: the IR loaded for the previous file can be freed only between turns.
      await setImmediate();
      try {
        const linted = timings.measure('run rules', () => steps.lint(job));
        timings.measure('check syntax', () => examine(target, job.text, true, linted.result.failures.length > 0));
        found.set(target.file, linted);
      } catch (error) {
        const cause = error instanceof Error ? error.message : String(error);
        notes.push({ path: target.shown, message: `could not be linted: ${cause}`, cause, fatal: true });
      }
      markDone(target);
    }
    return new Map([...jobs.keys()].flatMap(({ file }) => (found.has(file) ? [[file, found.get(file) as LintedFile]] : [])));
  };

  /**
   * Lints one project's targets. A file that triggers no rule is only checked for syntax and left out of the result, unless `watch` is set.
   */
  const lintGroup = async (root: string | undefined, group: readonly Target[]): Promise<ReadonlyMap<string, LintedFile>> => {
    const loaded = await loadGroup(root, group);
    const { jobs, unneeded } = await planJobs(loaded);
    parseInBackground(jobs, loaded.isCold);
    for (const { target } of unneeded) markDone(target);
    const linted = await runJobs(jobs);
    for (const { target, text } of unneeded) timings.measure('check syntax', () => examine(target, text, false));
    return linted;
  };

  /** Applies fixes to one project's files in memory, and returns the lint results after them. */
  const fixGroup = async (
    root: string | undefined,
    group: ReadonlyMap<string, Target>,
    first: ReadonlyMap<string, LintedFile>,
  ): Promise<ReadonlyMap<string, LintedFile>> => {
    const marks = new Map([...first.keys()].map((file) => [file, (disk.read(file) as SourceText).bom]));
    const outcome = await fixAll(first, {
      isWanted: (finding, file) => (fixable?.has(file) ?? true) && (fixing === 'unsafe' || safetyOf(finding) === 'safe'),
      isBroken(file, text) {
        const target = group.get(file);
        return target !== undefined && linter.isBroken(target.settings, text);
      },
      relint(changed) {
        for (const [file, text] of changed) {
          disk.put(file, { kind: 'text', text });
          projects.changed(file);
        }
        // A cache serves one state of a project, so each pass starts anew, like a run after an edit.
        cache?.advance(root);
        if (cache && root !== undefined) projects.drop(root);
        return lintGroup(root, [...group.values()]);
      },
    });
    for (const [file, target] of group) {
      const fixed = outcome.fixes.get(file);
      if (fixed) fixes.push({ ...fixed, target, bom: marks.get(file) });
      if (outcome.refused.has(file)) notes.push({ path: target.shown, message: 'not fixed: the result could not be parsed', fatal: false });
    }
    return outcome.linted;
  };

  for (const [root, group] of groupTargetsByProject(targets)) {
    const linted = await lintGroup(root, [...group.values()]);
    for (const [file, target] of group) {
      const one = linted.get(file);
      for (const failure of one?.result.failures ?? []) notes.push(failureNote(target.shown, failure));
      if (one) watch?.(target, one);
    }
    before.add(linted, group);
    after.add(fixing === 'none' ? linted : await fixGroup(root, group, linted), group);
    if (root !== undefined && group.has(placeIn(root, 'mix.exs'))) notes.push(...lockfileNotes(root, request));
    if (request.keepsProjects) continue;
    if (root !== undefined) projects.drop(root);
    threads?.forget();
    cache?.save(root);
    // Free the texts of files without findings, which the report does not need. `--changed-since` reads them again, so it keeps all.
    if (!past) for (const file of group.keys()) if (!linted.get(file)?.result.findings.length) disk.release?.(file);
  }
  if (!request.keepsProjects) cache?.close();
  const files = targets.length - skipped.size - coverage.incomplete - coverage.templates;
  const [first, last] = [before.all(), after.all()];
  const old = past ? await lintBaseCommit(first, last, request, past) : new Map();
  return { before: first, after: last, fixes, notes: [...notes, ...problems].sort(byPath), files, skipped: skipped.size, ...coverage, old };
}

/**
 * Yields the targets, preferring one that was just lowered for another file's analysis, while its IR is still in memory. Drains `lowered`,
 * which grows during iteration.
 */
function* recentlyLoweredFirst(targets: readonly Target[], lowered: string[]): Iterable<Target> {
  const pending = new Set(targets);
  const atPath = new Map(targets.map((target) => [target.settings.path, target]));
  for (const first of targets) {
    while (pending.has(first)) {
      const path = lowered.pop();
      const next = path === undefined ? first : atPath.get(path);
      if (next && pending.delete(next)) yield next;
    }
  }
}

const isProductionSource = ({ path }: { readonly path: string }): boolean => path.endsWith('.ex') && roleOf(path) !== 'test';

/** Warns about a malformed `mix.lock`. It has no findings of its own, but findings in other files depend on its versions. */
function lockfileNotes(root: string, { workspace, disk, cwd }: LintRequest): readonly ProblemNote[] {
  const shown = relativePath(cwd, placeIn(root, 'mix.lock'));
  const source = disk.read(placeIn(root, 'mix.lock'));
  if (source.kind === 'not text') return [{ path: shown, message: `not read: ${source.reason}`, cause: source.reason, fatal: false }];
  const text = workspace.projects.textOf(root, 'mix.lock');
  const problem = text === undefined ? undefined : manifestProblemOf('mix.lock', text);
  return problem ? [problemNote(shown, text ?? '', problem)] : [];
}

/** Lints the base commit's version of the files that have findings, before or after the fixes, and of those that they may have moved from. */
async function lintBaseCommit(
  now: Findings,
  fixed: Findings,
  request: LintRequest,
  past: BaseCommitWorkspace,
): Promise<BaseCommitSeverities> {
  const { rules, cwd, asked = { levels: new Map() } } = request;
  const { workspace, disk, commit, cache } = past;
  const shown = new Set([...findingsOf(now), ...findingsOf(fixed)].map(({ path }) => path));
  const changedTexts = new Map<string, string>();
  const addChanged = ({ file, shown }: TargetWithoutSettings): void => {
    const source = request.disk.read(file);
    changedTexts.set(shown, source.kind === 'text' ? source.text : '');
  };
  const plains: TargetWithoutSettings[] = request.targets.filter((target) => shown.has(target.shown));
  const ownPaths = plains.map(({ file }) => pathWithin(commit.root, request.disk.stat(file)?.real ?? file));
  for (const [at, plain] of plains.entries()) if (isChanged(commit, ownPaths[at] ?? '')) addChanged(plain);
  const isOrigin = createMoveSourceTest(now, changedTexts);
  const withFindings = new Set(ownPaths);
  for (const [own, source] of commit.changed) {
    if (withFindings.has(own) || source.kind !== 'text' || !isOrigin(source.text)) continue;
    const file = placeIn(commit.root, own);
    const origin = { file, shown: relativePath(cwd, file), named: false };
    plains.push(origin);
    addChanged(origin);
  }
  const targets: Target[] = [];
  for (const plain of plains) {
    const settings = await workspace.settingsOf(plain.file, (configuration) => overrideWithSettings(configuration, asked));
    if (plain.named || !settings.isExcluded) targets.push({ ...plain, settings });
  }
  const { before } = await lintTargets({ workspace, disk, targets, rules, cwd, cache, ignoresEdits: true });
  return new Map([now, fixed].flatMap((findings) => [...severitiesAtBase(before, findings, changedTexts)]));
}

/** Groups the targets by project root, then by file. */
function groupTargetsByProject(targets: readonly Target[]): ReadonlyMap<string | undefined, ReadonlyMap<string, Target>> {
  const groups = new Map<string | undefined, Map<string, Target>>();
  for (const target of targets) getOrCreate(groups, target.settings.root, () => new Map()).set(target.file, target);
  return groups;
}

function rejectOversizedYaml(target: Target, source: ReadResult): ReadResult {
  if (source.kind !== 'text' || !isTooLongYaml(target.file, source.text)) return source;
  return { kind: 'not text', reason: `YAML of ${source.text.length} characters takes too long to read` };
}

function skippedFileNote(target: Target, { kind, reason }: Exclude<ReadResult, SourceText>): ProblemNote {
  const isLeftOut = kind === 'not text';
  return { path: target.shown, message: `${isLeftOut ? 'not linted' : 'cannot be read'}: ${reason}`, cause: reason, fatal: !isLeftOut };
}

function failureNote(shown: string, { rule, error }: LintResult['failures'][number]): ProblemNote {
  const message = `the rule \`${rule.id}\` did not finish, findings may be missing: ${error instanceof Error ? error.message : error}`;
  return { path: shown, message, cause: causeOfFailure({ rule, error }), rule: rule.id, fatal: false };
}
