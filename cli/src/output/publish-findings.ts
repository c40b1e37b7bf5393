/** Reports the findings of `doctor`, `race`, `drill` and `verify`, with the same formats and baselines as `check`. */

import path from 'node:path';
import type { UserSettings } from '../../../core/lint/configuration';
import type { Severity } from '../../../core/lint/rule';
import { maskValues } from '../../../core/text/mask';
import type { Cache } from '../cache/index';
import { Failure } from '../failure';
import { type FormatName, formats } from '../format/formats';
import { configurationNotes, targetOf } from '../lint/find-targets';
import { openWorkspace, type RunWorkspace } from '../lint/open-workspace';
import type { ParsedArguments } from '../options/arguments';
import type { ReportingCommand } from '../options/rule-commands';
import { parseLevels } from '../options/rule-levels';
import type { ExitStatus, Host } from '../terminal/host';
import { type Colours, coloursFor, noColours } from '../terminal/text';
import { applyOrWriteBaseline, reportOf } from './assemble-report';
import { type BaselineLookup, baselineOfFlags, configuredBaselines } from './baseline';
import { readReportOptions, writeOutputs } from './destinations';
import { exitStatusOf } from './exit-status';
import type { Findings, ProblemNote, Report, ReportedRule } from './report';

export interface CommandOutcome {
  readonly findings: Findings;
  readonly baselineOf: BaselineLookup;
  /** Reasons that the run cannot count as a pass, even without findings. */
  readonly problems?: readonly ProblemNote[];
  /** Whether `pretty` and `remarks` already include the problems, so that they are not repeated on stderr. */
  readonly statesProblems?: boolean | undefined;
  /** Whether the run ended early. Its findings are then incomplete, and must not be saved as a baseline. */
  readonly hasStopped?: boolean;
  /** Whether the run was interrupted before it had a result. The output files then keep what an earlier run wrote. */
  readonly keepsFiles?: boolean | undefined;
  readonly howToGoOn?: string | undefined;
  /** Merges findings that share a cause. Runs after the baseline has been applied. */
  readonly fold?: ((findings: Findings) => Findings) | undefined;
  /** `report` has the findings that remain after the baseline and `fold`. */
  describe(report: Report): Description;
}

/** The report that `pretty` and `json` get includes the conclusion. */
export interface Description {
  /** The summary line. */
  readonly conclusion: string;
  readonly isInconclusive?: boolean;
  /** The lines to print after the summary on stderr, for formats other than `pretty`. */
  readonly remarks?: readonly string[];
  pretty(report: Report, colours: Colours): string;
  json(report: Report): string;
}

export interface Reporter {
  readonly asked: UserSettings;
  /** Returns the baseline lookup for these files, from the flags or else from each file's configuration. */
  baselinesOf(opened: RunWorkspace | undefined, paths: readonly string[]): Promise<BaselineLookup>;
  /** The report of these findings, without a conclusion. It writes nothing, unless there is `--write-baseline`. */
  preview(outcome: Pick<CommandOutcome, 'findings' | 'baselineOf' | 'fold' | 'problems'>): Report;
  /** Writes the report to each `--output-file`, and to stdout in `format` unless that is undefined. */
  write(outcome: CommandOutcome, format: FormatName | undefined): { readonly report: Report; readonly status: ExitStatus };
}

/** Checks the flags before the run. `rules` are those that the command reports, and `failOn` is the default of `--fail-on`. */
export function openReporter(
  parsed: ParsedArguments,
  host: Host,
  command: ReportingCommand,
  rules: readonly ReportedRule[],
  failOn?: Severity,
): Reporter {
  const start = performance.now();
  const reporting = readReportOptions(parsed, host, command, failOn);
  const givenBaseline = baselineOfFlags(reporting, host.cwd);
  const preview: Reporter['preview'] = ({ findings, baselineOf, fold = (all) => all, problems = [] }) => {
    // A scenario that could not be judged may still have its finding.
    const covered = problems.length > 0 ? [] : reporting.covered;
    // Pass no linted files: a run sees only its own scenarios or logs, so it cannot conclude that a baseline entry is stale.
    const compared = applyOrWriteBaseline(findings, new Map(), [], { ...reporting, covered }, baselineOf, host);
    const counts = { files: findings.results.length, skipped: 0, incomplete: 0, templates: 0, nothingToCheck: 0 };
    return { ...reportOf(counts, { ...compared, findings: fold(compared.findings) }, problems, start, reporting, host), rules };
  };
  return {
    asked: { levels: parseLevels(parsed.values('rule'), rules, host.note) },
    baselinesOf: async (opened, paths) =>
      givenBaseline ?? (opened ? configuredBaselines(opened.workspace, paths, host.cwd) : () => undefined),
    preview,
    write({ findings, baselineOf, problems = [], statesProblems, hasStopped, keepsFiles, howToGoOn, fold, describe }, format) {
      if (reporting.writeBaseline !== undefined && hasStopped) throw new Failure('the run stopped early, so no baseline was written.');
      const counted = { ...preview({ findings, baselineOf, fold, problems }), howToGoOn };
      const { conclusion, isInconclusive = false, remarks = [], pretty, json } = describe(counted);
      const report = { ...counted, conclusion, isInconclusive };
      // `json` masks its own fields, because some of them are source text.
      const textOf = (name: FormatName, colours: Colours) =>
        name === 'json' ? json(report) : maskValues({ ...formats, pretty }[name](report, colours));

      for (const { path: file, position, message } of statesProblems ? [] : problems)
        host.note(position ? `${file}:${position.line}: ${message}` : message);
      if (format !== undefined) host.stdout.write(textOf(format, coloursFor(host.stdout, host.env)));
      if (format !== undefined && format !== 'pretty')
        host.note([report.conclusion, ...remarks, ...(howToGoOn ? [howToGoOn] : [])].join('\n'));
      if (!keepsFiles) writeOutputs(reporting, host, (name) => textOf(name, noColours));
      // A failing finding gives status 1, even if other parts of the run could not finish.
      return { report, status: exitStatusOf({ ...report, notes: [] }, reporting.failOn) || (problems.length > 0 ? 2 : 0) };
    },
  };
}

/** Opens a directory's workspace, honouring `--config`. Throws a `Failure` if the configuration is invalid. */
export async function openConfiguredWorkspace(
  parsed: ParsedArguments,
  directory: string,
  cwd: string,
  cache?: Cache,
): Promise<RunWorkspace & { readonly notes: readonly ProblemNote[] }> {
  const opened = await openWorkspace(cwd, [directory], { configuration: parsed.value('config'), cache });
  const manifest = { file: path.resolve(cwd, directory, 'mix.exs'), shown: 'mix.exs', named: true };
  const target = await targetOf(manifest, opened.workspace, { levels: new Map() }, cwd);
  return { ...opened, notes: configurationNotes([target], cwd) };
}
