/** `netsplit drill`: cut, kill and restart a real cluster of the application, and report what does not recover. */

import { drillScenarios } from '../../../core/lint/drill-scenarios';
import type { DrillRun, ScenarioSoFar } from '../../../lab/drill/result';
import type { DrillSpec } from '../../../lab/drill/spec';
import type { ScenarioName } from '../../../lab/history/drill';
import type { FunctionSurvey } from '../../../lab/history/traffic';
import { askToExplore, describeFunctionsToExplore } from '../drill/consent';
import { type DraftedDrill, draftOfFinding } from '../drill/draft';
import { openEarlyResults } from '../drill/early-results';
import { historyText, readHistory, writeFileForFlag, writeTimelineToCache } from '../drill/files';
import { firstStopReason, judgeDrill, occurrencesOf, problemsOf, withPossibleCauses } from '../drill/findings';
import { runFromTests } from '../drill/from-tests/run';
import { jsonDrillReport } from '../drill/json';
import { sourceLinks } from '../drill/links';
import { nextStep } from '../drill/next-command';
import {
  checkFindingFlags,
  checkFromTestsFlags,
  checkRenderFlags,
  drillFilesOf,
  ownFlags,
  readExploreOptions,
  readExpressions,
  readOverrides,
} from '../drill/options';
import { type CauseCandidate, findCauseCandidates } from '../drill/possible-causes';
import { drillProgressFormatter } from '../drill/progress';
import { coverageGapsOf, formatSummary, verdictOf, whyInconclusive } from '../drill/summary';
import { coverageOf, describeScenarioTotals, formatDrill } from '../drill/text';
import { hasHeld, untestedFindingNotes } from '../drill/untested-findings';
import { createPathFormatter } from '../files/shown-paths';
import { type LabCommandContext, labCommand, type ReportWording } from '../lab/command';
import { readRunOptions, sharedLabFlags } from '../lab/flags';
import { type NextStepContext, printNextStep } from '../lab/next-command';
import { writeEvent } from '../lab/progress';
import { runInLab } from '../lab/run';
import { saveFiles } from '../lab/save';
import { holdsSecret } from '../lab/secrets';
import { hasResult } from '../lab/summary';
import { formatHelpColumns, type ParsedArguments } from '../options/arguments';
import { flagsAndExitStatusHelp } from '../options/shared-flags';
import type { ExitStatus, Host } from '../terminal/host';
import { oneLine } from '../terminal/text';

const help = `Run your application as a cluster of real nodes, cut it, kill and restart its nodes, and report what does not recover.
Or run your tests with their steps on two nodes, and report state that only one node has.

Usage: netsplit drill [FLAG…] --from-tests [TEST_FILE[:LINE]…]
       netsplit drill [FLAG…] [FILE[:LINE]…]
       netsplit drill [FLAG…] --finding PATH:LINE
       netsplit drill [FLAG…] [--setup EXPR] [--observe EXPR] [--write EXPR] [--at-most-one EXPR]… [--eventually EXPR]…
       netsplit drill [FLAG…] --put EXPR --get EXPR [--consistency LEVEL]
       netsplit drill [FLAG…] [--explore] [--from REF]
       netsplit drill [FLAG…] --render HISTORY

FILE is a drill file or a directory of them (default: test/netsplit/**/*.drill.exs), or the directory of a project.
Without drill files, it watches the applications, cluster-wide names and membership through all scenarios.
Flags override what a drill file says.

This runs your code, with MIX_ENV=dev unless MIX_ENV is set, and with MIX_ENV=test for --from-tests. Ecto Repos use a
scratch database, and the project's files change only in a copy. Programs, outside writes and other machines are blocked,
and so are this machine's services unless MIX_ENV=test. Ctrl-C stops it and reports the results so far.
docs/lab/drill.md is the manual.

Scenarios:
${formatHelpColumns(Object.entries(drillScenarios satisfies Record<ScenarioName, string>))}

${flagsAndExitStatusHelp(ownFlags, sharedLabFlags)}

Examples:
  netsplit drill --from-tests
  netsplit drill --from-tests --scenario rolling test/shop_web
  netsplit drill
  netsplit drill --finding lib/shop/room.ex:12 --save
  netsplit drill --explore --save
  netsplit drill --from origin/main --explore
  netsplit drill --scenario cut --scenario kill --repeat 5
  netsplit drill --split 3,2 --scenario cut --at-most-one 'Shop.Election.leader?()' --save
  netsplit drill --scenario kill --eventually 'Shop.gateways() -- [node() | Node.list()] == []'
  netsplit drill --setup 'game = Games.start()' --observe 'Games.score(game)'
  netsplit drill --write 'Shop.add(i)' --observe 'Shop.all()' --html drill.html --history drill.json
  netsplit drill --scenario cut --put 'Prices.put(key, i)' --get 'Prices.get(key)' --consistency linearizable
  netsplit drill --render drill.json --format sarif
`;

export const drill = labCommand({
  name: 'drill',
  help,
  flags: { ...ownFlags, ...sharedLabFlags },
  run,
});

async function run(parsed: ParsedArguments, host: Host, labRun: LabCommandContext): Promise<ExitStatus> {
  checkFromTestsFlags(parsed);
  if (parsed.has('from-tests')) return runFromTests(parsed, host, labRun);
  const { lab, project } = labRun;
  const { cwd } = host;
  const saved = parsed.value('render');
  if (saved !== undefined) checkRenderFlags(parsed);
  checkFindingFlags(parsed);
  const overrides = readOverrides(parsed);
  const spec: DrillSpec = { ...readExpressions(parsed), ...overrides };
  const choice = readExploreOptions(parsed);
  const asked = { ...readRunOptions(parsed), overrides, serial: parsed.has('serial') };
  // A history can be rendered outside its project. Its paths are then shown as they were recorded.
  if (saved !== undefined)
    return reportDrills({ root: project.root ?? project.directory, histories: await readHistory(saved, cwd, lab) }, parsed, host, labRun);

  const draft = parsed.has('finding') ? await draftOfFinding(parsed, project.requireRoot(), host) : undefined;
  const files = draft ? [draft.argument] : drillFilesOf(parsed, labRun, cwd);
  const planner = files.length > 0 ? lab.planDrillFiles(files) : lab.planExpressions(spec);
  const root = project.requireRoot();
  // With `--format events`, lint first: each drill is reported as it ends, and linting then would delay those still running.
  const candidates = parsed.value('format') === 'events' ? await findCauseCandidates(root, parsed.value('config'), host) : undefined;
  const shown = createPathFormatter(cwd, root);
  const narration = drillProgressFormatter((history) => {
    const untested = untestedFindingNotes([history], candidates ?? [], shown);
    return withPossibleCauses(judgeDrill(draft?.placed(history) ?? history, root, lab), candidates ?? [], root, shown, lab, untested);
  });
  const early = openEarlyResults(parsed, host, root, labRun);
  const onResult = early && ((soFar: ScenarioSoFar) => early.show({ ...soFar, history: draft?.placed(soFar.history) ?? soFar.history }));
  const result = await runInLab(parsed, host, root, narration, (options) => {
    const explore = choice && {
      ...choice,
      confirm: (survey: FunctionSurvey) => confirmExploration(survey, parsed, host, root, options.signal),
    };
    return lab.drill(planner, { ...asked, ...options, explore, onResult }).finally(early?.flushed);
  });
  if (parsed.has('explore-list')) return 0;
  return reportDrills(
    draft ? { root: result.root, histories: result.histories.map(draft.placed) } : result,
    parsed,
    host,
    labRun,
    candidates,
    draft,
  );
}

/**
 * Prints the list for `--explore`, even with `--no-progress`, and asks for consent. Returns false for `--explore-list`, which runs nothing.
 */
async function confirmExploration(
  survey: FunctionSurvey,
  parsed: ParsedArguments,
  host: Host,
  root: string,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const [format, onlyLists] = [parsed.value('format'), parsed.has('explore-list')];
  if (format === 'events') writeEvent(host, { type: 'message', text: describeFunctionsToExplore(survey) });
  else if (onlyLists) host.stdout.write(`${format === 'json' ? JSON.stringify(survey, null, 2) : describeFunctionsToExplore(survey)}\n`);
  else host.note(describeFunctionsToExplore(survey));
  if (!onlyLists) await askToExplore(survey, root, host, signal);
  return !onlyLists;
}

async function reportDrills(
  { root, histories, specs = [] }: DrillRun,
  parsed: ParsedArguments,
  host: Host,
  { lab, report: reporter }: LabCommandContext,
  known?: readonly CauseCandidate[],
  draft?: DraftedDrill,
): Promise<ExitStatus> {
  const verdicts = histories.map((history) => judgeDrill(history, root, lab));
  const isInterrupted = !parsed.has('render') && histories.some(({ stopped }) => stopped?.why === 'interrupted');
  const keepsFiles = isInterrupted && !verdicts.some(({ result }) => result.scenarios.some(hasResult));
  const unwritten = keepsFiles ? [] : writeFileForFlag(parsed, 'history', () => historyText(histories), host.cwd);
  const hasFailed = verdicts.some(({ result }) => result.failures.length > 0);
  const lastHeld = parsed.has('render') || draft || isInterrupted ? undefined : verdicts.filter(({ result }) => hasHeld(result)).at(-1);
  if (isInterrupted && hasFailed && !known) host.note('Stopped. Linting the project for possible causes of the failures.');
  const candidates = known ?? (hasFailed || lastHeld ? await findCauseCandidates(root, parsed.value('config'), host, hasFailed) : []);
  const shownPath = createPathFormatter(host.cwd, root);
  const untested = untestedFindingNotes(histories, candidates, shownPath);
  const drills = verdicts.map((verdict) =>
    withPossibleCauses(verdict, candidates, root, shownPath, lab, verdict === lastHeld ? untested : []),
  );
  const results = drills.map(({ result }) => result);
  const html = () =>
    lab.htmlOf(
      drills.map(({ picture }) => picture()),
      sourceLinks(host, root),
    );
  const undrawn = keepsFiles ? [] : writeFileForFlag(parsed, 'html', html, host.cwd);
  const written = !keepsFiles && undrawn.length === 0 ? parsed.value('html') : undefined;
  const timeline = hasFailed && host.stdout.isTTY && !parsed.has('html') ? writeTimelineToCache(html(), root, host.env) : written;
  const pointer = timeline ? [`Timeline: ${oneLine(timeline)}`] : [];
  const drafted = draft?.saved === undefined ? undefined : [draft.saved];
  const long: ReportWording = {
    ran: describeScenarioTotals(results),
    coverage: () => [...coverageOf(results), ...pointer],
    pretty: (all, shown, colours) => formatDrill(all, drills, shown, colours) + pointer.map((line) => `${line}\n`).join(''),
  };
  const short: ReportWording = {
    ran: (all) => verdictOf(all, results),
    coverage: () => [...coverageGapsOf(results), ...pointer],
    pretty: (all, shown, colours) => formatSummary(all, drills, shown, colours, timeline),
    next: (all) => oneLine(nextStep(all, drills, { kind: 'drill', parsed, host, root, saved: drafted ?? [] })),
  };
  // Events include the source of a drill that has no file yet, so that an editor can offer to save it.
  const unsaved = parsed.value('format') === 'events' && specs.find(({ place }) => !place);
  const problems = problemsOf(drills, parsed.has('shard'));
  const { report: found, status } = await reporter({
    root,
    isSaved: parsed.has('render'),
    occurrences: occurrencesOf(drills),
    problems: [...problems, ...unwritten, ...undrawn],
    whyInconclusive: (all) => whyInconclusive(all, results, problems),
    hasStopped: firstStopReason(drills) !== undefined,
    keepsFiles,
    ...(parsed.has('verbose') ? long : short),
    json: (all, shown) => ({
      ...jsonDrillReport(all, drills, shown),
      ...(unsaved && !holdsSecret(lab.drillFileOf(unsaved)) && { drillFile: lab.drillFileOf(unsaved) }),
    }),
  });
  const saved = drafted ?? (parsed.has('save') ? saveFiles('drill', specs.map(lab.drillFileOf), root, host) : []);
  const ending: NextStepContext = { kind: 'drill', parsed, host, root, saved };
  printNextStep(nextStep(found, drills, ending), ending);
  return status;
}
