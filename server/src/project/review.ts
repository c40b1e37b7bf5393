/** Handles the cluster review request: lints every file of a project, and combines the findings with the project's facts. */

import { type CancellationToken, LSPErrorCodes, ResponseError, type WorkDoneProgressReporter } from 'vscode-languageserver';
import { type FileFindings, mergeAcrossFiles } from '../../../core/lint/causes';
import { causeOfFailure } from '../../../core/lint/linter';
import type { ProjectFacts } from '../../../core/project/project';
import { documentOf } from '../../../core/review/document';
import type { UncheckedFile } from '../../../core/review/facts';
import { reviewMarkdown } from '../../../core/review/markdown';
import { type ProjectFinding, type Review, reviewProject } from '../../../core/review/review';
import { codeSpan } from '../../../core/text/markdown';
import { nameOf, pathWithin, placeIn } from '../../../core/workspace/places';
import type { ProjectReview } from '../../../core/workspace/protocol';
import { reviewContextOf } from '../../../core/workspace/review-context';
import type { Workspace } from '../../../core/workspace/workspace';
import type { CachedPass } from '../../../host/cache/passes';
import type { LintService } from '../document/linting';
import { isTooLarge } from '../files/open-files';
import { createFileProgress, yieldToMessages } from '../protocol/file-progress';
import { uriOf } from '../protocol/uris';
import { projectAt } from './project-at';

export interface ReviewOptions {
  readonly workspace: Workspace;
  readonly linting: LintService;
  /** Undefined if the host has no cache. */
  readonly pass: CachedPass | undefined;
  readonly progress: WorkDoneProgressReporter | undefined;
  readonly token: CancellationToken;
}

/** Reviews the project that a file belongs to. A cancelled review keeps what it has linted in the cache. */
export async function reviewAt(uri: string, options: ReviewOptions): Promise<ProjectReview | ResponseError<void>> {
  const { workspace, linting, pass, progress, token } = options;
  progress?.begin('Netsplit: reviewing the cluster', 0);
  try {
    const opened = await projectAt(uri, workspace.projects);
    if ('none' in opened) return opened;
    const { root } = opened;
    const inPass = (facts: ProjectFacts): ProjectFacts => pass?.factsOf(facts.root) ?? facts;
    const project = inPass(opened.project);
    const { cluster, pathDependencies = [] } = await reviewContextOf(workspace, project);
    const unread = await unreadFilesOf(root, workspace, linting.documentSettingsOf);
    const { findings, unchecked } = await lintFiles(project, options);
    progress?.report(100, 'finding the distributed components');
    await yieldToMessages();
    if (token.isCancellationRequested) return new ResponseError(LSPErrorCodes.RequestCancelled, 'Cancelled');
    const review = (pass?.review ?? reviewProject)({
      cluster,
      pathDependencies: pathDependencies.map(({ found, ...rest }) => ({
        ...rest,
        ...(found && { found: { ...found, project: inPass(found.project) } }),
      })),
      project,
      name: nameOf(root),
      findings,
      unchecked: [...unchecked, ...unread],
      textOf: project.textOf,
    });
    return answerOf(review, root);
  } finally {
    pass?.end(false);
    progress?.done();
  }
}

async function lintFiles(
  { root, textOf }: ProjectFacts,
  { workspace, linting, pass, progress, token }: ReviewOptions,
): Promise<{ readonly findings: readonly ProjectFinding[]; readonly unchecked: readonly UncheckedFile[] }> {
  const files: FileFindings[] = [];
  const unchecked: UncheckedFile[] = [];
  const paths = workspace.projects.pathsOf(root);
  const countFile = createFileProgress(paths.length, () => [progress]);
  for (const path of paths) {
    await countFile();
    if (token.isCancellationRequested) break;
    const uri = uriOf(placeIn(root, path)).toString();
    const text = textOf(path);
    const standing = await linting.documentSettingsOf(uri);
    if (text === undefined || standing.notLinted) continue;
    const result = (await linting.linterFor(standing, true, pass))?.lint(text).result;
    files.push({ path, findings: result?.findings ?? [] });
    for (const failure of result?.failures ?? []) unchecked.push({ path, line: 1, cause: causeOfFailure(failure), rule: failure.rule.id });
    const problem = linting.problemOf(standing.settings, text, pass);
    if (problem && !problem.template) unchecked.push({ path, line: problem.line, cause: problem.cause });
  }
  const findings = mergeAcrossFiles(files).flatMap(({ path, findings: merged }) =>
    merged.map(({ rule, severity, message, range, loweredFrom, related }) => ({
      rule,
      severity,
      message,
      range,
      loweredFrom,
      related,
      path,
    })),
  );
  return { findings, unchecked };
}

function answerOf(review: Review, root: string): ProjectReview {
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
