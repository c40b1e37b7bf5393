/** Collects what Netsplit knows of one file, for the prompt that asks an assistant to review it. */
import { URI } from 'vscode-uri';
import { mergeByCause } from '../../../core/lint/causes';
import { withClusterSetting } from '../../../core/project/evidence';
import { surroundingsOf } from '../../../core/project/surroundings';
import { lineAt, lineStarts } from '../../../core/text/positions';
import { textOf } from '../../../core/workspace/files';
import { pathWithin } from '../../../core/workspace/places';
import type { FileContext } from '../../../core/workspace/protocol';
import type { Workspace } from '../../../core/workspace/workspace';
import type { LintService } from '../document/linting';
import { isTooLarge } from '../files/open-files';
import { normalizedPathOf, uriOf } from '../protocol/uris';
import { projectAt } from './project-at';

export async function fileContextAt(uri: string, workspace: Workspace, linting: LintService): Promise<FileContext> {
  const file = normalizedPathOf(URI.parse(uri));
  const findings = await findingsIn(uri, await textOf(workspace.files, file), linting);
  const opened = await projectAt(uri, workspace.projects);
  if ('none' in opened) return { ...(findings && { findings }) };
  const { root } = opened;
  const project = withClusterSetting(opened.project, (await workspace.settingsOf(file)).cluster);
  return {
    ...(findings && { findings }),
    project: { root: uriOf(root).toString(), ...surroundingsOf(project, pathWithin(root, file) ?? '') },
  };
}

/** Returns undefined if the file is not linted, or if it has no finding only because it was not fully checked. */
async function findingsIn(uri: string, text: string | undefined, linting: LintService): Promise<FileContext['findings']> {
  const linter = await linting.linterFor(await linting.documentSettingsOf(uri), true);
  if (text === undefined || !linter || isTooLarge(text, linter.settings.path)) return undefined;
  const { findings, failures } = linter.lint(text).result;
  if (findings.length === 0 && (failures.length > 0 || linting.problemOf(linter.settings, text))) return undefined;
  const starts = lineStarts(text);
  return mergeByCause(findings).map(({ rule, message, range }) => ({ rule: rule.id, message, line: lineAt(starts, range.start) + 1 }));
}
