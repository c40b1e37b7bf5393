/** The last line of a race or a drill in a terminal: what was saved, and what to run next. */

import { isWithin, repositoryOf } from '../../../host/paths';
import { relativePath } from '../files/shown-paths';
import { type Flags, formatOf, type ParsedArguments } from '../options/arguments';
import type { Host } from '../terminal/host';
import { oneLine, shellQuote } from '../terminal/text';
import { reproductionFlags } from '../verify/options';
import { bootFlags, labFormats } from './flags';
import { ignoreFilterAdvice } from './ignore-filter';
import { abbreviateList } from './summary';

export interface NextStepContext {
  readonly kind: 'race' | 'drill';
  readonly parsed: ParsedArguments;
  readonly host: Pick<Host, 'cwd' | 'env' | 'stdout' | 'note'>;
  readonly root: string;
  /** The display paths of the files that `--save` wrote. */
  readonly saved: readonly string[];
}

export const formatCommand = (words: readonly string[], env: Host['env']): string =>
  `\`${env.NETSPLIT_UNDER_MIX ? 'mix ' : ''}netsplit ${words.map(shellQuote).join(' ')}\``;

/** Converts the `flags` that the user passed back to command-line arguments. */
export function flagsToArguments(parsed: ParsedArguments, flags: Flags): readonly string[] {
  const given = Object.entries(flags).filter(([name]) => parsed.has(name));
  return given.flatMap(([name, { value }]) => (value ? parsed.values(name).flatMap((each) => [`--${name}`, each]) : `--${name}`));
}

/** Formats a command for the same project, repeating the user's `bootFlags`. */
export function formatProjectCommand(
  { parsed, host: { cwd, env }, root }: Omit<NextStepContext, 'kind' | 'saved'>,
  ...words: readonly string[]
): string {
  return formatCommand(
    [...words, ...flagsToArguments(parsed, bootFlags), ...(isWithin(root, cwd) ? [] : ['--project', relativePath(cwd, root)])],
    env,
  );
}

export function rerunAdvice(ending: NextStepContext): string {
  const { kind, parsed, host, saved } = ending;
  if (saved.length > 0) return `After your fix, run ${formatProjectCommand(ending, kind)}.`;
  const same = formatCommand([kind, ...parsed.args], host.env);
  // Do not echo a command with quoted arguments: an expression may contain a secret.
  return `After your fix, run ${same.length > 80 || same.includes("'") ? 'the same command again' : same}.`;
}

/**
 * Returns advice to run `verify` after fixing a failure. `verify` runs only race and drill files; `hasFile` is whether the failure came
 * from one. It compares with a commit, so outside git the advice is to run again.
 */
export function verifyAdvice(ending: NextStepContext, hasFile: boolean): string {
  const { parsed, host, root, saved } = ending;
  if (repositoryOf(root) === undefined) return rerunAdvice(ending);
  if (saved.length > 0) return `After your fix, run ${formatProjectCommand(ending, 'verify')}.`;
  if (!hasFile && parsed.has('save')) return rerunAdvice(ending);
  if (!hasFile) return `Add \`--save\`, and after your fix run ${formatProjectCommand(ending, 'verify')}.`;
  return `After your fix, run ${formatCommand(['verify', ...parsed.positionals, ...flagsToArguments(parsed, reproductionFlags)], host.env)}.`;
}

/** Prints the saved files and the next step after the short summary. With any other output, only lists the saved files, on stderr. */
export function printNextStep(next: string, { kind, parsed, host, root, saved }: NextStepContext): void {
  if (formatOf(parsed, labFormats, 'pretty') !== 'pretty' || parsed.has('verbose') || parsed.has('diff'))
    for (const file of saved) host.note(`saved ${file}.`);
  else host.stdout.write(`${oneLine(`${saved.length > 0 ? `Saved ${abbreviateList(saved, 3)}. ` : ''}${next}`)}\n`);
  const advice = saved.length > 0 && ignoreFilterAdvice(root, kind);
  if (advice) host.note(advice);
}
