/** Finds the Mix project to diagnose, and fetches its facts from the server. */
import type { CancellationToken, Uri } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { rowsOf, shownDeployments, titleOf } from '../../../core/project/formation/rows';
import { type ClusterFacts, type ClusterFactsParams, clusterFactsRequest } from '../../../core/workspace/protocol';
import type { InvestigationContext } from '../../../doctor/investigation';
import { mixFileIn } from '../workspace/projects';

export interface Project extends Required<InvestigationContext> {
  readonly root: string;
}

const noProjectMessages = {
  noProject: 'No Mix project is open, so no project files were checked.',
  tooLarge: 'The project has more files than `netsplit.maxFiles` allows, so its files were not checked.',
} as const;

/** Returns the project's facts, or a message that explains why they are unavailable. */
export async function readProject(
  client: BaseLanguageClient,
  folder: Uri | undefined,
  rules: readonly string[],
  token: CancellationToken,
): Promise<Project | string> {
  if (!folder) return noProjectMessages.noProject;
  const facts = await client.sendRequest<ClusterFacts>(
    clusterFactsRequest,
    { uri: mixFileIn(folder).toString(), rules } satisfies ClusterFactsParams,
    token,
  );
  if ('none' in facts) return noProjectMessages[facts.none];
  const { name, root, names, formation, evidence } = facts;
  const byId = new Map(evidence.rules.map((rule) => [rule.id, rule]));
  return {
    project: name,
    root,
    names,
    formation,
    deployments: shownDeployments(formation).map((deployment) => ({ title: titleOf(deployment), rows: rowsOf(deployment) })),
    findings: evidence.findings.flatMap(({ rule: id, uri: _uri, ...finding }) => {
      const rule = byId.get(id);
      return rule ? [{ ...finding, rule }] : [];
    }),
  };
}
