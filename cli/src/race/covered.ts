/** Describes the schedules and crash points that the passing scenarios covered, and their limits. */
import { isFor, option } from '../../../core/lab/advice';
import { countWithNoun } from '../../../core/text/words';
import type { ScenarioResult } from '../../../lab/race/result';
import type { Scenario } from '../../../lab/race/scenario';

export const isInterleaved = ({ scenario }: ScenarioResult): boolean => scenario.crashes !== 'only';

export const crashPointsIn = (results: readonly ScenarioResult[]): number => results.reduce((sum, { crashes = 0 }) => sum + crashes, 0);

/** Returns the coverage notes, or none if no scenario passed. */
export function scheduleAndCrashCoverageLines(results: readonly ScenarioResult[], areCrashesOff: boolean): readonly string[] {
  const passed = results.filter(({ status }) => status === 'passed');
  if (passed.length === 0) return [];
  const interleaved = passed.filter(isInterleaved);
  return [
    ...(interleaved.length > 0 ? [schedulesLine(interleaved)] : []),
    ...(areCrashesOff ? [`Crashes were not tried, because of ${option('no-crashes')}.`] : crashLines(results, passed)),
    notCoveredLine(passed, crashPointsIn(results) > 0),
  ];
}

function schedulesLine(passed: readonly ScenarioResult[]): string {
  const switches = passed.reduce((least, result) => Math.min(least, result.switches), 3);
  const places = (['two nodes', 'one node'] as const).filter((_, index) =>
    passed.every(({ nodes }) => nodes.includes(index === 0 ? 2 : 1)),
  );
  return `Covered in the scenarios that did not fail: the schedules with up to ${switches} forced ${switches === 1 ? 'switch' : 'switches'}${places.length > 0 ? `, on ${places.join(' and on ')}` : ''}.`;
}

function crashLines(results: readonly ScenarioResult[], passed: readonly ScenarioResult[]): readonly string[] {
  const withPoints = passed.filter(({ crashes = 0 }) => crashes > 0);
  const whyNot = passed.flatMap(({ scenario }) => whyNoCrashesTried(scenario) ?? []);
  const untried = [...new Set(whyNot)].map(
    (why) => `Crashes were not tried in ${countWithNoun(whyNot.filter((other) => other === why).length, 'scenario')}, ${why}.`,
  );
  if (withPoints.length > 0)
    return [
      `Tried ${countWithNoun(crashPointsIn(withPoints), 'crash point')} with a retry, in ${countWithNoun(withPoints.length, 'scenario')} that did not fail.`,
      ...untried,
    ];
  if (whyNot.length === passed.length) return untried;
  if (passed.some(({ crashes }) => crashes === 0))
    return ['Tried 0 crash points. A call is killed only between two commits, writes or effects.', ...untried];
  // A recorded call is crashed in a scenario of its own, which may have failed, been skipped or be in another shard.
  return crashPointsIn(results) === 0 ? ['Tried 0 crash points.', ...untried] : untried;
}

/**
 * Returns why no crashes are injected into a scenario's calls. Undefined if they are, here or in a separate scenario, as for recorded calls
 * and lists of calls.
 */
function whyNoCrashesTried({ crashes, hasEffects, isOfList, a, b }: Scenario): string | undefined {
  if (crashes || a.kind === 'recorded' || (isOfList && a.text !== b.text)) return undefined;
  return hasEffects ? 'because of `crashes false`' : 'because a race file needs `version 2` for it';
}

function notCoveredLine(passed: readonly ScenarioResult[], hasCrashed: boolean): string {
  const gaps = [
    'other arguments and starting states',
    passed.some(isInterleaved) ? 'three calls at once' : 'calls that overlap',
    hasCrashed ? 'a second crash' : 'crashes',
    'partitions',
    `the inside of dependencies ${isFor('editor') ? 'that are not paused' : `without ${option('pause-in')}`}`,
    passed.every(({ scenario }) => scenario.hasEffects)
      ? 'effects other than mail, jobs and calls of mocks and fakes'
      : 'effects such as mail',
  ];
  return `Not covered: ${gaps.slice(0, -1).join(', ')}, and ${gaps.at(-1)}.`;
}
