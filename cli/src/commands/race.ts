/** `netsplit race`: interleaves and crashes calls of the application, and reports outcomes that no serial execution produces. */

import { isFor } from '../../../core/lab/advice';
import { labOptions } from '../../../core/lab/options';
import type { RunView } from '../../../core/picture/view';
import { maskValues } from '../../../core/text/mask';
import type { RaceEvent, RaceReport } from '../../../lab/race/result';
import { createPathFormatter } from '../files/shown-paths';
import { type LabCommandContext, type LabOutcome, labCommand } from '../lab/command';
import { sharedLabFlags } from '../lab/flags';
import { paint } from '../lab/paint';
import type { EventFormat } from '../lab/progress';
import { runInLab } from '../lab/run';
import { saveFiles } from '../lab/save';
import { hasResult } from '../lab/summary';
import type { ParsedArguments } from '../options/arguments';
import { flagsAndExitStatusHelp } from '../options/shared-flags';
import type { Report } from '../output/report';
import { failureToSave } from '../race/failure-to-save';
import { occurrencesOf, problemsOf, raceFindingsOf } from '../race/findings';
import { chooseFindingsToFix } from '../race/fix/choice';
import { readFixOptions } from '../race/fix/flags';
import { type FixRun, reportFixes } from '../race/fix/report';
import { createFindingMerger } from '../race/fold';
import { keepFullReport } from '../race/full-report';
import { jsonRace, jsonResult } from '../race/json';
import { nextStep } from '../race/next-command';
import { plannerOf, readRaceOptions } from '../race/options';
import { summarise, whyInconclusive } from '../race/summary';
import { unfinishedOf } from '../race/unfinished';
import { raceView, resultView, verboseRaceView } from '../race/view';
import { openLintWarnings } from '../race/warnings';
import type { ExitStatus, Host } from '../terminal/host';
import { noColours } from '../terminal/text';

const help = `Run two calls of your application in many interleavings, on real nodes, and report outcomes that no serial order has.
Also kill each call halfway, run it again, and report work that stays half done or is done twice.

Usage: netsplit race [FLAG…] --from-tests [TEST_FILE[:LINE]…]
       netsplit race [FLAG…] [FILE[:LINE]…]
       netsplit race [FLAG…] [--setup EXPR] --call EXPR [--call EXPR]… [--observe EXPR]

FILE is a race file or a directory of them (default: test/netsplit/**/*.race.exs), or the directory of a project.

This runs your code, with MIX_ENV=test unless MIX_ENV is set. Ecto Repos use a scratch database, and the project's
files change only in a copy. Programs, outside writes and other machines are blocked. This machine's services, such as
Redis, are real if MIX_ENV=test. Ctrl-C stops it and reports the results so far. docs/lab/race.md is the manual.

${flagsAndExitStatusHelp(labOptions.race, sharedLabFlags)}

Examples:
  netsplit race --from-tests --save
  netsplit race --from-tests --fix
  netsplit race
  netsplit race test/netsplit/shop.race.exs:12
  netsplit race --setup 'item = Shop.Fixtures.item(stock: 1)' --call 'Shop.buy(item.id)' --save
  netsplit race --call 'Prices.get(:tea)' --call 'Prices.set(:tea, 4)' --observe 'Prices.get(:tea)'
  netsplit race --from-tests --no-crashes
  netsplit race --shard 2/4 --time-budget 10m --format github
`;

export const race = labCommand({
  name: 'race',
  help,
  flags: { ...labOptions.race, ...sharedLabFlags },
  run,
});

const eventFormat: EventFormat<Extract<RaceEvent, { type: 'finished' }>> = {
  isFrequent: true,
  finished: ({ result, unchecked }, shown) => ({ scenario: (isFor('editor') ? resultView : jsonResult)(result, shown), unchecked }),
};

async function run(parsed: ParsedArguments, host: Host, labRun: LabCommandContext): Promise<ExitStatus> {
  const { lab, project } = labRun;
  const asked = readRaceOptions(parsed);
  const fixing = readFixOptions(parsed, host.cwd);
  const warnings = openLintWarnings(parsed.value('config'), host);
  const planner = plannerOf(parsed, labRun, host.cwd, () => warnings.functionsIn(project.requireRoot()));
  let tried: FixRun | undefined;
  const outcomeOf = async (ran: RaceReport): Promise<LabOutcome> => {
    const result = { ...ran, areCrashesOff: asked.crashes === false };
    const { unchecked } = result.checked;
    const problems = unchecked ? [{ message: unchecked }] : problemsOf(result, parsed.has('shard'));
    // A report that goes to a file may be read on another machine, so it stays whole.
    const isOnScreen =
      (parsed.value('format') ?? 'pretty') === 'pretty' && !parsed.values('output-file').some((value) => value.startsWith('pretty:'));
    return {
      root: result.root,
      occurrences: occurrencesOf(result),
      fold: await createFindingMerger(result, warnings, host.cwd),
      problems,
      unfinished: unfinishedOf(result, { parsed, host, root: result.root }),
      hasStopped: result.stopped !== undefined,
      keepsFiles: result.stopped === 'interrupted' && !result.results.some(hasResult),
      countsFindings: parsed.has('verbose'),
      save: (found) => (parsed.has('save') ? saveRaceFiles(tried?.found ?? found, result.root, host) : []),
      view(report, shown, ending) {
        const summary = summarise(result, report, tried?.found);
        const why = { whyInconclusive: whyInconclusive(summary, problems) };
        if (parsed.has('verbose')) return { ...verboseRaceView(summary, shown), ...why };
        const screen = { report, colours: noColours, width: host.stdout.columns || 140 };
        const keep = (full: RunView) => (isOnScreen ? keepFullReport(maskValues(paint(full, screen)), host.env) : undefined);
        return { ...raceView(summary, shown, keep), ...why, next: nextStep(summary, ending) };
      },
      json: (found, shown) => jsonRace(found, result, shown),
    };
  };
  const toFix =
    fixing &&
    (async (ran: RaceReport) => {
      // Setting `fixes` keeps the report from recommending `--fix`.
      const outcome = await outcomeOf({ ...ran, fixes: [] });
      const found = await labRun.preview(outcome);
      const chosen = chooseFindingsToFix(found, fixing, ran.root, host.note);
      tried = { fixing, outcome, found, field: 'race', chosen };
      return chosen;
    });
  const ran = await runInLab(parsed, host, labRun, eventFormat, (options) => lab.race(planner, { ...asked, ...options, toFix }));
  // A run without scenarios ends without calling `toFix`.
  if (!tried) await toFix?.(ran);
  return (tried ? await reportFixes(ran, tried, labRun, host) : await labRun.report(await outcomeOf(ran))).status;
}

/** Writes one race file for each finding, unless the finding already comes from a race file. */
function saveRaceFiles(report: Report, root: string, host: Host): readonly string[] {
  const files = raceFindingsOf(report).flatMap(({ finding }) => {
    if (finding.occurrences.some(({ source }) => source.scenario.place?.path.endsWith('.race.exs'))) return [];
    const chosen = failureToSave(finding.occurrences.map(({ failure }) => failure));
    if (!chosen) return [];
    const { raceFile, whyNoRaceFile, place } = chosen;
    if (raceFile) return raceFile;
    const reason = whyNoRaceFile ?? 'the arguments of the calls cannot be written as Elixir source';
    host.note(`${createPathFormatter(host.cwd, root)(place.path)}:${place.line}: not saved, because ${reason}.`);
    return [];
  });
  return saveFiles('race', files, root, host);
}
