/** Collects the findings and cluster-formation facts that `netsplit doctor` needs from a Mix project. */
import path from 'node:path';
import { formationOf } from '../../../core/project/formation/formation';
import type { DeploymentRow, Formation } from '../../../core/project/formation/model';
import { rowsOf, shownDeployments, titleOf } from '../../../core/project/formation/rows';
import { isElixir, manifestKindOf } from '../../../core/project/manifests';
import { resolvePlaceholderNames } from '../../../core/project/own-names';
import { exclusionOf } from '../../../core/project/production';
import { rules } from '../../../core/rules/index';
import { positionAt } from '../../../core/text/positions';
import type { Diagnosis } from '../../../doctor/diagnosis';
import { type Doctor, diagnoseProject, type KnownProject } from '../../../doctor/doctor';
import { relativePath } from '../files/shown-paths';
import { type LintProgressCallback, lintProject } from '../lint/lint-paths';
import { openWorkspace, type RunWorkspace } from '../lint/open-workspace';
import { directoryAt } from '../options/project-argument';
import { findingsOf } from '../output/report';
import type { Host } from '../terminal/host';
import { rulesToShow } from './input';

export interface DoctorProject extends KnownProject {
  readonly formation: Formation;
}

/** A table of the settings by which nodes find and connect to each other, for one release in one environment. */
export interface DeploymentSummary {
  readonly title: string;
  readonly rows: readonly (Omit<DeploymentRow, 'place'> & { readonly place?: { readonly path: string; readonly line: number } })[];
}

/** `reader` has read the logs, if there are any. */
export async function readProject(
  root: string,
  host: Pick<Host, 'cwd' | 'note'>,
  run: RunWorkspace,
  reader?: Doctor,
  progress?: LintProgressCallback,
): Promise<DoctorProject> {
  const ids = rulesToShow(reader);
  const { project, before } = await lintProject(root, { rules: rules.filter(({ id }) => ids.includes(id)), progress }, host, run);
  const findings = findingsOf(before).map(({ path: shown, finding: { rule, severity, message, range } }) => ({
    rule: rule.id,
    severity,
    message,
    path: relativePath(root, path.resolve(host.cwd, shown)),
    range,
    line: positionAt(before.documents.get(shown)?.starts ?? [0], range.start).line,
  }));
  const read = (): DoctorProject => ({
    findings: findings.filter((finding) => !exclusionOf(project.code, project, finding)),
    formation: formationOf(project),
    names: resolvePlaceholderNames(project),
  });
  const known = run.cache?.of(root).rememberWhole('doctor', findings, read) ?? read();
  run.cache?.close();
  return known;
}

/** Diagnoses the project's files. The probe's command becomes a pipeline that can be pasted into a terminal. */
export function diagnoseFiles(project: DoctorProject): Diagnosis {
  const diagnosis = diagnoseProject(project);
  const { cannotTell } = diagnosis;
  if (!cannotTell) return diagnosis;
  const probe = `${cannotTell.probe.replace('$PROBE', '$(netsplit doctor --probe)')} | netsplit doctor -`;
  return { ...diagnosis, cannotTell: { ...cannotTell, probe } };
}

export function deploymentSummariesOf(formation: Formation): readonly DeploymentSummary[] {
  return shownDeployments(formation).map((deployment) => ({
    title: titleOf(deployment),
    rows: rowsOf(deployment).map(({ place, ...row }) => ({ ...row, ...(place && { place: { path: place.path, line: place.line } }) })),
  }));
}

/**
 * If the logs show no cause, returns the first input that is really an Elixir or deployment file of a project. "No known cause" would wrongly
 * suggest that the file had been checked.
 */
export async function findFileMistakenForLog(
  { source, causes }: Diagnosis,
  files: readonly string[],
  cwd: string,
): Promise<{ readonly file: string; readonly root: string } | undefined> {
  // Exclude logs by extension first, because `manifestKindOf` classifies nearly any file in `rel` as a script.
  const candidates = files.filter((file) => file !== '-' && !/\.(?:log|txt)(?:\.\d{1,9})?$/.test(file));
  if (source !== 'log' || causes.some(({ evidence }) => evidence.some(({ log }) => log)) || candidates.length === 0) return undefined;
  const { workspace } = await openWorkspace(cwd, candidates);
  for (const file of candidates) {
    const root = await workspace.projects.rootOf(directoryAt(file, cwd));
    if (root !== undefined && (isElixir(file) || manifestKindOf(relativePath(root, path.resolve(cwd, file))))) return { file, root };
  }
  return undefined;
}
