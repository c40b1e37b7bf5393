/** `netsplit race`: run two calls of the application in every interleaving, and report what no serial order does. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { labRules } from '../../../core/lint/lab-rules';
import type { RaceFailure, RaceReport } from '../../../lab/race/result';
import { reasonOf } from '../../../server/src/disk.node';
import { choiceOf, describeFlags, type Parsed, parseArguments } from '../arguments';
import { readBaseline } from '../baseline';
import { folderOf } from '../cache';
import { Failure } from '../failure';
import { targetOf } from '../files';
import { type FormatName, formats } from '../format/formats';
import type { ExitStatus, Host } from '../host';
import { withLab } from '../lab';
import { relativePath } from '../paths';
import { findingsOfRace, isRaceFinding, type RaceFinding, shownFrom } from '../race/findings';
import { ignoreFilterAdvice } from '../race/ignore-filter';
import { jsonRace } from '../race/json';
import { flags, plannerOf, raceFormats, readRaceOptions } from '../race/options';
import { type Progress, shownProgress, streamedProgress, writeEvent } from '../race/progress';
import { conclusionOf, coverage, formatRace } from '../race/text';
import { findingsOf, type Note, type Report } from '../report';
import { compare, readReporting, reportOf, statusOf, writeOutputs } from '../reporting';
import { parseLevels } from '../settings';
import { type Colours, coloursFor, plain } from '../terminal';
import { createWitness } from '../witness';
import { openWorkspace } from '../workspace';
import { placeOf, writeFile } from '../write';
import type { Command } from './command';

const help = `Run two calls of your application in many interleavings, on real nodes, and report outcomes that no serial order has.

Usage: netsplit race [FLAG…] --from-tests [TEST_FILE[:LINE]…]
       netsplit race [FLAG…] [FILE[:LINE]…]
       netsplit race [FLAG…] [--setup EXPR] --call EXPR [--call EXPR]… [--observe EXPR]

FILE is a race file or a directory of them (default: test/netsplit/*.race.exs).

This runs your code, with MIX_ENV=test unless MIX_ENV is set. Ecto Repos use a scratch database; mail, HTTP calls and
other stores are real. Ctrl-C stops it and reports the results so far. docs/lab.md is the manual.

Flags:
${describeFlags(flags)}

Exit status: 0 no findings at or above --fail-on; 1 findings; 2 could not run, or could not tell.

Examples:
  netsplit race --from-tests --save
  netsplit race
  netsplit race test/netsplit/shop.race.exs:12
  netsplit race --setup 'item = Shop.Fixtures.item(stock: 1)' --call 'Shop.buy(item.id)' --save
  netsplit race --call 'Prices.get(:tea)' --call 'Prices.set(:tea, 4)' --observe 'Prices.get(:tea)'
  netsplit race --shard 2/4 --time-budget 10m --format github
`;

export const race: Command = { summary: 'run the application on real nodes, and show races happening', help, run };

async function run(args: readonly string[], host: Host): Promise<ExitStatus> {
  const parsed = parseArguments(args, flags);
  if (parsed.has('help')) {
    host.stdout.write(help);
    return 0;
  }
  const format = choiceOf(parsed, 'format', raceFormats, 'pretty');
  try {
    return await runAndReport(parsed, format, host);
  } catch (error) {
    if (format === 'events' && error instanceof Failure) writeEvent(host, { type: 'error', message: error.message });
    throw error;
  }
}

async function runAndReport(parsed: Parsed, format: FormatName | 'events', host: Host): Promise<ExitStatus> {
  const start = performance.now();
  const { cwd } = host;
  const reporting = readReporting(parsed, host);
  const baseline = reporting.baseline === undefined ? undefined : readBaseline(reporting.baseline, cwd, createWitness());
  const asked = { levels: parseLevels(parsed.values('rule'), labRules) };
  const opened = await openWorkspace(cwd, [], { configuration: parsed.value('config') });
  // An invalid configuration should not show only after a long run.
  await targetOf({ file: path.join(cwd, 'mix.exs'), shown: 'mix.exs', named: true }, opened.workspace, asked, cwd);

  const result = await runLab(parsed, format === 'events' ? streamedProgress(host) : shownProgress(host, parsed.has('no-progress')), host);
  const shown = shownFrom(cwd, result.root);
  const all = await findingsOfRace(result, opened, asked, cwd);
  const notes = problemsOf(result, parsed.has('shard'));
  if (reporting.writeBaseline !== undefined && result.stopped) throw new Failure('the run stopped early, so no baseline was written.');
  // A run sees only its own scenarios, so it cannot say that a finding of the baseline is gone.
  const compared = compare(all, new Map(), [], reporting, baseline, host);
  const counts = { files: all.results.length, skipped: 0, incomplete: 0, templates: 0, nothingToCheck: 0 };
  const located = notes.map((note) => ({ ...note, path: shown(note.path) }));
  const counted = { ...reportOf(counts, compared, located, start, reporting, host), rules: labRules };
  const report: Report = { ...counted, conclusion: conclusionOf(counted, result) };

  const textOf = (name: FormatName, colours: Colours): string => {
    if (name === 'json') return `${JSON.stringify(jsonRace(report, result, shown), null, 2)}\n`;
    return name === 'pretty' ? formatRace(report, result, shown, colours) : formats[name](report, colours);
  };
  for (const { path: file, position, message } of located) host.note(position ? `${file}:${position.line}: ${message}` : message);
  if (format === 'events') writeEvent(host, { type: 'report', ...jsonRace(report, result, shown) });
  else host.stdout.write(textOf(format, coloursFor(host.stdout, host.env)));
  if (format !== 'pretty' && format !== 'events') host.note([report.conclusion, ...coverage(result, shown)].join('\n'));
  writeOutputs(reporting, host, (name) => textOf(name, plain));
  if (parsed.has('save')) save(report, result.root, host);
  // A failure that was shown stands, whatever else could not run.
  return statusOf({ ...report, notes: [] }, reporting.failOn) || (notes.length > 0 ? 2 : 0);
}

function runLab(parsed: Parsed, progress: Progress, host: Host): Promise<RaceReport> {
  const options = readRaceOptions(parsed);
  return withLab(host, async (lab) => {
    const planner = plannerOf(parsed, lab, host.cwd);
    const controller = new AbortController();
    const interrupt = () => controller.abort(new Failure('interrupted before any scenario ran.'));
    // A second signal ends the process as usual; the nodes halt with it.
    process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
    // A parent with an IPC channel, such as the MCP server, has gone.
    process.once('disconnect', interrupt);
    if (process.connected === false) interrupt();
    try {
      const place = { cwd: host.cwd, env: host.env, cache: folderOf(host.env) };
      return await lab.race(planner, {
        ...options,
        ...place,
        signal: controller.signal,
        progress: progress.message,
        onEvent: progress.event,
      });
    } finally {
      process.off('SIGINT', interrupt).off('SIGTERM', interrupt).off('disconnect', interrupt);
      progress.clear();
    }
  });
}

/** Why the run cannot say that nothing was found. A recorded scenario that did not run is only counted. */
function problemsOf({ results, stopped }: RaceReport, isShard: boolean): readonly Note[] {
  const note = (message: string): Note => ({ path: 'mix.exs', message, fatal: true });
  const inconclusive = results.flatMap(({ status, reason = '', scenario: { name, place } }): readonly Note[] => {
    if (status !== 'inconclusive') return [];
    const problem = note(results.length > 1 ? `${name}: ${reason}` : reason);
    return [place ? { ...problem, path: place.path, position: { line: place.line, column: 1 } } : problem];
  });
  const missed = results.find(({ status, scenario }) => status === 'not-run' && (stopped !== 'time-budget' || !scenario.optional));
  const problems = [...inconclusive, ...(missed ? [note(`not all scenarios ran: ${missed.reason}`)] : [])];
  const isJudged = results.some(({ status }) => status === 'passed' || status === 'failed');
  if (problems.length > 0 || isJudged || (isShard && !stopped)) return problems;
  return [note(`no scenario could be judged${results[0] ? `: ${results[0].reason}` : '.'}`)];
}

/** One line can be at fault with several other calls, and a fix for one of them need not fix the others. */
function pairsOf({ failure, scenarios }: RaceFinding): readonly RaceFailure[] {
  const isHere = ({ rule, place }: RaceFailure) =>
    rule === failure.rule && place.path === failure.place.path && place.line === failure.place.line;
  const all = [failure, ...scenarios.flatMap(({ failures }) => failures.filter(isHere))];
  const pairOf = ({ calls }: RaceFailure) => [calls.a, calls.b].sort().join();
  return all.filter((one, index) => all.findIndex((other) => pairOf(other) === pairOf(one)) === index);
}

/** Writes a race file for each failing pair of calls. An existing file is never replaced. */
function save(report: Report, root: string, host: Host): void {
  const unsaved = findingsOf(report).flatMap(({ path: at, finding }) =>
    isRaceFinding(finding) && !finding.scenarios.some(({ scenario }) => scenario.place?.path.endsWith('.race.exs'))
      ? pairsOf(finding).map((failure) => ({ at, ...failure }))
      : [],
  );
  let hasSaved = false;
  for (const { at, raceFile, place } of unsaved) {
    if (!raceFile) {
      host.note(`${at}:${place.line}: not saved, because the arguments of the calls cannot be written as Elixir source.`);
      continue;
    }
    const numbered = (n: number) => path.join(root, 'test', 'netsplit', n === 1 ? raceFile.name : raceFile.name.replace('.', `_${n}.`));
    try {
      let n = 1;
      while (existsSync(numbered(n)) && readFileSync(numbered(n), 'utf8') !== raceFile.text) n++;
      mkdirSync(path.dirname(placeOf(numbered(n), root)), { recursive: true });
      if (!writeFile(numbered(n), raceFile.text, 'nothing', root)) continue;
      host.note(`saved ${relativePath(host.cwd, numbered(n))}.`);
      hasSaved = true;
    } catch (error) {
      throw new Failure(`the race file cannot be written to \`${relativePath(host.cwd, numbered(1))}\`: ${reasonOf(error)}.`);
    }
  }
  const advice = hasSaved && ignoreFilterAdvice(root);
  if (advice) host.note(advice);
}
