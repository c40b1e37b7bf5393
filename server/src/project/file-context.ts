/** Collects what Netsplit knows of one file, for the prompt that asks an assistant to review it. */
import { URI } from 'vscode-uri';
import { mergeByCause } from '../../../core/lint/causes';
import { surroundingsOf } from '../../../core/project/surroundings';
import { lineAt, lineStarts } from '../../../core/text/positions';
import { textOf } from '../../../core/workspace/files';
import { pathWithin } from '../../../core/workspace/places';
import type { FileContext } from '../../../core/workspace/protocol';
import type { Workspace } from '../../../core/workspace/workspace';
import type { LintService } from '../document/linting';
import { normalizedPathOf, uriOf } from '../protocol/uris';
import { projectAt } from './project-at';

export async function fileContextAt(uri: string, { files, projects }: Workspace, { linterAt }: LintService): Promise<FileContext> {
  const file = normalizedPathOf(URI.parse(uri));
  const text = await textOf(files, file);
  const result = text === undefined ? undefined : (await linterAt(uri, true))?.(text).result;
  const starts = lineStarts(text ?? '');
  const findings =
    result &&
    mergeByCause(result.findings).map(({ rule, message, range }) => ({ rule: rule.id, message, line: lineAt(starts, range.start) + 1 }));
  const opened = await projectAt(uri, projects);
  if ('none' in opened) return { ...(findings && { findings }) };
  const { root, project } = opened;
  return {
    ...(findings && { findings }),
    project: { root: uriOf(root).toString(), ...surroundingsOf(project, pathWithin(root, file) ?? '') },
  };
}
