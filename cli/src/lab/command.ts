/** The frame of `race` and `drill`: checks the reporting flags before the long run, and reports its failures as `check` reports findings. */
import path from 'node:path';
import { labRules } from '../../../core/lint/lab-rules';
import type { Place } from '../../../lab/history/place';
import { choiceOf, type Parsed } from '../arguments';
import { readBaseline } from '../baseline';
import { type Command, type Definition, defineCommand } from '../commands/command';
import { Failure } from '../failure';
import { targetOf } from '../files';
import { type FormatName, formats } from '../format/formats';
import type { ExitStatus, Host } from '../host';
import type { Note, Report } from '../report';
import { compare, readReporting, reportOf, statusOf, writeOutputs } from '../reporting';
import { parseLevels } from '../settings';
import { type Colours, coloursFor, plain } from '../terminal';
import { createWitness } from '../witness';
import { openWorkspace } from '../workspace';
import { findingsFrom, type Occurrences, type Shown, shownFrom } from './findings';
import { type LabFormat, labFormats } from './flags';
import { writeEvent } from './progress';
import { checkWritable } from './save';
import { describeFindings } from './text';

/** Why a run cannot say that nothing was found. */
export interface Problem {
  readonly message: string;
  readonly place?: Place | undefined;
}

export interface Outcome extends Occurrences {
  readonly problems: readonly Problem[];
  readonly hasStopped: boolean;
  /** What ran, as a sentence that follows the number of findings. */
  readonly ran: string;
  /** What was and was not covered, for stderr, where the format has no room for it. */
  coverage(shown: Shown): readonly string[];
  pretty(report: Report, shown: Shown, colours: Colours): string;
  json(report: Report, shown: Shown): object;
}

/** Writes the report of a run to stdout and to the files that the flags name. */
export type Reporter = (outcome: Outcome) => Promise<{ readonly report: Report; readonly status: ExitStatus }>;

interface LabCommand extends Omit<Definition, 'run'> {
  run(parsed: Parsed, host: Host, reporter: Reporter): Promise<ExitStatus>;
}

export function labCommand({ run, ...definition }: LabCommand): Command {
  return defineCommand({
    ...definition,
    async run(parsed, host) {
      const format = choiceOf(parsed, 'format', labFormats, 'pretty');
      try {
        return await run(parsed, host, await openReporter(parsed, format, host));
      } catch (error) {
        if (format === 'events' && error instanceof Failure) writeEvent(host, { type: 'error', message: error.message });
        throw error;
      }
    },
  });
}

async function openReporter(parsed: Parsed, format: LabFormat, host: Host): Promise<Reporter> {
  const start = performance.now();
  const { cwd } = host;
  const reporting = readReporting(parsed, host);
  const baseline = reporting.baseline === undefined ? undefined : readBaseline(reporting.baseline, cwd, createWitness());
  const asked = { levels: parseLevels(parsed.values('rule'), labRules) };
  // An invalid configuration or path should not show only after a long run.
  for (const output of reporting.outputs) checkWritable('the report', output.path, cwd);
  if (reporting.writeBaseline !== undefined) checkWritable('the baseline', reporting.writeBaseline, cwd);
  const opened = await openWorkspace(cwd, [], { configuration: parsed.value('config') });
  await targetOf({ file: path.join(cwd, 'mix.exs'), shown: 'mix.exs', named: true }, opened.workspace, asked, cwd);

  return async (outcome) => {
    const shown = shownFrom(cwd, outcome.root);
    const all = await findingsFrom(outcome, opened, asked, cwd);
    if (reporting.writeBaseline !== undefined && outcome.hasStopped)
      throw new Failure('the run stopped early, so no baseline was written.');
    // A run sees only its own scenarios, so it cannot say that a finding of the baseline is gone.
    const compared = compare(all, new Map(), [], reporting, baseline, host);
    const counts = { files: all.results.length, skipped: 0, incomplete: 0, templates: 0, nothingToCheck: 0 };
    const notes = outcome.problems.map(
      ({ message, place }): Note => ({
        path: shown(place?.path ?? 'mix.exs'),
        ...(place && { position: { line: place.line, column: 1 } }),
        message,
        fatal: true,
      }),
    );
    const counted = { ...reportOf(counts, compared, notes, start, reporting, host), rules: labRules };
    const report: Report = { ...counted, conclusion: `${describeFindings(counted)} ${outcome.ran}` };

    const textOf = (name: FormatName, colours: Colours): string => {
      if (name === 'json') return `${JSON.stringify(outcome.json(report, shown), null, 2)}\n`;
      return name === 'pretty' ? outcome.pretty(report, shown, colours) : formats[name](report, colours);
    };
    for (const { path: file, position, message } of notes) host.note(position ? `${file}:${position.line}: ${message}` : message);
    if (format === 'events') writeEvent(host, { type: 'report', ...outcome.json(report, shown) });
    else host.stdout.write(textOf(format, coloursFor(host.stdout, host.env)));
    if (format !== 'pretty' && format !== 'events') host.note([report.conclusion, ...outcome.coverage(shown)].join('\n'));
    writeOutputs(reporting, host, (name) => textOf(name, plain));
    // A failure that was shown stands, whatever else could not run.
    return { report, status: statusOf({ ...report, notes: [] }, reporting.failOn) || (notes.length > 0 ? 2 : 0) };
  };
}
