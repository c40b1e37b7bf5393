/** `netsplit check`: lint files, and fix them. */

import path from 'node:path';
import { mergedFindingsOf } from '../../../core/lint/causes';
import { rules } from '../../../core/rules/index';
import { formatLimitAmount, limits } from '../../../core/text/limits';
import { countWithNoun } from '../../../core/text/words';
import { safetyOf } from '../../../core/workspace/fixing';
import { removeStaleTempFiles } from '../../../host/atomic-write';
import { decode, withForwardSlashes } from '../../../host/disk';
import { cacheOf } from '../cache/index';
import { applySuggestion, readChoice } from '../check/apply-suggestion';
import { explainLine, parsePathAndLine } from '../check/explain-line';
import { explainProject } from '../check/explain-project';
import { flags, help, type Options, readOptions } from '../check/options';
import { patchOf } from '../check/patch';
import { whereToStart } from '../check/where-to-start';
import { Failure } from '../failure';
import type { CachingDisk } from '../files/disk-snapshot';
import { relativePath } from '../files/shown-paths';
import { writeFixed } from '../files/write-fixed';
import { type FormatName, formats } from '../format/formats';
import { changedTargets, readMergeBaseSnapshot, unreadSubmoduleNotes } from '../git/files-at-commit';
import { byPath } from '../lint/collect-results';
import {
  configurationNotes,
  type FoundTargets,
  findTargets,
  type Target,
  type TargetWithoutSettings,
  targetOf,
} from '../lint/find-targets';
import { type FixedFile, type LintRun, lintTargets } from '../lint/lint-targets';
import { openWorkspace, type RunWorkspace } from '../lint/open-workspace';
import { createParserThreads } from '../lint/parser-threads';
import { createTimings, noTimings } from '../lint/timings';
import type { ParsedArguments } from '../options/arguments';
import { parseLevels } from '../options/rule-levels';
import { applyOrWriteBaseline, reportOf } from '../output/assemble-report';
import { baselineOfFlags, configuredBaselines } from '../output/baseline';
import { writeOutputs } from '../output/destinations';
import { drillCommandsOf } from '../output/drill-command';
import { exitStatusOf } from '../output/exit-status';
import { describeNote, describeSummary, type Findings, findingsOf, type ProblemNote, type Report } from '../output/report';
import type { ExitStatus, Host } from '../terminal/host';
import { coloursFor, noColours, oneLine, printableLines, withMixPrefix } from '../terminal/text';
import { defineCommand } from './command';

export const check = defineCommand({ help, flags, run });

async function run(parsed: ParsedArguments, host: Host): Promise<ExitStatus> {
  const start = performance.now();
  const options = readOptions(parsed, host);
  const givenBaseline = baselineOfFlags(options, host.cwd);
  const asked = {
    levels: parseLevels(parsed.values('rule'), rules, host.note),
    ...(parsed.has('strict') && { profile: 'strict' as const }),
  };
  const timings = parsed.has('timings') ? createTimings() : noTimings;
  const { paths } = options;
  const configuration = parsed.value('config');
  const since = options.changedSince;
  const past = since === undefined ? undefined : timings.measure('find changes', () => readMergeBaseSnapshot(since, host.cwd, paths));
  const threads = createParserThreads(path.join(host.bundles, 'parser-thread.js'), parsed.has('timings') ? 1 : options.jobs);
  // No cache for `--why`, which must observe which files are parsed.
  const cache = parsed.has('why') ? undefined : cacheOf(parsed, host);
  const run = await openWorkspace(host.cwd, paths, { configuration, timings, past, threads, cache });
  const { workspace, disk } = run;
  const writesAny = (...names: readonly FormatName[]) => [options, ...options.outputs].some(({ format }) => names.includes(format));
  const suggesting = writesAny('pretty', 'json', 'jsonl');
  const showsFixes = writesAny('sarif');
  const request = { ...run, asked, rules, suggesting, showsFixes, fixing: options.fixing, cwd: host.cwd, timings, threads };
  if (parsed.has('why')) {
    if (paths.length > 0) throw new Failure('`--why` already specifies the file. Remove the other paths.');
    const { file, line } = parsePathAndLine(parsed.value('why') ?? '');
    const { targets } = await findTargets([file], workspace, asked, host.cwd);
    host.stdout.write(`${printableLines(await explainLine({ ...request, past: undefined, fixing: 'none', targets }, line, host.note))}\n`);
    return 0;
  }
  if (parsed.has('apply-suggestion')) {
    if (paths.length > 0) throw new Failure('`--apply-suggestion` already specifies the file. Remove the other paths.');
    const { file, line } = parsePathAndLine(parsed.value('apply-suggestion') ?? '', '--apply-suggestion');
    const { targets } = await findTargets([file], workspace, asked, host.cwd);
    if (targets.length !== 1) throw new Failure(`\`--apply-suggestion\` needs one file; got \`${file}\`.`);
    const how = { line, choice: readChoice(parsed), diff: options.diff, acceptsConflicts: parsed.has('accept-conflicts') };
    await applySuggestion({ ...request, targets }, how, host);
    return 0;
  }
  const input = await readStdinTarget(parsed, host, disk);
  const piped = input && [await targetOf(input, workspace, asked, host.cwd)];
  const found: FoundTargets = piped
    ? { targets: piped, excluded: 0, notes: configurationNotes(piped, host.cwd) }
    : await findTargets(paths.length > 0 ? paths : ['.'], workspace, asked, host.cwd);
  const notes: ProblemNote[] = [...found.notes];
  if (found.targets.length === 0) {
    for (const note of notes) host.note(oneLine(describeNote(note)));
    throw new Failure(noFilesMessage(paths, found.excluded));
  }
  const { targets } = found;
  const shownPaths = targets.map(({ shown }) => shown);
  const baselineOf = givenBaseline ?? (await configuredBaselines(workspace, shownPaths, host.cwd));
  const changed = past && changedTargets(past, targets, disk);
  if (changed) host.note(`${changed.length} of ${countWithNoun(targets.length, 'file')} changed since \`${since}\`.`);
  for (const note of past ? unreadSubmoduleNotes(past, targets, disk) : []) host.note(oneLine(note));

  if (parsed.has('explain-project')) await explainProjects(targets, run, host);
  const fixable = changed && { fixable: new Set(changed.map(({ file }) => file)) };
  // The summary of `markdown` counts the fixes.
  const ignoresEdits = !suggesting && !showsFixes && !writesAny('markdown');
  const linted = await lintTargets({ ...request, targets, ignoresEdits, progress: options.progress, ...fixable });
  notes.push(...linted.notes);
  if (parsed.has('fix') && !options.diff) for (const directory of directoriesOf(targets)) removeStaleTempFiles(directory);
  const unwritten = options.diff ? [] : writeFixes(linted.fixes, host);
  notes.push(...unwritten);
  if (parsed.has('fix') && !options.diff && linted.fixes.length === 0)
    host.note(`no ${options.fixing === 'safe' ? 'safe ' : ''}fix to apply, so no file was changed.`);
  for (const note of notes) host.note(oneLine(describeNote(note)));

  const findings = options.diff ? linted.before : findingsAfterFixes(linted, unwritten);
  const unchecked = new Set(notes.flatMap((note) => (note.cause === undefined ? [] : note.path)));
  const checked = shownPaths.filter((shown) => !unchecked.has(shown));
  const compared = applyOrWriteBaseline(findings, linted.old, checked, options, baselineOf, host);
  const report = reportOf(linted, compared, notes, start, options, host);
  const named = new Set(targets.filter((target) => target.named).map(({ shown }) => shown));
  const isAbridged = (file: string): boolean => !parsed.has('verbose') && !named.has(file);
  timings.measure('report', () => writeReport({ ...report, isAbridged }, linted, targets, options, host));
  if (parsed.has('timings')) host.note(`timings:\n${timings.describe()}`);
  if (linted.skipped === targets.length) throw new Failure('no file could be linted.');
  return exitStatusOf(report, options.failOn);
}

/** Reads standard input as the content of `--stdin-filename`. Returns undefined if `-` was not given. */
async function readStdinTarget(parsed: ParsedArguments, host: Host, disk: CachingDisk): Promise<TargetWithoutSettings | undefined> {
  const name = parsed.value('stdin-filename');
  const asked = parsed.positionals.includes('-');
  if (name === undefined && !asked) return undefined;
  if (name === undefined) throw new Failure('`-` needs a file name for standard input: `--stdin-filename lib/example.ex -`.');
  if (!asked || parsed.positionals.length > 1) throw new Failure('`--stdin-filename` requires `-` as the only path.');
  if (parsed.has('fix') && !parsed.has('diff')) throw new Failure('`--fix` cannot write to standard input: use `--diff`.');
  const file = withForwardSlashes(path.resolve(host.cwd, name));
  const { sourceFile } = limits;
  const bytes = await host.readInput(sourceFile.most);
  disk.put(
    file,
    bytes.length > sourceFile.most ? { kind: 'not text', reason: `larger than ${formatLimitAmount(sourceFile)}` } : decode(file, bytes),
  );
  return { file, shown: relativePath(host.cwd, file), named: true };
}

function noFilesMessage(paths: readonly string[], excluded: number): string {
  const where = paths.length > 0 ? paths.map((argument) => `\`${argument}\``).join(', ') : 'the working directory';
  if (excluded > 0)
    return `nothing to lint in ${where}: the configuration excludes ${excluded === 1 ? 'the only file' : `all ${excluded} files`}.`;
  return `no Elixir files (.ex, .exs) in ${where}.`;
}

function directoriesOf(targets: readonly Target[]): ReadonlySet<string> {
  return new Set(targets.map((target) => path.dirname(target.file)));
}

/** Writes the fixed files, and returns a note for each that could not be written. */
function writeFixes(fixes: readonly FixedFile[], host: Host): readonly ProblemNote[] {
  const notes: ProblemNote[] = [];
  let findings = 0;
  let files = 0;
  for (const { target, before, after, count: fixed } of fixes) {
    try {
      writeFixed(target.file, before, after, host.cwd);
      findings += fixed;
      files++;
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      notes.push({ path: target.shown, message: error.message, fatal: true });
    }
  }
  if (files > 0) host.note(`fixed ${countWithNoun(findings, 'finding')} in ${countWithNoun(files, 'file')}.`);
  return notes;
}

/** Returns the findings that remain after fixing. A file that could not be written keeps all its original findings. */
function findingsAfterFixes({ before, after }: LintRun, unwritten: readonly ProblemNote[]): Findings {
  if (unwritten.length === 0) return after;
  const paths = new Set(unwritten.map((note) => note.path));
  const unfixed = before.results.filter((result) => paths.has(result.path));
  return {
    results: [...after.results.filter((result) => !paths.has(result.path)), ...unfixed].sort(byPath),
    documents: new Map([...after.documents, ...[...before.documents].filter(([path]) => paths.has(path))]),
  };
}

/** Prints `--explain-project` for each project that contains a target, and counts the targets outside any project. */
async function explainProjects(targets: readonly Target[], { workspace, disk }: RunWorkspace, host: Host): Promise<void> {
  for (const root of new Set(targets.map(({ settings }) => settings.root))) {
    const own = targets.filter(({ settings }) => settings.root === root).map(({ file }) => file);
    const project = root === undefined ? undefined : await workspace.projects.factsOf(root, own);
    const cluster = targets.find(({ settings }) => settings.root === root)?.settings.cluster;
    if (project) host.note(explainProject(project, cluster, host.cwd, disk));
    else
      host.note(`${countWithNoun(own.length, 'file')} outside any Mix project: rules that only matter in a cluster keep their severity.`);
  }
}

function writeReport(report: Report, linted: LintRun, targets: readonly Target[], options: Options, host: Host): void {
  if (options.diff) host.stdout.write(patchOf(linted.fixes, host));
  else {
    const text = formats[options.format](report, coloursFor(host.stdout, host.env));
    const isForPerson = host.stdout.isTTY && options.format === 'pretty';
    host.stdout.write(isForPerson ? withMixPrefix(text + whereToStart(text, report, targets), host.env) : text);
  }
  writeOutputs(options, host, (format) => formats[format](report, noColours));
  if (!options.diff && options.format === 'pretty') return;
  if (options.format === 'concise' && !options.diff)
    for (const command of findingsOf(report).flatMap(({ path, finding }) => drillCommandsOf(report, path, finding)))
      host.note(`to see it fail on real nodes, run \`${command}\`.`);
  host.note(describeSummary(report));
  const places = findingsOf(report).flatMap(({ finding }) => mergedFindingsOf(finding));
  const unsafe = options.fixing === 'safe' ? places.filter((finding) => safetyOf(finding) === 'unsafe').length : 0;
  if (unsafe > 0) host.note(`\`--unsafe-fixes\` includes the fixes that need review, for ${countWithNoun(unsafe, 'finding')}.`);
}
