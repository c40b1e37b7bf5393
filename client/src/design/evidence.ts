/** Asks the language server for the findings of given rules. */
import { CancellationError, ProgressLocation, window, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { type Evidence, type EvidenceParams, evidenceRequest } from '../../../core/workspace/protocol';
import type { FindingFacts, RuleFacts } from '../../../doctor/gotcha';
import { showOutcome } from '../ui/outcome';

/** A finding with the file that it is in. */
export interface FindingInFile {
  readonly facts: FindingFacts;
  readonly uri: string;
}

/**
 * Runs the rules with these ids on `files`, or on every file of the open folders. Returns undefined if the user cancels, or after showing
 * an error.
 */
export async function findEvidence(
  client: BaseLanguageClient,
  rules: readonly string[],
  files?: readonly string[],
): Promise<{ readonly rules: readonly RuleFacts[]; readonly found: readonly FindingInFile[] } | undefined> {
  const params: EvidenceParams = { rules, ...filesToCheck(files) };
  const progress = { location: ProgressLocation.Notification, title: 'Looking for related findings', cancellable: true };
  try {
    const answer = await window.withProgress(progress, async (_progress, token) => {
      const all = await client.sendRequest<Evidence>(evidenceRequest, params, token);
      // A cancelled request returns partial results, so discard them.
      return token.isCancellationRequested ? undefined : all;
    });
    if (!answer) return undefined;
    const byId = new Map(answer.rules.map((rule) => [rule.id, rule]));
    const found = answer.findings.flatMap(({ rule: id, uri, ...facts }): FindingInFile[] => {
      const rule = byId.get(id);
      return rule ? [{ facts: { ...facts, rule }, uri }] : [];
    });
    return { rules: answer.rules, found };
  } catch (error) {
    if (!(error instanceof CancellationError)) {
      const why = error instanceof Error ? error.message : String(error);
      void showOutcome({ done: false, text: `Could not run the rules: ${why} See the log for details.` });
    }
    return undefined;
  }
}

/** Chooses the files to check. With no folder open, the default is the open Elixir documents. */
function filesToCheck(files: readonly string[] | undefined): Pick<EvidenceParams, 'files'> {
  if (files) return { files };
  if ((workspace.workspaceFolders ?? []).length > 0) return {};
  return { files: workspace.textDocuments.filter(({ languageId }) => languageId === 'elixir').map(({ uri }) => uri.toString()) };
}
