/** `netsplit review`: describes a project's cluster and its behaviour in a partition. */

import path from 'node:path';
import { documentOf } from '../../../core/review/document';
import { reviewMarkdown } from '../../../core/review/markdown';
import { reviewMermaid } from '../../../core/review/mermaid';
import { type Review, type ReviewInput, reviewProject } from '../../../core/review/review';
import { placeIn } from '../../../core/workspace/places';
import { reviewContextOf } from '../../../core/workspace/review-context';
import { cachedReview } from '../../../host/cache/review';
import { withForwardSlashes } from '../../../host/disk';
import { cacheOf } from '../cache/index';
import { Failure } from '../failure';
import { relativePath } from '../files/shown-paths';
import { type LintProgressCallback, lintProject } from '../lint/lint-paths';
import { openWorkspace, type RunWorkspace } from '../lint/open-workspace';
import { describeFlags, type Flags, formatOf, helpFlag, type ParsedArguments } from '../options/arguments';
import { pathsOf, projectAt } from '../options/project-argument';
import { cacheFlags, lintProgressOf, projectFlags } from '../options/shared-flags';
import { findingsOf, mergeResultsByCause } from '../output/report';
import { formatTable } from '../terminal/columns';
import type { ExitStatus, Host } from '../terminal/host';
import { coloursFor, highlightMarkdown, printable, printableLines, withMixPrefix } from '../terminal/text';
import { defineCommand } from './command';

const formatNames = ['markdown', 'json', 'mermaid'] as const;

const flags: Flags = {
  format: { value: 'FORMAT', help: `${formatNames.join(', ')} (default: markdown)` },
  evidence: { help: 'also list every component, location and finding (markdown)' },
  ...cacheFlags,
  ...projectFlags,
  ...helpFlag,
};

const help = `Review the cluster of a project: a verdict, what to do first, and what each component does in a partition. Then its
consistency model, clustering strategy, failure modes, split-brain risk and recommendations. It ends with the files to
read first. For a project that may run on one node, it lists what to change or check before a second one.

Usage: netsplit review [FLAG…] [PATH]

PATH is a directory or file of a Mix project (default: the working directory); the whole project is reviewed.
It may also be a directory with exactly one Mix project below it.

Flags:
${describeFlags(flags)}

Exit status: 0 the project was reviewed, whatever the result; 2 it could not be reviewed.
`;

export const review = defineCommand({
  help,
  flags,
  run,
});

async function run(parsed: ParsedArguments, host: Host): Promise<ExitStatus> {
  const [given = '.', extra] = pathsOf(parsed);
  if (extra !== undefined)
    throw new Failure(`\`netsplit review\` takes one path, got the extra argument \`${extra}\`. Review one project at a time.`);
  const format = formatOf(parsed, formatNames, 'markdown');
  const run = await openWorkspace(host.cwd, [given], { configuration: parsed.value('config'), cache: cacheOf(parsed, host) });
  const root = (await projectBelow(given, host, run)) ?? (await projectAt(given, host.cwd, run));
  const reviewed = await reviewOf(root, host, run, lintProgressOf(parsed, host));
  const isForPerson = host.stdout.isTTY && parsed.value('format') === undefined;
  host.stdout.write(
    isForPerson ? renderForTerminal(reviewed, parsed.has('evidence'), host) : renderReview(reviewed, format, parsed.has('evidence')),
  );
  return 0;
}

/** Limits the search for a project below a directory, so that a run in a home directory ends quickly. */
const searchLimit = 50_000;

/**
 * For a directory outside any project, returns the single Mix project below it. Throws a `Failure` that lists them if there are several.
 */
async function projectBelow(given: string, host: Host, { workspace }: RunWorkspace): Promise<string | undefined> {
  const directory = withForwardSlashes(path.resolve(host.cwd, given));
  if ((await workspace.projects.rootOf(directory)) !== undefined) return undefined;
  const { files, complete } = await workspace.filesBelow(directory, { limit: searchLimit });
  const folders = files.flatMap(({ file }) => (path.basename(file) === 'mix.exs' ? path.dirname(file) : []));
  // Ignore nested projects, such as umbrella apps and test fixtures.
  const roots = folders.filter((folder) => !folders.some((outer) => folder.startsWith(`${outer}/`)));
  const shown = roots.map((root) => relativePath(host.cwd, root)).sort();
  if (roots.length > 1)
    throw new Failure(`there are several Mix projects here. Pass one of them:\n${shown.map((each) => `  ${each}`).join('\n')}`);
  if (!complete || roots.length === 0) return undefined;
  host.note(`reviewing the Mix project in \`${shown[0]}\`. Paths are relative to it.`);
  return roots[0];
}

/**
 * Lints a project with its own configuration, and builds the review from the findings. Files that could not be checked are listed as
 * `unchecked`.
 */
export async function reviewOf(
  root: string,
  host: Pick<Host, 'cwd' | 'note'>,
  run: RunWorkspace,
  progress?: LintProgressCallback,
): Promise<Review> {
  const { project, before, notes } = await lintProject(root, { progress }, host, run);
  const input: ReviewInput = {
    project,
    ...(await reviewContextOf(run.workspace, project)),
    name: path.basename(root),
    findings: findingsOf(mergeResultsByCause(before)).map(
      ({ path: shown, finding: { rule, severity, message, range, loweredFrom, related } }) => ({
        rule,
        severity,
        message,
        range,
        loweredFrom,
        related: related?.map((other) => ({ ...other, path: relativePath(root, path.resolve(host.cwd, other.path ?? shown)) })),
        path: relativePath(root, path.resolve(host.cwd, shown)),
      }),
    ),
    unchecked: notes.flatMap(({ path: shown, position, cause, rule }) =>
      cause === undefined ? [] : [{ path: relativePath(root, path.resolve(host.cwd, shown)), line: position?.line ?? 1, cause, rule }],
    ),
    textOf(file) {
      const source = run.disk.read(placeIn(root, file));
      return source.kind === 'text' ? source.text : undefined;
    },
  };
  const reviewed = run.cache ? cachedReview(input, run.cache.of) : reviewProject(input);
  run.cache?.close();
  return reviewed;
}

function renderReview(reviewed: Review, format: (typeof formatNames)[number], evidence: boolean): string {
  if (format === 'json') return `${JSON.stringify(reviewed, (key, value) => (key === 'drillFile' ? undefined : value), 2)}\n`;
  const text = format === 'mermaid' ? reviewMermaid(reviewed) : reviewMarkdown(documentOf(reviewed), evidence);
  return printableLines(text);
}

function renderForTerminal(reviewed: Review, evidence: boolean, { stdout, stderr, env }: Host): string {
  const colours = coloursFor(stdout, env);
  const text = reviewMarkdown(documentOf(reviewed), evidence, undefined, ({ head, rows }) =>
    formatTable(
      head,
      rows.map(({ label, at: [at], cells }) => [
        `${label}\n${at ? printable(`${at.path}:${at.line}`) : ''}`,
        ...cells.map((cell) => cell.text),
      ]),
      stderr.columns || 100,
    ),
  );
  return highlightMarkdown(withMixPrefix(printableLines(text), env), colours, (line) =>
    line.replace(/\*\*(.+?)\*\*/, (_, strong: string) => colours.bold(strong)),
  );
}
