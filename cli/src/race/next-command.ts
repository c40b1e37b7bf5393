/** The next-step advice that ends a race's terminal report. It is not sent as an event, so editors never show it. */
import { blockedAdvice, namesAllowFlag } from '../lab/blocked';
import { formatProjectCommand, type NextStepContext, rerunAdvice, verifyAdvice } from '../lab/next-command';
import { findFixesAdvice } from './fix/next-command';
import type { RaceSummary } from './summary';

export function nextStep({ race, report, results }: RaceSummary, ending: NextStepContext): string {
  const { writes, writers, change, unchecked } = race.checked;
  const has = (wanted: RaceSummary['results'][number]['status']) => results.some(({ status }) => status === wanted);
  const hasFile = race.results.some(({ scenario }) => scenario.place?.path.endsWith('.race.exs'));
  if (has('failed'))
    return `${!race.fixes && findFixesAdvice(report).length > 0 ? 'Add `--fix` to try an edit against the race and your tests. ' : ''}${verifyAdvice(ending, hasFile)}`;
  if (has('fixed')) return 'Review the edits, and commit them.';
  if (race.stopped === 'time-budget') return report.howToGoOn ?? 'Raise `--time-budget` to run the rest.';
  if (race.stopped) return 'Run it again for the rest.';
  if (results.some(({ reason }) => namesAllowFlag(reason))) return blockedAdvice;
  if (unchecked) return 'Name calls of your application with `--call`.';
  if (has('inconclusive')) return `Remove what made it inconclusive. ${rerunAdvice(ending)}`;
  if (has('info') && report.summary.info > 0) return 'Read what it found. With `--fail-on info`, such a finding fails the run.';
  if (results.length === 0) return `Without \`${change ? '--changed-since' : '--shard'}\`, all races run.`;
  const covers = '`--verbose` says what a pass covers.';
  const others = writers.total - writers.raced;
  if (others === 0 || change || ending.parsed.has('shard')) return covers;
  if (writes || !race.hasDatabase) return `\`--call\` races another function; ${covers}`;
  return `${formatProjectCommand(ending, 'race', '--from-tests')} looks for races in the other ${others === 1 ? 'function that writes' : `${others} functions that write`}; ${covers}`;
}
