import { labRules } from '../../../core/lint/lab-rules';
import { capitalize } from '../../../core/text/words';
import type { Place } from '../../../lab/history/place';
import type * as Lab from '../../../lab/index';
import { type Command, type CommandDefinition, defineCommand } from '../commands/command';
import { Failure } from '../failure';
import { createPathFormatter, type PathFormatter, relativePath } from '../files/shown-paths';
import { formatOf, type ParsedArguments } from '../options/arguments';
import { outputNameByFlag } from '../options/output-paths';
import { openConfiguredWorkspace, openReporter } from '../output/publish-findings';
import { describeFindings, describeNote, type Findings, type ProblemNote, type Report } from '../output/report';
import type { ExitStatus, Host } from '../terminal/host';
import { type Colours, oneLine } from '../terminal/text';
import { findingsFrom, type RunOccurrences } from './findings';
import { type LabFormat, labFormats } from './flags';
import { withLab } from './load';
import { writeEvent } from './progress';
import { type LabProject, projectAndFiles } from './project';
import { maskJson, withMaskedNotes } from './secrets';

/** A reason that a run cannot count as a pass, even without findings. */
export interface Problem {
  readonly message: string;
  readonly place?: Place | undefined;
}

export interface LabOutcome extends RunOccurrences {
  readonly problems: readonly Problem[];
  readonly hasStopped: boolean;
  /** Whether the run was interrupted before it had a result. The output files then keep what an earlier run wrote. */
  readonly keepsFiles: boolean;
  /** Set if the time budget ended the run. `coverage` then opens the conclusion, and `next` says how to run the rest. */
  readonly unfinished?: { readonly coverage: string; readonly next: string } | undefined;
  /** Merges findings that share a cause. Runs after suppression comments and the baseline have been applied. */
  readonly fold?: (findings: Findings) => Findings;
  /** A sentence on the fixes that were applied, printed before the number of remaining findings. */
  readonly done?: string;
  /** Whether the command prints something else, such as a diff, instead of the report. Output files are still written. */
  readonly isReplaced?: boolean;
  /** Whether `pretty` and `coverage` already include the problems, so that they are not repeated on stderr. */
  readonly statesProblems?: boolean;
  /**
   * The report's closing sentence. A string describes what ran, and is printed after the number of findings. A function returns a verdict,
   * which replaces that number.
   */
  readonly ran: string | ((report: Report) => string);
  /** Returns why the run could not tell, which then opens the conclusion. Undefined if it passed, or reports a failure. */
  whyInconclusive?(report: Report): string | undefined;
  /** Returns notes on what the run did and did not cover. They go to stderr if the format has no room for them. */
  coverage(shown: PathFormatter, report: Report): readonly string[];
  pretty(report: Report, shown: PathFormatter, colours: Colours): string;
  /** Returns the next-step advice for a report that is written to a file. */
  next?(report: Report): string;
  json(report: Report, shown: PathFormatter): object;
}

/** The part of an outcome that `--verbose` changes. */
export type ReportWording = Pick<LabOutcome, 'ran' | 'coverage' | 'pretty' | 'next'>;

/** The context that `race`, `drill` and `verify` receive along with their flags. */
export interface LabCommandContext {
  readonly lab: typeof Lab;
  readonly project: LabProject;
  /** Warns that a file is not run, because its name ends in neither `.race.exs` nor `.drill.exs`. */
  noteMisnamed(file: string): void;
  /** Builds the report without printing it. Writes no file, except the baseline with `--write-baseline`. */
  preview(outcome: RunOccurrences & Pick<LabOutcome, 'fold'>): Promise<Report>;
  /** Writes the report to stdout and to the files that the flags name. */
  report(outcome: LabOutcome): Promise<{ readonly report: Report; readonly status: ExitStatus }>;
}

interface LabCommand extends Omit<CommandDefinition, 'run'> {
  readonly name: 'race' | 'drill' | 'verify';
  run(parsed: ParsedArguments, host: Host, run: LabCommandContext): Promise<ExitStatus>;
}

export function labCommand({ name, run, ...definition }: LabCommand): Command {
  return defineCommand({
    ...definition,
    async run(parsed, unmasked) {
      const host = withMaskedNotes(unmasked);
      const format = formatOf(parsed, labFormats, 'pretty');
      try {
        return await withLab(host, async (lab) => {
          const { project, files } = projectAndFiles(parsed, host.cwd, lab);
          const reporter = await openLabReporter(name, parsed, format, project, host);
          const noteMisnamed = (file: string) =>
            host.note(`${relativePath(host.cwd, file)} is not run: its name ends in neither .race.exs nor .drill.exs.`);
          return run({ ...parsed, positionals: files }, host, { lab, project, noteMisnamed, ...reporter });
        });
      } catch (error) {
        if (format === 'events' && error instanceof Failure) writeEvent(host, { type: 'error', message: error.message });
        throw error;
      }
    },
  });
}

function conclusionOf({ ran, done, problems, whyInconclusive, unfinished }: LabOutcome, report: Report): string {
  const why = whyInconclusive?.(report);
  // Without a problem, the exit status is 0, which "Inconclusive" would contradict.
  const opening = why && (problems.length > 0 ? `Inconclusive: ${why}.` : `${capitalize(why)}.`);
  const sentences = (...rest: readonly (string | undefined)[]) => [opening, unfinished?.coverage, done, ...rest].filter(Boolean).join(' ');
  if (typeof ran !== 'string') return sentences(ran(report));
  const found = describeFindings(report.summary);
  if (done) return sentences(found.replace(/^No findings/, 'None').replace(/(?: \([^()]*\))?\.$/, ' left$&'), ran);
  // Omit "No findings." from an inconclusive or unfinished run, because it would read like a pass.
  return (why !== undefined || problems.length > 0 || unfinished) && found === 'No findings.' ? sentences(ran) : sentences(found, ran);
}

async function openLabReporter(
  name: LabCommand['name'],
  parsed: ParsedArguments,
  format: LabFormat,
  project: LabProject,
  host: Host,
): Promise<Pick<LabCommandContext, 'preview' | 'report'>> {
  const { cwd } = host;
  // The name only selects the entries that `--write-baseline` replaces, and `verify` lacks that flag.
  const { asked, baselinesOf, preview, write } = openReporter(parsed, host, name === 'verify' ? 'race' : name, labRules);
  const opened = await openConfiguredWorkspace(parsed, project.directory, cwd);
  for (const note of opened.notes) host.note(oneLine(describeNote(note)));
  // A broken baseline must fail before the run, which can take minutes.
  await baselinesOf(opened, [`${project.directory}/mix.exs`]);
  const withBaselines = async (outcome: RunOccurrences) => {
    const findings = await findingsFrom(outcome, opened, asked, cwd);
    const paths = findings.results.map(({ path }) => path);
    return { findings, baselineOf: await baselinesOf(opened, paths) };
  };
  const report: LabCommandContext['report'] = async (outcome) => {
    const shown = createPathFormatter(cwd, outcome.root);
    const problems = outcome.problems.map(
      ({ message, place }): ProblemNote => ({
        path: shown(place?.path ?? 'mix.exs'),
        ...(place && { position: { line: place.line, column: 1 } }),
        message,
        fatal: true,
      }),
    );
    const json = (report: Report) => ({
      ...outcome.json(report, shown),
      ...(outcome.unfinished && { unfinished: outcome.unfinished }),
      ...(outcome.whyInconclusive && { inconclusive: report.isInconclusive, conclusion: report.conclusion }),
    });
    const written = write(
      {
        ...(await withBaselines(outcome)),
        problems,
        statesProblems: outcome.statesProblems,
        hasStopped: outcome.hasStopped,
        keepsFiles: outcome.keepsFiles,
        howToGoOn: outcome.unfinished?.next,
        fold: outcome.fold,
        conclusion: (_, counted) => conclusionOf(outcome, counted),
        isInconclusive: (counted) => outcome.whyInconclusive?.(counted) !== undefined,
        remarks: (report) => outcome.coverage(shown, report),
        pretty: (report, colours) => outcome.pretty(report, shown, colours),
        next: outcome.next,
        json: (report) => `${JSON.stringify(maskJson(json(report)), null, 2)}\n`,
      },
      format === 'events' || outcome.isReplaced ? undefined : format,
    );
    if (outcome.keepsFiles && Object.keys(outputNameByFlag).some(parsed.has))
      host.note('the run was interrupted before it had a result, so no output file was written.');
    const said = problems.length > 0 && { problems: problems.map(({ message }) => message) };
    if (format === 'events') writeEvent(host, { type: 'report', ...json(written.report), ...said });
    return written;
  };
  return { report, preview: async (outcome) => preview({ ...(await withBaselines(outcome)), fold: outcome.fold }) };
}
