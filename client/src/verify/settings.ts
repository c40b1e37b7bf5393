/** The settings of races and drills, combined for one run of `netsplit verify`. */
import { exploreFlag, type ToolName } from '../lab/tools';

type Variables = Readonly<Record<string, string>>;

/** Flags of `race` and `drill` that choose what to run or write a file. Every other flag is passed on, so `--offline` is never lost. */
const flagsExcludedFromVerify = new Set([
  ...['--from-tests', '--changed-since', '--no-files', '--from', '--render'],
  ...['--call', '--setup', '--observe', '--write', '--at-most-one', '--always', '--eventually'],
  ...[exploreFlag, '--explore-list', '--explore-with', '--explore-without', '--seed'],
  ...['--save', '--fix', '--diff', '--finding', '--reveal-race-files', '--history', '--html', '--write-baseline'],
]);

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

/**
 * Merges the environment variables for `verify`. The race variables are included even for drills, because the tests need them. Returns a
 * `conflict` if races and drills both run and need different values.
 */
export function verifyVariables(
  used: readonly ToolName[],
  { race, drill }: Readonly<Record<ToolName, Variables>>,
): { readonly env: Variables } | { readonly conflict: string } {
  if (!used.includes('drill')) return { env: race };
  const { MIX_ENV: _, ...forTests } = race;
  const differs = (name: string) => race[name] !== drill[name];
  const conflict = ['MIX_ENV', ...Object.keys(race).filter((name) => name in drill)].find(differs);
  return conflict && used.includes('race') ? { conflict } : { env: { ...forTests, ...drill } };
}
