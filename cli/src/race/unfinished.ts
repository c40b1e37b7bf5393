/** What a run says when its time budget ends it: how far it got, and how to run the rest. */
import { isFor, quotedOption } from '../../../core/lab/advice';
import { bootOptions, labOptions } from '../../../core/lab/options';
import { countWithNoun } from '../../../core/text/words';
import type { RaceReport } from '../../../lab/race/result';
import type { LabOutcome } from '../lab/command';
import { pickSharedFlags } from '../lab/flags';
import { flagsToArguments, formatProjectCommand, type NextStepContext } from '../lab/next-command';
import { readDurationFlag } from '../options/arguments';

/** Is 0 if the budget ended only the trials of `--fix`. */
const countCutOff = ({ stopped, results }: RaceReport): number =>
  stopped === 'time-budget' ? results.filter(({ status }) => status === 'not-run').length : 0;

export function describeBudgetCoverage(race: RaceReport): string | undefined {
  if (countCutOff(race) === 0) return undefined;
  const { results, checked } = race;
  const reached =
    checked.writes && checked.writers.total > 0
      ? `Raced ${checked.writers.raced} of ${countWithNoun(checked.writers.total, 'function')}`
      : `Ran ${results.length - countCutOff(race)} of ${countWithNoun(results.length, 'race')}`;
  return `${reached} before the time budget ended the run.`;
}

/** `formatProjectCommand` adds the boot flags itself. The action and the MCP server pass output flags that the user never typed. */
const repeatedFlags = {
  ...Object.fromEntries(Object.entries(labOptions.race).filter(([name]) => !(name in bootOptions) && name !== 'time-budget')),
  ...pickSharedFlags('config', 'rule', 'baseline', 'no-baseline', 'fail-on'),
};

export function unfinishedOf(race: RaceReport, ending: Pick<NextStepContext, 'parsed' | 'host' | 'root'>): LabOutcome['unfinished'] {
  const coverage = describeBudgetCoverage(race);
  if (coverage === undefined) return undefined;
  if (isFor('editor')) return { coverage, next: 'Raise the time budget in the setting `netsplit.race.arguments` to run the rest.' };
  const { parsed } = ending;
  const [total, left] = [race.results.length, countCutOff(race)];
  // An expression may contain a secret, so it is not repeated.
  const again =
    parsed.has('call') || isFor('assistant')
      ? 'the same command'
      : formatProjectCommand(ending, 'race', ...parsed.positionals, ...flagsToArguments(parsed, repeatedFlags));
  const minutes = left < total ? Math.round(((readDurationFlag(parsed, 'time-budget') ?? 0) * total) / (total - left) / 60_000) : 0;
  const cost = minutes > 1 ? `, and races for about ${minutes} minutes at this pace` : '';
  return {
    coverage,
    next: `For the ${countWithNoun(left, 'race')} that did not run, run ${again}, with a larger ${quotedOption('time-budget')}${isFor('terminal') ? ' or none' : ''}. It starts over${cost}.`,
  };
}
