/** Collects a project's facts for a diagnosis: how its cluster forms, its own names, and the findings of the requested rules. */
import { type CancellationToken, LSPErrorCodes, ResponseError } from 'vscode-languageserver';
import { formationOf } from '../../../core/project/formation/formation';
import { resolvePlaceholderNames } from '../../../core/project/own-names';
import { exclusionOf } from '../../../core/project/production';
import { lineStarts, type Range } from '../../../core/text/positions';
import { nameOf, placeIn } from '../../../core/workspace/places';
import type { ClusterFacts, ClusterFactsParams } from '../../../core/workspace/protocol';
import type { Workspace } from '../../../core/workspace/workspace';
import { uriOf } from '../protocol/uris';
import { projectAt } from './project-at';
import type { createEvidenceHandler } from './rule-evidence';

export async function clusterFactsAt(
  { uri, rules }: ClusterFactsParams,
  { projects }: Workspace,
  evidenceOf: ReturnType<typeof createEvidenceHandler>,
  token: CancellationToken,
): Promise<ClusterFacts | ResponseError<void>> {
  const opened = await projectAt(uri, projects);
  if ('none' in opened) return opened;
  const { root, project } = opened;
  const paths = new Map(projects.pathsOf(root).map((path) => [uriOf(placeIn(root, path)).toString(), path]));
  const evidence = await evidenceOf({ rules, files: [...paths.keys()] }, () => token.isCancellationRequested);
  if (token.isCancellationRequested) return new ResponseError(LSPErrorCodes.RequestCancelled, 'Cancelled');
  const findings = evidence.findings
    .map((finding) => ({ ...finding, path: paths.get(finding.uri) ?? finding.path }))
    .filter(({ path, line }) => !exclusionOf(project.code, project, { path, range: startOfLine(project.textOf(path) ?? '', line) }));
  const [app] = project.apps;
  return {
    name: app && !project.umbrella ? app.name : nameOf(root),
    root: uriOf(root).toString(),
    formation: formationOf(project),
    names: resolvePlaceholderNames(project),
    evidence: { ...evidence, findings },
  };
}

/** Returns an empty range at the first non-blank character of a one-based line. */
function startOfLine(text: string, line: number): Range {
  const start = text.length - text.slice(lineStarts(text)[line - 1]).trimStart().length;
  return { start, end: start };
}
