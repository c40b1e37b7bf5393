/** The flags that `check`, `doctor`, `race` and `drill` share, and the layout of their help. */

import type { LintProgressCallback } from '../lint/lint-paths';
import type { Host } from '../terminal/host';
import { noStatusLine, type StatusLine } from '../terminal/status-line';
import { describeFlags, type Flags, helpFlag, type ParsedArguments } from './arguments';

/** The flags shared by the commands that read a project. */
export const projectFlags: Flags = {
  project: { value: 'PATH', help: 'the directory of the Mix project (default: the working directory)' },
  config: { value: 'PATH', help: 'use this configuration for all files\n(default: the nearest .netsplit.json above each file)' },
  'no-progress': { help: 'do not show progress' },
};

/** The flags of the commands that use the cache. */
export const cacheFlags: Flags = { 'no-cache': { help: 'neither read nor write the cache' } };

/** Returns the reporting flags of a command. `format` and `failOn` are the defaults to show in the help. */
export const sharedFlags = (formats: readonly string[], format: string, failOn = 'warning'): Flags => ({
  format: { value: 'FORMAT', help: `${formats.join(', ')}\n(default: ${format})` },
  'output-file': { value: 'FORMAT:PATH', repeatable: true, help: 'also write the report to a file; may be repeated' },
  'sarif-suppressed': {
    value: 'MODE',
    help: 'include or omit suppressed findings in SARIF; GitHub shows them as open alerts\n(default: omit in GitHub Actions, else include)',
  },
  rule: { value: 'ID=LEVEL', repeatable: true, help: 'set the level of a rule: off, hint, info, warning, error; may be repeated' },
  baseline: { value: 'PATH', help: 'report only findings that are not in this file\n(default: "baseline" in .netsplit.json)' },
  'no-baseline': { help: 'also report the findings in the baseline of .netsplit.json' },
  'write-baseline': {
    value: 'PATH',
    help: 'write all findings to this file instead of reporting them;\nthe entries that this run does not cover stay',
  },
  'fail-on': {
    value: 'SEVERITY',
    help: `lowest severity that makes the exit status 1:\nerror, warning, info, hint, never (default: ${failOn})`,
  },
  ...projectFlags,
  ...helpFlag,
});

/** The part of a help text between the usage and the examples. */
export function flagsAndExitStatusHelp(own: Flags, shared: Flags): string {
  return `Flags:
${describeFlags(own)}

Flags of check, doctor, race and drill:
${describeFlags(shared)}

Exit status: 0 no findings at or above --fail-on; 1 findings; 2 could not run, or could not tell.`;
}

/** Returns the host's status line, or a no-op if it has none or `--no-progress` is given. */
export function statusLineOf(parsed: ParsedArguments, host: Pick<Host, 'statusLine'>): StatusLine {
  return (parsed.has('no-progress') ? undefined : host.statusLine) ?? noStatusLine;
}

/** Shows how many files are linted. */
export function lintProgressOf(parsed: ParsedArguments, host: Pick<Host, 'statusLine'>): LintProgressCallback {
  const { show } = statusLineOf(parsed, host);
  return (done, total) => show(done === 0 ? 'Reading the project' : `File ${done} of ${total}`);
}
