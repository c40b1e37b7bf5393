/** The flags that `check`, `doctor`, `race` and `drill` share. */
import { type Flags, helpFlag, type Parsed } from './arguments';
import type { Host } from './host';
import { noStatusLine, type StatusLine } from './status-line';

/** The commands differ only in their list of formats and in the defaults. */
export const reportFlags = (formats: readonly string[], format: string, failOn = 'warning'): Flags => ({
  format: { value: 'FORMAT', help: `${formats.join(', ')}\n(default: ${format})` },
  'output-file': { value: 'FORMAT:PATH', repeatable: true, help: 'also write the report to a file; may be repeated' },
  'sarif-suppressed': {
    value: 'MODE',
    help: 'include or omit suppressed findings in SARIF; GitHub shows them as open alerts\n(default: omit in GitHub Actions, else include)',
  },
  rule: { value: 'ID=LEVEL', repeatable: true, help: 'set the level of a rule: off, hint, info, warning, error; may be repeated' },
  config: { value: 'PATH', help: 'use this configuration for all files\n(default: the nearest .netsplit.json above each file)' },
  baseline: { value: 'PATH', help: 'report only findings that are not in this file' },
  'write-baseline': { value: 'PATH', help: 'write all findings to this file instead of reporting them' },
  'fail-on': {
    value: 'SEVERITY',
    help: `lowest severity that makes the exit status 1:\nerror, warning, info, hint, never (default: ${failOn})`,
  },
  'no-progress': { help: 'do not show progress' },
  ...helpFlag,
});

/** The status line, or one that shows nothing. */
export function statusLineOf(parsed: Parsed, host: Pick<Host, 'statusLine'>): StatusLine {
  return (parsed.has('no-progress') ? undefined : host.statusLine) ?? noStatusLine;
}
