/** Handles the cluster review request: lints every file of a project, and combines the findings with the project's facts. */

import { type CancellationToken, LSPErrorCodes, ResponseError } from 'vscode-languageserver';
import { mergeByCause } from '../../../core/lint/causes';
import { documentOf } from '../../../core/review/document';
import type { UncheckedFile } from '../../../core/review/facts';
import { reviewMarkdown } from '../../../core/review/markdown';
import { type ProjectFinding, reviewProject } from '../../../core/review/review';
import { codeSpan } from '../../../core/text/markdown';
import { textOf } from '../../../core/workspace/files';
import { nameOf, pathWithin, placeIn } from '../../../core/workspace/places';
import type { ProjectReview } from '../../../core/workspace/protocol';
import { reviewContextOf } from '../../../core/workspace/review-context';
import type { Workspace } from '../../../core/workspace/workspace';
import type { LintService } from '../document/linting';
import { isTooLarge } from '../files/open-files';
import { uriOf } from '../protocol/uris';
import { projectAt } from './project-at';

/** Reviews the project that a file belongs to. */
export async function reviewAt(
  uri: string,
  workspace: Workspace,
  { linterAt, documentSettingsOf, problemOf }: LintService,
  token: CancellationToken,
): Promise<ProjectReview | ResponseError<void>> {
  const { projects, files } = workspace;
  const opened = await projectAt(uri, projects);
  if ('none' in opened) return opened;
  const { root, project } = opened;
  const findings: ProjectFinding[] = [];
  const unchecked: UncheckedFile[] = [];
  for (const path of projects.pathsOf(root)) {
    const text = await textOf(files, placeIn(root, path));
    const lintText = text === undefined ? undefined : await linterAt(uriOf(placeIn(root, path)).toString(), true);
    const found = text === undefined ? [] : mergeByCause(lintText?.(text).result.findings ?? []);
    findings.push(
      ...found.map(({ rule, severity, message, range, loweredFrom }) => ({ rule, severity, message, range, loweredFrom, path })),
    );
    const standing = await documentSettingsOf(uriOf(placeIn(root, path)).toString());
    const problem = text === undefined || standing.notLinted ? undefined : problemOf(standing.settings, text);
    if (problem && !problem.template) unchecked.push({ path, line: problem.line, cause: problem.cause });
    if (token.isCancellationRequested) return new ResponseError(LSPErrorCodes.RequestCancelled, 'Cancelled');
  }
  unchecked.push(...(await unreadFilesOf(root, workspace, documentSettingsOf)));
  const context = await reviewContextOf(workspace, project);
  const review = reviewProject({
    ...context,
    project,
    name: nameOf(root),
    findings,
    unchecked,
    textOf: (path) => projects.textOf(root, path),
  });
  const document = documentOf(review);
  const markdown = reviewMarkdown(
    document,
    true,
    ({ path, line }) => `[${codeSpan(`${path}:${line}`)}](<${uriOf(placeIn(root, path))}#L${line}>)`,
  );
  return { name: review.project.name, root: uriOf(root).toString(), review: document, markdown };
}

/** Returns the project's files that are too large or not text, and are therefore missing from its facts. */
async function unreadFilesOf(
  root: string,
  { filesBelow, files }: Workspace,
  documentSettingsOf: LintService['documentSettingsOf'],
): Promise<readonly UncheckedFile[]> {
  const unread: UncheckedFile[] = [];
  for (const { file } of (await filesBelow(root)).files) {
    const path = pathWithin(root, file) ?? file;
    const source = await files.read(file);
    if (source.kind === 'missing' || (source.kind === 'text' && !isTooLarge(source.text, path))) continue;
    const standing = await documentSettingsOf(uriOf(file).toString());
    if (!standing.notLinted && standing.settings.root === root)
      unread.push({ path, line: 1, cause: source.kind === 'text' ? 'too large' : source.reason });
  }
  return unread;
}
