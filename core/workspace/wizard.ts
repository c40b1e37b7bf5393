/** Answers the wizard's questions about the Mix project in a folder: how it is deployed, and what a change would do to it. */
import { once } from '../incremental/reads';
import type { ChangeOutlook, ReleaseSetup } from '../libraries/release-setup';
import { type LintFinding, lintManifest, lintProject } from '../lint/linter';
import type { Rule } from '../lint/rule';
import { withClusterSetting } from '../project/evidence';
import { formationOf } from '../project/formation/formation';
import type { Contradiction, Formation } from '../project/formation/model';
import { releaseSetupOf } from '../project/formation/release-setup';
import { resolvePath } from '../project/platforms/workload';
import type { ProjectFacts } from '../project/project';
import { lineAt, lineStarts } from '../text/positions';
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

/** `whatIsMissing` is doctor's list of what the files leave open. */
export async function releaseSetupAt(
  workspace: Workspace,
  folder: string,
  whatIsMissing: (formation: Formation) => { readonly missing: readonly string[] } | undefined,
): Promise<ReleaseSetup | undefined> {
  const opened = await open(workspace, folder);
  if (!opened) return undefined;
  const formation = formationOf(opened.project);
  const missing = (formation.contradictions.length === 0 && whatIsMissing(formation)?.missing) || [];
  const doubts = [...formation.contradictions.map(opened.describe), ...missing.map((gap) => `Doctor cannot tell. ${gap}`)];
  const setup = releaseSetupOf(opened.project, opened.relative);
  // Doctor calls this a contradiction only once it knows that the discovery runs.
  const short = setup.nodes.find((node) => node.distribution?.mode === 'short' && node.discovery.some(({ dials }) => dials === 'address'));
  if (short && missing.length > 0)
    doubts.push(`\`${short.distribution?.path}\` sets short names, but discovery by address needs long ones.`);
  return { ...setup, doubts };
}

/** Checks the whole project as it would be with these files, whose paths are relative to the folder. Writes nothing. */
export async function outlookAt(
  workspace: Workspace,
  rules: readonly Rule[],
  folder: string,
  files: readonly { readonly path: string; readonly text: string }[],
  betweenFiles?: () => Promise<void>,
): Promise<ChangeOutlook | undefined> {
  const opened = await open(workspace, folder);
  if (!opened) return undefined;
  const { root, project, inner, describe } = opened;
  const texts = new Map(files.map(({ path, text }) => [resolvePath(inner, path), text]));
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
      const { result, gate } = linter.lint(settings, text, state, subject === 'manifest' ? [] : undefined);
      const { findings } = subject === 'manifest' ? lintManifest({ path, text }, ofManifests(), gate.options) : result;
      return findings.filter(({ severity }) => severity === 'error' || severity === 'warning');
    };
  }

  const [before, after] = [checkerOf(project), checkerOf(supposed)];
  // An edit moves the lines that a message cites.
  const keyOf = ({ rule, message }: LintFinding) => `${rule.id} ${message.replace(/\d+/g, '')}`;
  const findings: string[] = [];
  for (const path of new Set(texts.size > 0 ? [...texts.keys(), ...workspace.projects.pathsOf(root)] : [])) {
    if (path.startsWith('../')) continue;
    await betweenFiles?.();
    const settings = await workspace.settingsOf(placeIn(root, path));
    const found = after(settings).filter(({ rule }) => !contradictions.some((one) => one.rule === rule.id && one.place.path === path));
    const known = found.length > 0 ? before(settings).map(keyOf) : [];
    for (const finding of found) {
      const index = known.indexOf(keyOf(finding));
      const line = lineAt(lineStarts(supposed.textOf(path) ?? ''), finding.range.start) + 1;
      if (index >= 0) known.splice(index, 1);
      else findings.push(describe({ place: { path, line }, message: finding.message, rule: finding.rule.id }));
    }
  }
  const earlier = new Set(formationOf(project).contradictions.map(({ message }) => message));
  return { findings, obstacles: contradictions.map((one) => ({ text: describe(one), isNew: !earlier.has(one.message) })) };
}
