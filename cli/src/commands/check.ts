/** `netsplit check`: lint files, and fix them. */

import path from 'node:path';
import { FILE_HEADERS_ONLY, formatPatch, structuredPatch } from 'diff';
import { rules } from '../../../core/rules/index';
import { hasBom, isUtf16 } from '../../../core/text/encoding';
import { decode, slashed } from '../../../server/src/disk.node';
import { applySuggestion, readChoice } from '../apply-suggestion';
import { choiceOf, describeFlags, type Flags, helpFlag, type Parsed, parseArguments } from '../arguments';
import { readBaseline } from '../baseline';
import { openCache } from '../cache';
import { createDisk, type RunDisk } from '../disk';
import { explainProject } from '../evidence';
import { Failure } from '../failure';
import { type Found, findTargets, type PlainTarget, type Target, targetOf } from '../files';
import { writeFixed } from '../fix';
import { type FormatName, formatNames, formats } from '../format/formats';
import type { ExitStatus, Host } from '../host';
import { byPath, type Findings, type FixedFile, type Fixing, type LintRun, lintTargets } from '../lint';
import { remembering } from '../memory';
import { changedTargets, readPast } from '../past';
import { relativePath } from '../paths';
import { count, describeNote, describeSummary, type Note, type Report } from '../report';
import { compare, type Reporting, readReporting, reportOf, statusOf, writeOutputs } from '../reporting';
import { parseLevels } from '../settings';
import { createSummaries } from '../summaries';
import { coloursFor, oneLine, plain, printableLines } from '../terminal';
import { createThreads } from '../threads';
import { createTimings, noTimings } from '../timings';
import { explainLine, readLine } from '../why';
import { createWitness, type Witness } from '../witness';
import { openWorkspace, type RunWorkspace } from '../workspace';
import { removeLeftovers } from '../write';
import type { Command } from './command';

const flags: Flags = {
  format: { value: 'FORMAT', help: `${formatNames.join(', ')}\n(default: pretty on a terminal, else concise)` },
  'output-file': { value: 'FORMAT:PATH', repeatable: true, help: 'also write the report to a file; may be repeated' },
  'sarif-suppressed': {
    value: 'MODE',
    help: 'include or omit suppressed findings in SARIF; GitHub shows them as open alerts\n(default: omit in GitHub Actions, else include)',
  },
  fix: { help: 'apply safe fixes, and report what remains' },
  'unsafe-fixes': { help: 'with --fix or --diff: include fixes that need review' },
  diff: { help: 'show what --fix would change, without writing it' },
  'apply-suggestion': { value: 'PATH:LINE', help: 'apply a suggestion of the finding on this line, and show the change' },
  choice: { value: 'N', help: 'with --apply-suggestion: which suggestion, in the order of the report (default: 1)' },
  strict: { help: 'also report findings that are correct but rarely worth a change' },
  rule: { value: 'ID=LEVEL', repeatable: true, help: 'set the level of a rule: off, hint, info, warning, error; may be repeated' },
  config: { value: 'PATH', help: 'use this configuration for all files\n(default: the nearest .netsplit.json above each file)' },
  'changed-since': {
    value: 'REF',
    help: 'report only findings that are new since the merge base with REF, in any file;\n--fix then edits only the changed files',
  },
  baseline: { value: 'PATH', help: 'report only findings that are not in this file; --fix still applies to all findings' },
  'write-baseline': { value: 'PATH', help: 'write all findings to this file instead of reporting them' },
  'explain-project': { help: 'print to stderr which signs of a cluster were found, and where' },
  why: { value: 'PATH:LINE', help: 'explain what each rule reports on this line, or why it reports nothing' },
  'stdin-filename': { value: 'PATH', help: 'lint standard input (-) as if it were this file' },
  'fail-on': {
    value: 'SEVERITY',
    help: 'lowest severity that makes the exit status 1:\nerror, warning, info, hint, never (default: warning)',
  },
  jobs: {
    value: 'N',
    help: 'number of threads (default: 2; 1 for small projects and with --timings)',
  },
  timings: { help: 'print a timing breakdown to stderr' },
  'no-cache': { help: 'neither read nor write the cache' },
  'no-progress': { help: 'accepted, but has no effect: progress is never shown' },
  ...helpFlag,
};

const help = `Lint Elixir files.

Usage: netsplit check [FLAG…] [PATH…]

PATH is a file or a directory (default: the working directory). In directories, Netsplit lints .ex, .exs and .livemd files,
and files that configure how a project runs: vm.args, env.sh, Dockerfiles, fly.toml and YAML. It skips deps, _build,
node_modules, .elixir_ls and whatever .gitignore excludes. Files named on the command line are always linted.

Flags:
${describeFlags(flags)}

Exit status: 0 no findings at or above --fail-on; 1 findings; 2 error.

Examples:
  netsplit check
  netsplit check lib --fix
  netsplit check --diff --unsafe-fixes lib/my_app/lock.ex
  netsplit check --apply-suggestion lib/my_app/leader.ex:54
  netsplit check --format sarif > netsplit.sarif
  netsplit check --rule rpc-infinite-timeout=error --fail-on error
  netsplit check --changed-since origin/main
  netsplit check --write-baseline netsplit-baseline.json
  netsplit check --baseline netsplit-baseline.json
  netsplit check --why lib/my_app/cache.ex:12
  git show HEAD:lib/a.ex | netsplit check --stdin-filename lib/a.ex -
`;

export const check: Command = { summary: 'lint Elixir files (default: the working directory)', help, run };

interface Options extends Reporting {
  readonly format: FormatName;
  readonly fixing: Fixing;
  readonly diff: boolean;
  /** Undefined: as many as are worth it. */
  readonly jobs: number | undefined;
  readonly changedSince: string | undefined;
}

/** The flags that only say what is reported, and how: only such a run can be remembered. */
const reporting = ['format', 'sarif-suppressed', 'strict', 'rule', 'config', 'baseline', 'fail-on', 'jobs', 'no-progress'];

function run(args: readonly string[], host: Host): Promise<ExitStatus> {
  const parsed = parseArguments(args, flags);
  const isRepeatable =
    !parsed.positionals.includes('-') && Object.keys(flags).every((flag) => reporting.includes(flag) || !parsed.has(flag));
  const checked = (own: Host, witness = createWitness()) => runParsed(parsed, own, witness);
  return isRepeatable ? remembering(args, host, checked) : checked(host);
}

async function runParsed(parsed: Parsed, host: Host, witness: Witness): Promise<ExitStatus> {
  const start = performance.now();
  if (parsed.has('help')) {
    host.stdout.write(help);
    return 0;
  }
  const options = readOptions(parsed, host);
  const baseline = options.baseline === undefined ? undefined : readBaseline(options.baseline, host.cwd, witness);
  const asked = { levels: parseLevels(parsed.values('rule'), rules), ...(parsed.has('strict') && { profile: 'strict' as const }) };
  const timings = parsed.has('timings') ? createTimings() : noTimings;
  const paths = parsed.positionals;
  const configuration = parsed.value('config');
  const since = options.changedSince;
  const past = since === undefined ? undefined : timings.measure('find changes', () => readPast(since, host.cwd, paths));
  const threads = createThreads(path.join(host.bundles, 'parser-thread.js'), parsed.has('timings') ? 1 : options.jobs);
  // A fix may change a macro, and only files that were parsed say which macros they depend on.
  const isCached = !parsed.has('no-cache') && options.fixing === 'none';
  const summaries = isCached ? createSummaries(openCache(host, 'summaries')) : undefined;
  const run = await openWorkspace(host.cwd, paths, { disk: createDisk(witness), configuration, timings, past, threads, summaries });
  const { workspace, disk } = run;
  const suggesting = [options, ...options.outputs].some(({ format }) => ['pretty', 'json', 'jsonl'].includes(format));
  const request = { ...run, asked, rules, suggesting, fixing: options.fixing, cwd: host.cwd, timings, threads, summaries };
  if (parsed.has('why')) {
    if (paths.length > 0) throw new Failure('`--why` already specifies the file. Remove the other paths.');
    const { file, line } = readLine(parsed.value('why') ?? '');
    const { targets } = await findTargets([file], workspace, asked, host.cwd);
    host.stdout.write(`${printableLines(await explainLine({ ...request, past: undefined, fixing: 'none', targets }, line, host.note))}\n`);
    return 0;
  }
  if (parsed.has('apply-suggestion')) {
    if (paths.length > 0) throw new Failure('`--apply-suggestion` already specifies the file. Remove the other paths.');
    const { file, line } = readLine(parsed.value('apply-suggestion') ?? '', '--apply-suggestion');
    const { targets } = await findTargets([file], workspace, asked, host.cwd);
    if (targets.length !== 1) throw new Failure(`\`--apply-suggestion\` needs one file; got \`${file}\`.`);
    await applySuggestion({ ...request, targets }, line, readChoice(parsed), host);
    return 0;
  }
  const input = await readInput(parsed, host, disk);
  const found: Found = input
    ? { targets: [await targetOf(input, workspace, asked, host.cwd)], excluded: 0, notes: [] }
    : await findTargets(paths.length > 0 ? paths : ['.'], workspace, asked, host.cwd);
  const notes: Note[] = [...found.notes];
  if (found.targets.length === 0) {
    for (const note of notes) host.note(oneLine(describeNote(note)));
    throw new Failure(nothingFound(paths, found.excluded));
  }
  const { targets } = found;
  const changed = past && changedTargets(past, targets, disk);
  if (changed) host.note(`${changed.length} of ${count(targets.length, 'file')} changed since \`${since}\`.`);

  if (parsed.has('explain-project')) await explainProjects(targets, run, host);
  const linted = await lintTargets({ ...request, targets, ...(changed && { fixable: new Set(changed.map(({ file }) => file)) }) });
  notes.push(...linted.notes);
  if (parsed.has('fix') && !options.diff) for (const directory of directoriesOf(targets)) removeLeftovers(directory);
  const unwritten = options.diff ? [] : writeFixes(linted.fixes, host);
  notes.push(...unwritten);
  for (const note of notes) host.note(oneLine(describeNote(note)));

  const findings = options.diff ? linted.before : withoutFixes(linted, unwritten);
  const compared = compare(
    findings,
    linted.old,
    targets.map(({ shown }) => shown),
    options,
    baseline,
    host,
  );
  const report = reportOf(linted, compared, notes, start, options, host);
  timings.measure('report', () => writeReport(report, linted, options, host));
  if (parsed.has('timings')) host.note(`timings:\n${timings.describe()}`);
  if (linted.skipped === targets.length) throw new Failure('no file could be linted.');
  return statusOf(report, options.failOn);
}

function readOptions(parsed: Parsed, host: Host): Options {
  const diff = parsed.has('diff');
  if (parsed.has('unsafe-fixes') && !parsed.has('fix') && !diff) throw new Failure('`--unsafe-fixes` requires `--fix` or `--diff`.');
  if (diff && parsed.has('format'))
    throw new Failure('`--diff` prints changes instead of a report. Remove `--format`, or use `--output-file`.');
  if (parsed.has('changed-since') && parsed.positionals.includes('-'))
    throw new Failure('`--changed-since` cannot be used with standard input.');
  if (parsed.has('changed-since') && parsed.has('write-baseline'))
    throw new Failure('`--write-baseline` needs the findings of all files. Remove `--changed-since`.');
  if (parsed.has('choice') && !parsed.has('apply-suggestion')) throw new Failure('`--choice` requires `--apply-suggestion`.');
  const rival = parsed.has('apply-suggestion') && ['fix', 'diff', 'why', 'changed-since', 'format'].find((flag) => parsed.has(flag));
  if (rival) throw new Failure(`\`--apply-suggestion\` cannot be used with \`--${rival}\`.`);
  const unsafe = parsed.has('unsafe-fixes');
  return {
    ...readReporting(parsed, host),
    format: choiceOf(parsed, 'format', formatNames, host.stdout.isTTY ? 'pretty' : 'concise'),
    fixing: parsed.has('fix') || diff ? (unsafe ? 'unsafe' : 'safe') : 'none',
    diff,
    jobs: jobsOf(parsed),
    changedSince: parsed.value('changed-since'),
  };
}

function jobsOf(parsed: Parsed): number | undefined {
  const value = parsed.value('jobs');
  if (value === undefined) return undefined;
  const jobs = /^\d{1,4}$/.test(value) ? Number(value) : 0;
  if (jobs < 1) throw new Failure(`\`--jobs\` must be a whole number from 1 to 9999; got \`${value}\`.`);
  return jobs;
}

/** Standard input in the place of a file; undefined where it is not asked for. */
async function readInput(parsed: Parsed, host: Host, disk: RunDisk): Promise<PlainTarget | undefined> {
  const name = parsed.value('stdin-filename');
  const asked = parsed.positionals.includes('-');
  if (name === undefined && !asked) return undefined;
  if (name === undefined) throw new Failure('`-` needs a file name for standard input: `--stdin-filename lib/example.ex -`.');
  if (!asked || parsed.positionals.length > 1) throw new Failure('`--stdin-filename` requires `-` as the only path.');
  if (parsed.has('fix') && !parsed.has('diff')) throw new Failure('`--fix` cannot write to standard input: use `--diff`.');
  const file = slashed(path.resolve(host.cwd, name));
  disk.put(file, decode(await host.readInput()));
  return { file, shown: relativePath(host.cwd, file), named: true };
}

function nothingFound(paths: readonly string[], excluded: number): string {
  const where = paths.length > 0 ? paths.map((argument) => `\`${argument}\``).join(', ') : 'the working directory';
  if (excluded > 0)
    return `nothing to lint in ${where}: the configuration excludes ${excluded === 1 ? 'the only file' : `all ${excluded} files`}.`;
  return `no Elixir files (.ex, .exs) in ${where}.`;
}

function directoriesOf(targets: readonly Target[]): ReadonlySet<string> {
  return new Set(targets.map((target) => path.dirname(target.file)));
}

/** Writes the fixed files, and returns a note for each that could not be written. */
function writeFixes(fixes: readonly FixedFile[], host: Host): readonly Note[] {
  const notes: Note[] = [];
  let findings = 0;
  let files = 0;
  for (const { target, before, after, encoding, count: fixed } of fixes) {
    try {
      writeFixed(target.file, before, after, encoding, host.cwd);
      findings += fixed;
      files++;
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      notes.push({ path: target.shown, message: error.message, fatal: true });
    }
  }
  if (files > 0) host.note(`fixed ${count(findings, 'finding')} in ${count(files, 'file')}.`);
  return notes;
}

/** What is left to say once the fixes are written; of the files that could not be written everything that there was. */
function withoutFixes({ before, after }: LintRun, unwritten: readonly Note[]): Findings {
  if (unwritten.length === 0) return after;
  const paths = new Set(unwritten.map((note) => note.path));
  const unfixed = before.results.filter((result) => paths.has(result.path));
  return {
    results: [...after.results.filter((result) => !paths.has(result.path)), ...unfixed].sort(byPath),
    documents: new Map([...after.documents, ...[...before.documents].filter(([path]) => paths.has(path))]),
  };
}

/** Tells of every project that a target belongs to, and of the targets that belong to none. */
async function explainProjects(targets: readonly Target[], { workspace, disk }: RunWorkspace, host: Host): Promise<void> {
  for (const root of new Set(targets.map(({ settings }) => settings.root))) {
    const own = targets.filter(({ settings }) => settings.root === root).map(({ file }) => file);
    const project = root === undefined ? undefined : await workspace.projects.factsOf(root, own);
    const cluster = targets.find(({ settings }) => settings.root === root)?.settings.cluster;
    if (project) host.note(explainProject(project, cluster, host.cwd, disk));
    else host.note(`${count(own.length, 'file')} outside any Mix project: rules that only matter in a cluster keep their severity.`);
  }
}

function writeReport(report: Report, linted: LintRun, options: Options, host: Host): void {
  if (options.diff) host.stdout.write(linted.fixes.map((fix) => patchOf(fix, host)).join(''));
  else host.stdout.write(formats[options.format](report, coloursFor(host.stdout, host.env)));
  writeOutputs(options, host, (format) => formats[format](report, plain));
  if (options.diff || options.format !== 'pretty') host.note(describeSummary(report));
}

/** What a terminal shows has no control characters; what `git apply` reads cannot do without those of the code. */
function patchOf(fix: FixedFile, host: Host): string {
  if (isUtf16(fix.encoding) && !host.stdout.isTTY) {
    host.note(oneLine(`${fix.target.shown}: left out of the patch, because a patch cannot be applied to a UTF-16 file. Use \`--fix\`.`));
    return '';
  }
  const diff = unifiedDiff(fix);
  const text = diff.replaceAll('\r\n', '\n');
  const printed = printableLines(text);
  if (host.stdout.isTTY) return printed;
  if (printed === text) return diff;
  host.note(oneLine(`${fix.target.shown}: omitted from the patch, because the affected lines contain control characters. Use \`--fix\`.`));
  return '';
}

function unifiedDiff({ target, before, after, encoding }: FixedFile): string {
  const sign = hasBom(encoding) ? '\uFEFF' : '';
  return formatPatch(structuredPatch(`a/${target.shown}`, `b/${target.shown}`, sign + before, sign + after), FILE_HEADERS_ONLY);
}
