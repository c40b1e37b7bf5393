/** Shows the result of each scenario while `netsplit drill` goes on: as a note on stderr, or as a `result` event. */
import { command, option } from '../../../core/lab/advice';
import { truncateLine } from '../../../core/text/words';
import type { DrillFailure, EarlyResult, ScenarioSoFar } from '../../../lab/drill/result';
import { createPathFormatter, type PathFormatter } from '../files/shown-paths';
import type { LabCommandContext } from '../lab/command';
import { labFindingsOf } from '../lab/findings';
import { writeEvent } from '../lab/progress';
import { abbreviateReasons } from '../lab/summary';
import type { ParsedArguments } from '../options/arguments';
import type { Host } from '../terminal/host';
import { oneLine } from '../terminal/text';
import { usesPhoenix } from './findings';
import { formatCutSides } from './summary';

export interface EarlyResults {
  show(soFar: ScenarioSoFar): void;
  /** Resolves when every result has been shown. */
  flushed(): Promise<void>;
}

/** Returns undefined if the user wants no progress. */
export function openEarlyResults(
  parsed: ParsedArguments,
  host: Host,
  root: string,
  { lab, preview }: LabCommandContext,
): EarlyResults | undefined {
  const isEvents = parsed.value('format') === 'events';
  if (parsed.has('no-progress') && !isEvents) return undefined;
  const shown = createPathFormatter(host.cwd, root);
  /** The ids of the drills that need no advice on what to watch, or have had it. */
  const advised = new Set<string>();

  /** Leaves out the failures that a baseline, a comment or the configuration hides. */
  async function reportedOf(failures: readonly DrillFailure[]): Promise<readonly DrillFailure[]> {
    // With `--write-baseline`, a preview would write the file.
    if (failures.length === 0 || parsed.has('write-baseline')) return failures;
    const report = await preview({ root, occurrences: failures.map((failure) => ({ failure, source: undefined, related: [] })) });
    return labFindingsOf<DrillFailure, undefined>(report).map(({ finding }) => finding.failure);
  }

  function adviceAfter({ history, scenario }: ScenarioSoFar, { outcome, caveat }: EarlyResult): readonly string[] {
    const { id, script } = history.drill;
    if (outcome.status === 'passed') advised.add(id);
    // A script's checks count only once it has run.
    if (outcome.status !== 'survived' || advised.has(id) || (script && scenario !== 'steps')) return [];
    advised.add(id);
    return [caveat ?? idleNotice(history.explored !== undefined, root)];
  }

  async function show(soFar: ScenarioSoFar): Promise<void> {
    const result = lab.judgeEarly(soFar);
    const { scenario, status } = result.outcome;
    if (status === 'not-run') return;
    const reported = await reportedOf(result.failures);
    const certain = reported.filter((failure) => result.certain.includes(failure));
    const preliminary = certain.length === 0;
    const failure = certain[0] ?? reported.find(({ severity }) => severity === 'error') ?? reported[0];
    const known = status === 'failed' && !failure;
    const verdict = `${known ? 'has a known failure' : status === 'inconclusive' ? 'is inconclusive' : status}${preliminary ? ' (preliminary)' : ''}`;
    const text = oneLine(`${subjectOf(soFar)} ${verdict}${detailsOf(result, failure, shown)}`);
    const notes = adviceAfter(soFar, result);
    const { id } = soFar.history.drill;
    if (isEvents) writeEvent(host, { type: 'result', id, scenario, status: known ? 'known' : status, preliminary, text, notes });
    else for (const line of [text, ...notes]) host.note(line);
  }

  let queue = Promise.resolve();
  return {
    show(soFar) {
      // An error here must not cost the run its history. The final report takes the same steps, and shows the error.
      queue = queue.then(() => show(soFar)).catch(() => {});
    },
    flushed: () => queue,
  };
}

function idleNotice(isExplored: boolean, root: string): string {
  const finding = isExplored
    ? `Add a function with ${option('explore-with')}.`
    : `Use ${option('explore')} to find calls that create some.`;
  const first = usesPhoenix(root) ? `${command('drill', '--from-tests')} serves the requests of your tests from two nodes.` : finding;
  return `So far, no name, group or state of your own is watched. ${first} Or create state with ${option('setup')}, and read it with ${option('observe')}.`;
}

/** As in `"one leader", run 2 of 5: cut (a | b c)`. */
function subjectOf({ history: { drill, clusters }, cluster, scenario }: ScenarioSoFar): string {
  const own = clusters.slice(cluster, cluster + 1);
  const context = [drill.place && `"${drill.name}"`, drill.repeat > 1 && `run ${own[0]?.repetition} of ${drill.repeat}`].filter(Boolean);
  return `${context.join(', ')}${context.length > 0 ? ': ' : ''}${scenario}${formatCutSides(own, scenario)}`;
}

function detailsOf({ outcome }: EarlyResult, failure: DrillFailure | undefined, shown: PathFormatter): string {
  if (failure) return `: ${truncateLine(failure.headline ?? failure.message, 200)} (${shown(failure.place.path)}:${failure.place.line})`;
  return outcome.reason === undefined ? '' : `: ${abbreviateReasons([outcome.reason])}`;
}
