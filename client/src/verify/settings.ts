/** The settings of races and drills, combined for one run of `netsplit verify`. */
import { labOptions, reproductionOptions } from '../../../core/lab/options';

/** Flags of `race` and `drill` that choose what to run or write a file. Every other flag is passed on, so `--offline` is never lost. */
const flagsExcludedFromVerify = new Set(
  [...Object.keys({ ...labOptions.race, ...labOptions.drill }), 'write-baseline']
    .filter((id) => !(id in reproductionOptions) && !['shard', 'time-budget', 'verbose'].includes(id))
    .map((id) => `--${id}`),
);

/** Filters the combined race and drill arguments for `verify`. A flag with the same value in both is passed once. */
export function verifyArguments(args: readonly string[]): readonly string[] {
  const flags: string[][] = [];
  for (const argument of args) {
    if (argument.startsWith('--')) flags.push([argument]);
    else flags.at(-1)?.push(argument);
  }
  const kept = flags.filter(([flag = '']) => !flagsExcludedFromVerify.has(flag.replace(/=.*/s, '')));
  return [...new Map(kept.map((flag) => [flag.join('='), flag])).values()].flat();
}
