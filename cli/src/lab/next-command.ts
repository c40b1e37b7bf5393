/** The last line of a race or a drill in a terminal: what was saved, and what to run next. */
import { isWithin } from '../../../host/paths';
import { relativePath } from '../files/shown-paths';
import { type Flags, formatOf, type Parsed } from '../options/arguments';
import type { Host } from '../terminal/host';
import { oneLine, quoted } from '../terminal/text';
import { repeatedFlags } from '../verify/options';
import { bootFlags, labFormats } from './flags';
import { ignoreFilterAdvice } from './ignore-filter';
import { firstOf } from './summary';

export interface Ending {
  readonly kind: 'race' | 'drill';
  readonly parsed: Parsed;
  readonly host: Pick<Host, 'cwd' | 'env' | 'stdout' | 'note'>;
  readonly root: string;
  /** The display paths of the files that `--save` wrote. */
  readonly saved: readonly string[];
}

export const typed = (words: readonly string[], env: Host['env']): string =>
  `\`${env.NETSPLIT_UNDER_MIX ? 'mix ' : ''}netsplit ${words.map(quoted).join(' ')}\``;

/** Converts the `flags` that the user passed back to command-line arguments. */
export function wordsOf(parsed: Parsed, flags: Flags): readonly string[] {
  const given = Object.entries(flags).filter(([name]) => parsed.has(name));
  return given.flatMap(([name, { value }]) => (value ? parsed.values(name).flatMap((each) => [`--${name}`, each]) : `--${name}`));
}

/** Formats a command for the same project, repeating the user's `bootFlags`. */
export function commandFor({ parsed, host: { cwd, env }, root }: Omit<Ending, 'kind' | 'saved'>, ...words: readonly string[]): string {
  return typed([...words, ...wordsOf(parsed, bootFlags), ...(isWithin(root, cwd) ? [] : ['--project', relativePath(cwd, root)])], env);
}

export function afterYourFix(ending: Ending): string {
  const { kind, parsed, host, saved } = ending;
  if (saved.length > 0) return `After your fix, run ${commandFor(ending, kind)}.`;
  const same = typed([kind, ...parsed.args], host.env);
  // Do not echo a command with quoted arguments: an expression may contain a secret.
  return `After your fix, run ${same.length > 80 || same.includes("'") ? 'the same command again' : same}.`;
}

/**
 * Returns advice to run `verify` after fixing a failure. `verify` runs only race and drill files; `hasFile` is whether the failure came
 * from one.
 */
export function toVerify(ending: Ending, hasFile: boolean): string {
  const { parsed, host, saved } = ending;
  if (saved.length > 0) return `After your fix, run ${commandFor(ending, 'verify')}.`;
  if (!hasFile) return `Add \`--save\`, and after your fix run ${commandFor(ending, 'verify')}.`;
  return `After your fix, run ${typed(['verify', ...parsed.positionals, ...wordsOf(parsed, repeatedFlags)], host.env)}.`;
}

/** Prints the saved files and the next step after the short summary. With any other output, only lists the saved files, on stderr. */
export function endWith(next: string, { kind, parsed, host, root, saved }: Ending): void {
  if (formatOf(parsed, labFormats, 'pretty') !== 'pretty' || parsed.has('verbose') || parsed.has('diff'))
    for (const file of saved) host.note(`saved ${file}.`);
  else host.stdout.write(`${oneLine(`${saved.length > 0 ? `Saved ${firstOf(saved, 3)}. ` : ''}${next}`)}\n`);
  const advice = saved.length > 0 && ignoreFilterAdvice(root, kind);
  if (advice) host.note(advice);
}
