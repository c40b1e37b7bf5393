/** The next step after a race. */
import { isFor, quotedOption } from '../../../core/lab/advice';
import {
  blockedAdvice,
  formatProjectCommand,
  type NextStepContext,
  rerunAdvice,
  stoppedAdvice,
  verifyAdvice,
  withCoverageAdvice,
} from '../lab/next-command';
import { mayHaveEdits } from './fix/next-command';
import type { RaceSummary } from './summary';

export function nextStep({ race, report, results }: RaceSummary, ending: NextStepContext): string {
  const { writes, writers, change, unchecked } = race.checked;
  const has = (wanted: RaceSummary['results'][number]['status']) => results.some(({ status }) => status === wanted);
  const hasFile = race.results.some(({ scenario }) => scenario.place?.path.endsWith('.race.exs'));
  if (has('failed'))
    return `${!race.fixes && mayHaveEdits(report) ? `Add ${quotedOption('fix')} to try an edit against the race and your tests. ` : ''}${verifyAdvice(ending, hasFile)}`;
  if (has('fixed')) return 'Review the edits, and commit them.';
  if (race.stopped) return report.howToGoOn ?? stoppedAdvice(race.stopped);
  if (ending.isBlocked && (has('inconclusive') || has('skipped'))) return blockedAdvice();
  if (unchecked) return `Name calls of your application with ${quotedOption('call')}.`;
  if (has('inconclusive')) return `Remove what made it inconclusive. ${rerunAdvice(ending)}`;
  if (has('info') && report.summary.info > 0)
    return `Read what it found.${isFor('terminal') ? ' With `--fail-on info`, such a finding fails the run.' : ''}`;
  if (results.length === 0) return `Without ${quotedOption(change ? 'changed-since' : 'shard')}, all races run.`;
  const others = writers.total - writers.raced;
  if (others === 0 || change || ending.parsed.has('shard')) return withCoverageAdvice();
  if (writes || !race.hasDatabase) return withCoverageAdvice(`${quotedOption('call')} races another function`);
  const which = others === 1 ? 'function that writes' : `${others} functions that write`;
  return withCoverageAdvice(`${formatProjectCommand(ending, 'race', '--from-tests')} looks for races in the other ${which}`);
}
