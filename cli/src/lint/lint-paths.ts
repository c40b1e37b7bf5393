/** Lints paths for commands that process the findings further, such as `review`, `doctor` and `learn`. */

import type { UserSettings } from '../../../core/lint/configuration';
import type { Rule } from '../../../core/lint/rule';
import type { ProjectFacts } from '../../../core/project/project';
import { rules } from '../../../core/rules/index';
import { factsOfFinding } from '../../../doctor/evidence';
import type { FindingFacts } from '../../../doctor/gotcha';
import { Failure } from '../failure';
import { relativePath } from '../files/shown-paths';
import { describeNote, findingsOf } from '../output/report';
import type { Host } from '../terminal/host';
import { oneLine } from '../terminal/text';
import { findTargets, type Target } from './find-targets';
import { type LintRequest, type LintRun, lintTargets } from './lint-targets';
import { openWorkspace, type RunWorkspace } from './open-workspace';

export type LintProgressCallback = (done: number, total: number) => void;

interface LintPathsOptions extends Pick<LintRequest, 'keepsProjects' | 'ignoresEdits'> {
  /** The rules to run. Defaults to all. */
  readonly rules?: readonly Rule[];
  /** Rule levels and a profile that override the configuration. */
  readonly asked?: UserSettings;
  readonly suggesting?: boolean;
  readonly progress?: LintProgressCallback | undefined;
  /** Filters the files to lint. Defaults to all. */
  choose?(targets: readonly Target[]): readonly Target[];
}

/** Lints the paths with their configuration, and reports unreadable files through `note`. */
export async function lintPaths(
  paths: readonly string[],
  { rules: wanted = rules, asked = { levels: new Map() }, choose = (targets) => targets, progress, ...options }: LintPathsOptions,
  { cwd, note }: Pick<Host, 'cwd' | 'note'>,
  opened: RunWorkspace,
): Promise<LintRun> {
  const { targets, notes } = await findTargets(paths, opened.workspace, asked, cwd);
  const run = await lintTargets({
    ...opened,
    targets: choose(targets),
    asked,
    rules: wanted,
    cwd,
    ...options,
    ...(progress && { progress }),
  });
  for (const one of [...notes, ...run.notes]) note(oneLine(describeNote(one)));
  return run;
}

/** Lints the files of one project, without those of projects inside it. The findings' edits must not be used. The caller closes the cache. */
export async function lintProject(
  root: string,
  wanted: Pick<LintPathsOptions, 'rules' | 'progress'>,
  host: Pick<Host, 'cwd' | 'note'>,
  opened: RunWorkspace,
): Promise<LintRun & { readonly project: ProjectFacts }> {
  wanted.progress?.(0, 0);
  const choose = (targets: readonly Target[]) => targets.filter(({ settings }) => settings.root === root);
  const run = await lintPaths([root], { ...wanted, choose, keepsProjects: true, ignoresEdits: true }, host, opened);
  const project = await opened.workspace.projects.factsOf(root);
  if (!project) throw new Failure(`the project \`${relativePath(host.cwd, root)}\` cannot be read.`);
  return { project, ...run };
}

/** Lints with the `wanted` rules in the strict profile, and returns each finding with the surrounding code before and after its fix. */
export async function findingFacts(paths: readonly string[], wanted: readonly Rule[], host: Host): Promise<readonly FindingFacts[]> {
  if (wanted.length === 0) return [];
  const asked = { levels: new Map(), profile: 'strict' } as const;
  const { before } = await lintPaths(paths, { rules: wanted, asked }, host, await openWorkspace(host.cwd, paths));
  return findingsOf(before).flatMap(({ path: shown, finding }) => {
    const document = before.documents.get(shown);
    return document ? [factsOfFinding(finding, shown, document.text, document.starts)] : [];
  });
}
