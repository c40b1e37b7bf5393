/** Reads the flags for output files, baselines and `--fail-on`, and writes the output files. */

import path from 'node:path';
import type { Severity } from '../../../core/lint/rule';
import { writeFile } from '../../../host/atomic-write';
import { Failure } from '../failure';
import { signed } from '../files/earlier-output';
import { type FormatName, formatNames } from '../format/formats';
import { asFormat, choiceOf, type ParsedArguments, rejectConflictingFlags } from '../options/arguments';
import { checkOutputFiles, outputNameByFlag, writeOrFail } from '../options/output-paths';
import type { ReportingCommand, RunKind } from '../options/rule-commands';
import type { Host } from '../terminal/host';
import { severities } from './report';

export interface ReportOptions {
  readonly command: RunKind;
  readonly outputs: readonly { readonly format: FormatName; readonly path: string }[];
  readonly listsSuppressed: boolean;
  readonly baseline: string | undefined;
  /** Whether to ignore the baseline that the configuration names. */
  readonly ignoresBaseline: boolean;
  readonly writeBaseline: string | undefined;
  /** The files and folders, as absolute paths, in which the run looks for all findings. Empty if flags select a part of the run. */
  readonly covered: readonly string[];
  readonly failOn: Severity | 'never';
}

/** `failOn` is the default of `--fail-on`. */
export function readReportOptions(
  parsed: ParsedArguments,
  host: Host,
  command: ReportingCommand,
  failOn: Severity = 'warning',
): ReportOptions {
  rejectConflictingFlags(parsed, 'baseline', ['write-baseline', 'no-baseline']);
  const outputs = parsed.values('output-file').map((value) => {
    const colon = value.indexOf(':');
    if (colon < 1 || colon === value.length - 1)
      throw new Failure(`\`--output-file ${value}\`: expected FORMAT:PATH, such as \`sarif:netsplit.sarif\`.`);
    const format = asFormat(value.slice(0, colon), formatNames, `\`--output-file ${value}\`: the format`);
    return { format, path: path.resolve(host.cwd, value.slice(colon + 1)) };
  });
  checkOutputFiles(parsed, host.cwd);
  return {
    command: command === 'drill' && parsed.has('from-tests') ? 'drill --from-tests' : command,
    outputs,
    listsSuppressed:
      choiceOf(parsed, 'sarif-suppressed', ['include', 'omit'], host.env.GITHUB_ACTIONS === 'true' ? 'omit' : 'include') === 'include',
    baseline: parsed.value('baseline'),
    ignoresBaseline: parsed.has('no-baseline') || parsed.has('write-baseline'),
    writeBaseline: parsed.value('write-baseline'),
    covered: coveredPaths(parsed).map((given) => path.resolve(host.cwd, given)),
    failOn: choiceOf(parsed, 'fail-on', [...severities, 'never'], failOn),
  };
}

function coveredPaths({ has, positionals, value }: ParsedArguments): readonly string[] {
  if (['shard', 'changed-since', 'call', 'scenario', 'finding'].some(has)) return [];
  return positionals.length > 0 ? positionals : [value('project') ?? '.'];
}

/** Writes the files of `--output-file`. */
export function writeOutputs(options: ReportOptions, host: Host, textOf: (format: FormatName) => string): void {
  for (const { format, path: file } of options.outputs) {
    const text = format === 'pretty' || format === 'markdown' ? signed(textOf(format), format) : textOf(format);
    writeOrFail(outputNameByFlag['output-file'], file, host.cwd, () => writeFile(file, text, 'anything', host.cwd));
  }
}
