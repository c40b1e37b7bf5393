/** What the commands that report findings share: the flags for files and baselines, the report, and the exit status. */

import path from 'node:path';
import type { Severity } from '../../core/lint/rule';
import { rules } from '../../core/rules/index';
import { counted } from '../../core/text/words';
import { asFormat, choiceOf, type Parsed, refuseTogether } from './arguments';
import { type Baseline, type Compared, type Old, withoutKnown, writeBaseline } from './baseline';
import { Failure } from './failure';
import { type FormatName, formatNames } from './format/formats';
import type { ExitStatus, Host } from './host';
import type { LintRun } from './lint';
import { checkOutputFiles, writing, writtenBy } from './output-files';
import { type Coverage, type Findings, findingsOf, type Note, type Report, severities } from './report';
import { repositoryRoot } from './repository';
import type { ReportingCommand } from './rule-commands';
import { readTool } from './tool';
import { writeFile } from './write';

export interface Reporting {
  readonly command: ReportingCommand;
  readonly outputs: readonly { readonly format: FormatName; readonly path: string }[];
  readonly listsSuppressed: boolean;
  readonly baseline: string | undefined;
  readonly writeBaseline: string | undefined;
  readonly failOn: Severity | 'never';
}

/** `failOn` is the default of `--fail-on`. */
export function readReporting(parsed: Parsed, host: Host, command: ReportingCommand, failOn: Severity = 'warning'): Reporting {
  refuseTogether(parsed, 'baseline', ['write-baseline']);
  const outputs = parsed.values('output-file').map((value) => {
    const colon = value.indexOf(':');
    if (colon < 1 || colon === value.length - 1)
      throw new Failure(`\`--output-file ${value}\`: expected FORMAT:PATH, such as \`sarif:netsplit.sarif\`.`);
    const format = asFormat(value.slice(0, colon), formatNames, `\`--output-file ${value}\`: the format`);
    return { format, path: path.resolve(host.cwd, value.slice(colon + 1)) };
  });
  checkOutputFiles(parsed, host.cwd);
  return {
    command,
    outputs,
    listsSuppressed:
      choiceOf(parsed, 'sarif-suppressed', ['include', 'omit'], host.env.GITHUB_ACTIONS === 'true' ? 'omit' : 'include') === 'include',
    baseline: parsed.value('baseline'),
    writeBaseline: parsed.value('write-baseline'),
    failOn: choiceOf(parsed, 'fail-on', [...severities, 'never'], failOn),
  };
}

/** What there is to report once what is known has been left out, or written down. */
export function compare(
  findings: Findings,
  old: Old,
  shown: readonly string[],
  options: Reporting,
  baseline: Baseline | undefined,
  host: Host,
): Compared {
  if (options.writeBaseline !== undefined) {
    const { written: known, kept } = writeBaseline(options.writeBaseline, host.cwd, findings, options.command);
    const others = kept > 0 ? ` Kept ${counted(kept, 'finding')} of other commands.` : '';
    host.note(`${counted(known, 'finding')} written to \`${options.writeBaseline}\`.${others}`);
    const results = findings.results.flatMap((result) => (result.suppressed.length > 0 ? [{ ...result, findings: [] }] : []));
    return { findings: { ...findings, results }, known, gone: 0 };
  }
  const compared = withoutKnown(findings, old, baseline, shown, host.cwd);
  if (compared.gone > 0) {
    host.note(
      `${counted(compared.gone, 'finding')} in the baseline no longer found. Update it with \`--write-baseline ${options.baseline}\`.`,
    );
  }
  return compared;
}

export function reportOf(
  linted: Coverage & Pick<LintRun, 'files' | 'skipped'>,
  compared: Compared,
  notes: readonly Note[],
  start: number,
  options: Reporting,
  host: Host,
): Report {
  const { results, documents } = compared.findings;
  const findings = results.flatMap((result) => result.findings);
  const amount = (severity: Severity) => findings.filter((finding) => finding.severity === severity).length;
  return {
    results,
    documents,
    notes,
    rules,
    tool: readTool(host.bundles),
    cwd: host.cwd,
    root: repositoryRoot(host),
    listsSuppressed: options.listsSuppressed,
    summary: {
      files: linted.files,
      error: amount('error'),
      warning: amount('warning'),
      info: amount('info'),
      hint: amount('hint'),
      suppressed: results.reduce((sum, result) => sum + result.suppressed.length, 0),
      inBaseline: compared.known,
      skipped: linted.skipped,
      incomplete: linted.incomplete,
      templates: linted.templates,
      nothingToCheck: linted.nothingToCheck,
      durationMs: Math.round(performance.now() - start),
    },
  };
}

/** Writes the files of `--output-file`. */
export function writeOutputs(options: Reporting, host: Host, textOf: (format: FormatName) => string): void {
  for (const { format, path: file } of options.outputs)
    writing(writtenBy['output-file'], file, host.cwd, () => writeFile(file, textOf(format), 'anything', host.cwd));
}

export function statusOf(report: Report, failOn: Severity | 'never'): ExitStatus {
  if (report.notes.some((note) => note.fatal)) return 2;
  if (failOn === 'never') return 0;
  const failing = severities.slice(0, severities.indexOf(failOn) + 1);
  return findingsOf(report).some(({ finding }) => failing.includes(finding.severity)) ? 1 : 0;
}
