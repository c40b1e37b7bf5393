import { frontEnds, isFor } from '../../../core/lab/advice';
import type { LabTool } from '../../../core/lab/options';
import { frontEndName } from '../../../core/lab/variables';
import { labRules } from '../../../core/lint/lab-rules';
import type { RunView } from '../../../core/picture/view';
import { capitalize } from '../../../core/text/words';
import type { BlockedAccess } from '../../../lab/history/fence';
import type { Place } from '../../../lab/history/place';
import type * as Lab from '../../../lab/index';
import { type Command, type CommandDefinition, defineCommand } from '../commands/command';
import { Failure } from '../failure';
import { createPathFormatter, type PathFormatter, relativePath } from '../files/shown-paths';
import { formatOf, type ParsedArguments } from '../options/arguments';
import { outputNameByFlag } from '../options/output-paths';
import { type Description, openConfiguredWorkspace, openReporter } from '../output/publish-findings';
import { describeFindings, describeNote, type Findings, findingsOf, type ProblemNote, type Report } from '../output/report';
import type { ExitStatus, Host } from '../terminal/host';
import { oneLine } from '../terminal/text';
import { findingsFrom, type RunOccurrences } from './findings';
import { type LabFormat, labFormats } from './flags';
import { ignoreFilterAdviceIn } from './ignore-filter';
import { withLab } from './load';
import { type MixFiles, openMixFiles } from './mix-files';
import type { NextStepContext } from './next-command';
import { paint } from './paint';
import { writeEvent } from './progress';
import { type LabProject, projectAndFiles } from './project';
import { maskJson, withMaskedNotes } from './secrets';
import { abbreviateList } from './summary';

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
  /** Whether the view already includes the problems, so that they are not repeated on stderr. */
  readonly statesProblems?: boolean;
  /** Whether the view's verdict only counts what ran, so that the number of findings goes before it. */
  readonly countsFindings?: boolean;
  /** Writes the files of `--save`, and returns the display paths of the new ones. */
  save?(report: Report): readonly string[];
  view(report: Report, shown: PathFormatter, ending: NextStepContext): RunView;
  json(report: Report, shown: PathFormatter): object;
}

/** The context that `race`, `drill` and `verify` receive along with their flags. */
export interface LabCommandContext {
  readonly lab: typeof Lab;
  readonly mix: MixFiles;
  readonly project: LabProject;
  /** What the fence has blocked so far. */
  readonly blocked: BlockedAccess[];
  /** Warns that a file is not run, because its name ends in neither `.race.exs` nor `.drill.exs`. */
  noteMisnamed(file: string): void;
  /** Builds the report without printing it. Writes no file, except the baseline with `--write-baseline`. */
  preview(outcome: RunOccurrences & Pick<LabOutcome, 'fold'>): Promise<Report>;
  /** Writes the report to stdout and to the files that the flags name. */
  report(outcome: LabOutcome): Promise<{ readonly report: Report; readonly status: ExitStatus }>;
}

interface LabCommand extends Omit<CommandDefinition, 'run'> {
  readonly name: LabTool;
  run(parsed: ParsedArguments, host: Host, run: LabCommandContext): Promise<ExitStatus>;
}

export function labCommand({ name, run, ...definition }: LabCommand): Command {
  return defineCommand({
    ...definition,
    async run(parsed, unmasked) {
      const host = withMaskedNotes(unmasked);
      const format = formatOf(parsed, labFormats, 'pretty');
      const frontEnd = frontEnds.find((each) => each === host.env[frontEndName]) ?? 'terminal';
      const values = [...parsed.positionals, ...Object.keys(definition.flags).flatMap(parsed.values)];
      const typed = frontEnd === 'editor' ? parsed.args : values;
      const audience = { frontEnd, command: name, isFromTests: parsed.has('from-tests'), typed };
      try {
        return await withLab(host, audience, async (lab) => {
          const mix = await openMixFiles();
          const { project, files } = projectAndFiles(parsed, host.cwd, lab, mix);
          const blocked: BlockedAccess[] = [];
          const reporter = await openLabReporter(name, parsed, files, format, project, host, blocked);
          const noteMisnamed = (file: string) =>
            host.note(`${relativePath(host.cwd, file)} is not run: its name ends in neither .race.exs nor .drill.exs.`);
          return run({ ...parsed, positionals: files }, host, { lab, mix, project, blocked, noteMisnamed, ...reporter });
        });
      } catch (error) {
        if (format === 'events' && error instanceof Failure) writeEvent(host, { type: 'error', message: error.message });
        throw error;
      }
    },
  });
}

function conclusionOf({ countsFindings, done, problems, unfinished }: LabOutcome, view: RunView, report: Report): string {
  const { verdict, whyInconclusive: why } = view;
  // Without a problem, the exit status is 0, which "Inconclusive" would contradict.
  const opening = why && (problems.length > 0 ? `Inconclusive: ${why}.` : `${capitalize(why)}.`);
  const sentences = (...rest: readonly string[]) => [opening, unfinished?.coverage, done, ...rest].filter(Boolean).join(' ');
  if (!countsFindings) return sentences(verdict);
  if (done) return sentences(describeFindings(report.summary, ' left', 'None'), 'Before the edits:', verdict);
  // Omit "No findings." from an inconclusive or unfinished run, because it would read like a pass.
  const isEmpty = findingsOf(report).length + report.summary.suppressed + report.summary.inBaseline === 0;
  return isEmpty && (why !== undefined || problems.length > 0 || unfinished)
    ? sentences(verdict)
    : sentences(describeFindings(report.summary), verdict);
}

async function openLabReporter(
  name: LabCommand['name'],
  parsed: ParsedArguments,
  files: readonly string[],
  format: LabFormat,
  project: LabProject,
  host: Host,
  blocked: readonly BlockedAccess[],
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
      ...(name !== 'verify' && { inconclusive: report.isInconclusive, conclusion: report.conclusion }),
    });
    const printed = format === 'events' || outcome.isReplaced ? undefined : format;
    let view: RunView | undefined;
    let saved: readonly string[] = [];
    let unsaved: unknown;
    const describe = (counted: Report): Description => {
      try {
        saved = outcome.save?.(counted) ?? [];
      } catch (error) {
        // A file that cannot be saved must not cost the run its report.
        unsaved = error;
      }
      const ending = {
        kind: name,
        parsed: { ...parsed, positionals: files },
        host,
        root: outcome.root,
        saved,
        isBlocked: blocked.length > 0,
      };
      const own = outcome.view(counted, shown, ending);
      const next = own.next && saved.length > 0 && isFor('terminal') ? `Saved ${abbreviateList(saved, 3)}. ${own.next}` : own.next;
      const whole = { ...own, verdict: conclusionOf(outcome, own, counted), next };
      view = whole;
      return {
        conclusion: whole.verdict,
        isInconclusive: own.whyInconclusive !== undefined,
        remarks: own.coverage,
        pretty: (report, colours) => paint(whole, { report, colours, width: host.stdout.columns || 140 }),
        json: (report) => `${JSON.stringify(maskJson(json(report)), null, 2)}\n`,
      };
    };
    const { statesProblems, hasStopped, keepsFiles, fold, unfinished } = outcome;
    const given = { problems, statesProblems, hasStopped, keepsFiles, fold, howToGoOn: unfinished?.next, describe };
    const written = write({ ...(await withBaselines(outcome)), ...given }, printed);
    if (keepsFiles && Object.keys(outputNameByFlag).some(parsed.has))
      host.note('the run was interrupted before it had a result, so no output file was written.');
    const said = problems.length > 0 && { problems: problems.map(({ message }) => message) };
    if (format === 'events') writeEvent(host, { type: 'report', ...json(written.report), ...said, ...(!isFor('terminal') && { view }) });
    if (unsaved) throw unsaved;
    if (printed !== 'pretty' || !view?.next) for (const file of saved) host.note(`saved ${file}.`);
    const advice = saved.length > 0 && name !== 'verify' && (await ignoreFilterAdviceIn(outcome.root, name));
    if (advice) host.note(advice);
    return written;
  };
  return { report, preview: async (outcome) => preview({ ...(await withBaselines(outcome)), fold: outcome.fold }) };
}
