/** Answers the wizard's questions about the Mix project in a folder: how it is deployed, and what a change would do to it. */
import { roleOf } from '../analysis/sources/file-role';
import { once } from '../incremental/reads';
import type { ChangeOutlook, NodeCount, ReleaseSetup } from '../libraries/release-setup';
import { type LintFinding, lintManifest, lintProject } from '../lint/linter';
import type { Rule } from '../lint/rule';
import { type ApplicationOutline, applicationAt } from '../project/application';
import { clusterEvidenceOf, withClusterSetting } from '../project/evidence';
import { formationOf, projectDiscoverySites } from '../project/formation/formation';
import type { Contradiction } from '../project/formation/model';
import { releaseSetupOf } from '../project/formation/release-setup';
import { isManifest } from '../project/manifests';
import { resolvePath } from '../project/platforms/workload';
import type { ProjectFacts } from '../project/project';
import { sizeAndScaleOf } from '../review/cluster';
import { lineAt, lineStarts, type Place } from '../text/positions';
import { createLinter } from './linting';
import { pathWithin, placeIn } from './places';
import type { FileSettings, Workspace } from './workspace';

/** The folder is the project's root, or an application of an umbrella. */
async function open({ projects }: Workspace, folder: string) {
  const root = await projects.rootOf(folder);
  const project = root === undefined ? undefined : await projects.factsOf(root);
  if (root === undefined || !project) return undefined;
  const inner = pathWithin(root, folder) ?? '';
  const relative = (path: string) =>
    path.startsWith(`${inner}/`) ? path.slice(inner.length + 1) : inner.replace(/[^/]+\/?/g, '../') + path;
  const describe = ({ place, message, rule }: Pick<Contradiction, 'message' | 'rule'> & { place: { path: string; line: number } }) =>
    `\`${relative(place.path)}:${place.line}\`: ${message} (${rule})`;
  return { root, project, inner, relative, describe };
}

/** The paths are relative to the folder. */
type ChangedFiles = readonly { readonly path: string; readonly text: string }[];

const textsOf = (inner: string, files: ChangedFiles) => new Map(files.map(({ path, text }) => [resolvePath(inner, path), text]));

function nodeCountOf(project: ProjectFacts, relative: (path: string) => string): NodeCount | undefined {
  const spotOf = ({ path, range }: Place) => ({ path, line: lineAt(lineStarts(project.textOf(path) ?? ''), range.start) + 1 });
  const { size, scale } = sizeAndScaleOf({ project, spotOf }, false);
  const stated = scale && !scale.isOpen ? { path: scale.path, nodes: scale.most } : size;
  return stated && { count: stated.nodes, path: relative(stated.path), source: /\.exs?$/.test(stated.path) ? 'list' : 'replicas' };
}

export async function applicationIn(workspace: Workspace, folder: string): Promise<ApplicationOutline | undefined> {
  const opened = await open(workspace, folder);
  return opened && applicationAt(opened.project, opened.inner);
}

/** Reads the deployment as it would be with these files. Runs no rule, and writes nothing. */
export async function releaseSetupAt(workspace: Workspace, folder: string, files: ChangedFiles = []): Promise<ReleaseSetup | undefined> {
  const opened = await open(workspace, folder);
  if (!opened) return undefined;
  const { project, inner, relative } = opened;
  const supposed = files.length > 0 ? project.supposing(textsOf(inner, files)) : project;
  return { ...releaseSetupOf(supposed, relative), nodeCount: nodeCountOf(supposed, relative) };
}

/** The files that say how the nodes connect: the deployment, the configuration, and the code that sets up discovery. */
function connectionFilesOf(project: ProjectFacts, paths: readonly string[]): readonly string[] {
  const discovering = new Set(projectDiscoverySites(project).map(({ path }) => path));
  return paths.filter((path) => isManifest(path) || roleOf(path) === 'setting' || discovering.has(path));
}

/** Checks these files, and how the nodes would connect with them. Lints no other code, and writes nothing. */
export async function outlookAt(
  workspace: Workspace,
  rules: readonly Rule[],
  folder: string,
  files: ChangedFiles,
  betweenFiles?: () => Promise<void>,
): Promise<ChangeOutlook | undefined> {
  const opened = await open(workspace, folder);
  if (!opened) return undefined;
  const { root, project, inner, relative, describe } = opened;
  const texts = textsOf(inner, files);
  const supposed = project.supposing(texts);
  const { contradictions } = formationOf(supposed);
  const linter = createLinter(rules, workspace);
  const { cluster } = await workspace.settingsOf(placeIn(root, 'mix.exs'));

  function checkerOf(state: ProjectFacts): (settings: FileSettings) => readonly LintFinding[] {
    const ofManifests = once(() => lintProject(withClusterSetting(state, cluster), rules));
    return (settings) => {
      const { path, subject, isExcluded } = settings;
      const text = state.textOf(path);
      if (text === undefined || !subject || isExcluded) return [];
      // The linter would judge a changed manifest with the saved project.
      const { result, gate } = linter.lint(settings, text, { project: state, candidates: subject === 'manifest' ? [] : undefined });
      const { findings } = subject === 'manifest' ? lintManifest({ path, text }, ofManifests(), gate.options) : result;
      return findings.filter(({ severity }) => severity === 'error' || severity === 'warning');
    };
  }

  const [before, after] = [checkerOf(project), checkerOf(supposed)];
  // An edit moves the lines that a message cites.
  const keyOf = ({ rule, message }: LintFinding) => `${rule.id} ${message.replace(/\d+/g, '')}`;
  const findings: ChangeOutlook['findings'][number][] = [];
  const unchanged = texts.size > 0 ? connectionFilesOf(supposed, workspace.projects.pathsOf(root)) : [];
  for (const path of new Set([...texts.keys(), ...unchanged])) {
    if (path.startsWith('../')) continue;
    await betweenFiles?.();
    const settings = await workspace.settingsOf(placeIn(root, path));
    const found = after(settings).filter(({ rule }) => !contradictions.some((one) => one.rule === rule.id && one.place.path === path));
    const known = found.length > 0 ? before(settings).map(keyOf) : [];
    for (const finding of found) {
      const index = known.indexOf(keyOf(finding));
      const line = lineAt(lineStarts(supposed.textOf(path) ?? ''), finding.range.start) + 1;
      const [message, rule] = [finding.message, finding.rule.id];
      if (index >= 0) known.splice(index, 1);
      else findings.push({ path: relative(path), line, rule, text: describe({ place: { path, line }, message, rule }) });
    }
  }
  const earlier = new Set(formationOf(project).contradictions.map(({ message }) => message));
  return {
    findings,
    obstacles: contradictions.map((one) => ({
      text: describe(one),
      isNew: !earlier.has(one.message),
      rule: one.rule,
      message: one.message,
    })),
    becomesCluster: cluster === undefined && clusterEvidenceOf(project) !== 'signs' && clusterEvidenceOf(supposed) === 'signs',
  };
}
