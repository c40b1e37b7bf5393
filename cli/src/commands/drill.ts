/** `netsplit drill`: cut, kill and restart a real cluster of the application, and report what does not recover. */

import { isFor } from '../../../core/lab/advice';
import { drillScenarios } from '../../../core/lab/drill-scenarios';
import { labOptions } from '../../../core/lab/options';
import type { DrillProgress, ScenarioSoFar } from '../../../lab/drill/result';
import type { DrillSpec } from '../../../lab/drill/spec';
import type { ScenarioName } from '../../../lab/history/drill';
import type { FunctionSurvey } from '../../../lab/history/traffic';
import { askToExplore, describeFunctionsToExplore } from '../drill/consent';
import { draftOfFinding } from '../drill/draft';
import { openEarlyResults } from '../drill/early-results';
import { readHistory } from '../drill/files';
import { judgeDrill, withPossibleCauses } from '../drill/findings';
import { runFromTests } from '../drill/from-tests/run';
import { jsonDrill } from '../drill/json';
import {
  checkFindingFlags,
  checkFromTestsFlags,
  checkRenderFlags,
  drillFilesOf,
  readExploreOptions,
  readExpressions,
  readOverrides,
} from '../drill/options';
import { findCauseCandidates } from '../drill/possible-causes';
import { reportDrills } from '../drill/report';
import { untestedFindingNotes } from '../drill/untested-findings';
import { resultView } from '../drill/view';
import { createPathFormatter } from '../files/shown-paths';
import { type LabCommandContext, labCommand } from '../lab/command';
import { readRunOptions, sharedLabFlags } from '../lab/flags';
import { writeEvent } from '../lab/progress';
import { runInLab } from '../lab/run';
import { formatHelpColumns, type ParsedArguments } from '../options/arguments';
import { flagsAndExitStatusHelp } from '../options/shared-flags';
import type { ExitStatus, Host } from '../terminal/host';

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

${flagsAndExitStatusHelp(labOptions.drill, sharedLabFlags)}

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
  flags: { ...labOptions.drill, ...sharedLabFlags },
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
  const finished = ({ history }: Extract<DrillProgress, { type: 'finished' }>) => {
    const untested = untestedFindingNotes([history], candidates ?? [], shown);
    const judged = withPossibleCauses(
      judgeDrill(draft?.placed(history) ?? history, root, lab),
      candidates ?? [],
      root,
      shown,
      lab,
      untested,
    );
    return { scenario: (isFor('editor') ? resultView : jsonDrill)(judged, shown) };
  };
  const early = openEarlyResults(parsed, host, root, labRun);
  const onResult = early && ((soFar: ScenarioSoFar) => early.show({ ...soFar, history: draft?.placed(soFar.history) ?? soFar.history }));
  const result = await runInLab(parsed, host, labRun, { finished }, (options) => {
    const explore = choice && {
      ...choice,
      confirm: (survey: FunctionSurvey) => confirmExploration(survey, parsed, host, root, options.signal),
    };
    return lab.drill(planner, { ...asked, ...options, explore, onResult }).finally(early?.flushed);
  });
  if (parsed.has('explore-list')) return 0;
  const ran = draft ? { root: result.root, histories: result.histories.map(draft.placed) } : result;
  return reportDrills({ ...ran, candidates, draft }, parsed, host, labRun);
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
