/** The flags of `netsplit check`, its help text, and the options parsed from them. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { limits } from '../../../core/text/limits';
import { Failure } from '../failure';
import { type FormatName, formatNames } from '../format/formats';
import type { FixMode } from '../lint/lint-targets';
import {
  type Flags,
  formatOf,
  type ParsedArguments,
  readIntegerFlag,
  rejectConflictingFlags,
  requireCompanionFlag,
} from '../options/arguments';
import { expandPathPattern } from '../options/path-patterns';
import { pathsOf } from '../options/project-argument';
import { cacheFlags, flagsAndExitStatusHelp, lintProgressOf, sharedFlags } from '../options/shared-flags';
import { type ReportOptions, readReportOptions } from '../output/destinations';
import type { Host } from '../terminal/host';

const ownFlags: Flags = {
  fix: {
    help: 'apply fixes, also to findings in the baseline, and report what remains;\nwithout --unsafe-fixes, it only tidies suppression comments',
  },
  'unsafe-fixes': { help: 'with --fix or --diff: include the fixes that change code; review the result' },
  diff: { help: 'show what --fix or --apply-suggestion would change, without writing it' },
  'apply-suggestion': {
    value: 'PATH:LINE',
    help: 'apply the fix (safe or not) or the suggestion of the finding on this line,\nand show the change',
  },
  choice: {
    value: 'N',
    help: 'with --apply-suggestion: which edit (default: 1); suggestions count first,\nin the order of the report, then fixes, then edits with conflicts',
  },
  'accept-conflicts': { help: 'with --apply-suggestion: apply an edit that has conflicts; then deal with each' },
  strict: { help: 'also report findings that are correct but rarely worth a change' },
  verbose: { help: 'show info and hint findings in full, as for a named file (pretty)' },
  'changed-since': {
    value: 'REF',
    help: 'report only findings that are new since the merge base with REF, in any file;\n--fix then edits only the changed files',
  },
  'explain-project': { help: 'print to stderr which signs of a cluster were found, and where' },
  why: { value: 'PATH:LINE', help: 'explain what each rule reports on this line, or why it reports nothing' },
  'stdin-filename': { value: 'PATH', help: 'lint standard input (-) as if it were this file' },
  jobs: {
    value: 'N',
    help: 'number of threads (default: 2; 1 for small projects and with --timings)',
  },
  timings: { help: 'print a timing breakdown to stderr' },
  ...cacheFlags,
};

const commonFlags = sharedFlags(formatNames, 'pretty on a terminal or GitHub, else concise');

export const flags: Flags = { ...ownFlags, ...commonFlags };

export const help = `Lint Elixir files.

Usage: netsplit check [FLAG…] [PATH…]

PATH is a file or a directory (default: the working directory). In directories, Netsplit lints .ex, .exs and .livemd files,
and files that configure how a project runs: vm.args, env.sh, Dockerfiles, fly.toml and YAML. It skips deps, _build,
node_modules, .elixir_ls and whatever .gitignore excludes. Files named on the command line are always linted,
except an ignored rel/env.sh.eex or rel/vm.args.eex: those are only read for the release's settings.

${flagsAndExitStatusHelp(ownFlags, commonFlags)}

Examples:
  netsplit check
  netsplit check lib --fix --unsafe-fixes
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

export interface Options extends ReportOptions {
  readonly paths: readonly string[];
  readonly format: FormatName;
  readonly fixing: FixMode;
  readonly diff: boolean;
  /** The number of threads. Undefined to choose automatically. */
  readonly jobs: number | undefined;
  readonly changedSince: string | undefined;
  progress(done: number, total: number): void;
}

export function readOptions(parsed: ParsedArguments, host: Host): Options {
  const diff = parsed.has('diff');
  if (!parsed.has('apply-suggestion')) requireCompanionFlag(parsed, 'unsafe-fixes', ['fix', 'diff']);
  if (diff && parsed.has('format'))
    throw new Failure('`--diff` prints changes instead of a report. Remove `--format`, or use `--output-file`.');
  if (parsed.has('changed-since') && parsed.positionals.includes('-'))
    throw new Failure('`--changed-since` cannot be combined with standard input.');
  if (parsed.has('changed-since') && parsed.has('write-baseline'))
    throw new Failure('`--write-baseline` needs the findings of all files. Remove `--changed-since`.');
  requireCompanionFlag(parsed, 'choice', ['apply-suggestion']);
  requireCompanionFlag(parsed, 'accept-conflicts', ['apply-suggestion']);
  rejectConflictingFlags(parsed, 'apply-suggestion', ['fix', 'why', 'changed-since', 'format', 'output-file', 'write-baseline']);
  for (const given of parsed.positionals) rejectPathWithLine(given, host.cwd);
  const unsafe = parsed.has('unsafe-fixes');
  return {
    ...readReportOptions(parsed, host, 'check'),
    paths: pathsOf(parsed).flatMap((given) => (process.platform === 'win32' ? expandPathPattern(given, host.cwd) : given)),
    // Avoid `concise` on GitHub: the problem matchers of erlef/setup-beam treat each of its lines as an error, unless it is a warning.
    format: formatOf(parsed, formatNames, host.stdout.isTTY || host.env.GITHUB_ACTIONS === 'true' ? 'pretty' : 'concise'),
    fixing: parsed.has('fix') || diff ? (unsafe ? 'unsafe' : 'safe') : 'none',
    diff,
    jobs: readIntegerFlag(parsed, 'jobs', limits.jobs),
    changedSince: parsed.value('changed-since'),
    progress: lintProgressOf(parsed, host),
  };
}

/** Rejects an argument such as `lib/a.ex:12`, typically copied from a report, with advice on what to pass instead. */
function rejectPathWithLine(given: string, cwd: string): void {
  const [, file, line] = /^(.+?):(\d{1,9})(?::\d{1,9})?:?$/.exec(given) ?? [];
  if (file === undefined || existsSync(path.resolve(cwd, given)) || !existsSync(path.resolve(cwd, file))) return;
  throw new Failure(
    `\`${given}\`: a path takes no line. Pass \`${file}\` to lint the file, or \`--why ${file}:${line}\` to explain the line.`,
  );
}
