/** Reports the findings of `doctor`, `race` and `drill` as `check` reports its own. */
import path from 'node:path';
import type { Asked } from '../../../core/lint/configuration';
import type { Severity } from '../../../core/lint/rule';
import { Failure } from '../failure';
import { type FormatName, formats } from '../format/formats';
import { targetOf } from '../lint/find-targets';
import { openWorkspace, type RunWorkspace } from '../lint/open-workspace';
import type { Parsed } from '../options/arguments';
import type { ReportingCommand } from '../options/rule-commands';
import { parseLevels } from '../options/rule-levels';
import type { ExitStatus, Host } from '../terminal/host';
import { type Colours, coloursFor, plain } from '../terminal/text';
import { compare, reportOf } from './assemble-report';
import { type BaselineOf, baselineOfFlags, configuredBaselines } from './baseline';
import { readReporting, writeOutputs } from './destinations';
import { statusOf } from './exit-status';
import type { Findings, Note, Report, ReportedRule, Summary } from './report';

export interface Outcome {
  readonly findings: Findings;
  readonly baselineOf: BaselineOf;
  /** Why the run cannot say that nothing was found. */
  readonly problems?: readonly Note[];
  /** `pretty` and `remarks` state the problems, so stderr need not. */
  readonly statesProblems?: boolean | undefined;
  /** It ended early, so its findings are no baseline. */
  readonly hasStopped?: boolean;
  /** Joins the findings of one cause, after the baseline has applied to each. */
  readonly fold?: ((findings: Findings) => Findings) | undefined;
  /** The summary line. */
  conclusion(summary: Summary, report: Report): string;
  /** What follows that line on stderr, where the format has no room for it. */
  readonly remarks?: (report: Report) => readonly string[];
  pretty(report: Report, colours: Colours): string;
  /** The last line of `pretty` in a file. On stdout the command writes its own. */
  readonly next?: ((report: Report) => string) | undefined;
  json(report: Report): string;
}

export interface Reporter {
  readonly asked: Asked;
  /** The baselines of these files: that of the flags, or else those of their configurations. */
  baselinesOf(opened: RunWorkspace | undefined, paths: readonly string[]): Promise<BaselineOf>;
  /** The report of these findings, without a conclusion. It writes nothing, unless there is `--write-baseline`. */
  preview(outcome: Pick<Outcome, 'findings' | 'baselineOf' | 'fold' | 'problems'>): Report;
  /** Writes the report to the files that the flags name, and in `format`, if there is one, to stdout. */
  write(outcome: Outcome, format: FormatName | undefined): { readonly report: Report; readonly status: ExitStatus };
}

/** Checks the flags before the run. `rules` are those that the command reports, and `failOn` is the default of `--fail-on`. */
export function openReporter(
  parsed: Parsed,
  host: Host,
  command: ReportingCommand,
  rules: readonly ReportedRule[],
  failOn?: Severity,
): Reporter {
  const start = performance.now();
  const reporting = readReporting(parsed, host, command, failOn);
  const givenBaseline = baselineOfFlags(reporting, host.cwd);
  const preview: Reporter['preview'] = ({ findings, baselineOf, fold = (all) => all, problems = [] }) => {
    // A run sees only its own scenarios or logs, so it cannot say that a finding of the baseline is gone.
    const compared = compare(findings, new Map(), [], reporting, baselineOf, host);
    const counts = { files: findings.results.length, skipped: 0, incomplete: 0, templates: 0, nothingToCheck: 0 };
    return { ...reportOf(counts, { ...compared, findings: fold(compared.findings) }, problems, start, reporting, host), rules };
  };
  return {
    asked: { levels: parseLevels(parsed.values('rule'), rules) },
    baselinesOf: async (opened, paths) =>
      givenBaseline ?? (opened ? configuredBaselines(opened.workspace, paths, host.cwd) : () => undefined),
    preview,
    write(
      { findings, baselineOf, problems = [], statesProblems, hasStopped, fold, conclusion, remarks = () => [], pretty, next, json },
      format,
    ) {
      if (reporting.writeBaseline !== undefined && hasStopped) throw new Failure('the run stopped early, so no baseline was written.');
      const counted = preview({ findings, baselineOf, fold, problems });
      const report = { ...counted, conclusion: conclusion(counted.summary, counted) };
      const textOf = (name: FormatName, colours: Colours) => ({ ...formats, pretty, json })[name](report, colours);

      for (const { path: file, position, message } of statesProblems ? [] : problems)
        host.note(position ? `${file}:${position.line}: ${message}` : message);
      if (format !== undefined) host.stdout.write(textOf(format, coloursFor(host.stdout, host.env)));
      if (format !== undefined && format !== 'pretty') host.note([report.conclusion, ...remarks(report)].join('\n'));
      writeOutputs(reporting, host, (name) => textOf(name, plain) + (name === 'pretty' && next ? `${next(report)}\n` : ''));
      // A failure that was shown stands, whatever else could not run.
      return { report, status: statusOf({ ...report, notes: [] }, reporting.failOn) || (problems.length > 0 ? 2 : 0) };
    },
  };
}

/** The workspace of a directory, with `--config`. A configuration that is not valid is a Failure. */
export async function openConfigured(parsed: Parsed, directory: string, cwd: string): Promise<RunWorkspace> {
  const opened = await openWorkspace(cwd, [directory], { configuration: parsed.value('config') });
  const manifest = { file: path.resolve(cwd, directory, 'mix.exs'), shown: 'mix.exs', named: true };
  await targetOf(manifest, opened.workspace, { levels: new Map() }, cwd);
  return opened;
}
