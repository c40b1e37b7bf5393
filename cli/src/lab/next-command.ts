/** The advice on what to run next, which all tools share. */

import { command, isFor, option, quotedOption } from '../../../core/lab/advice';
import { bootOptions, type LabOption, type LabTool, reproductionOptions } from '../../../core/lab/options';
import { isWithin, repositoryOf } from '../../../host/paths';
import { relativePath } from '../files/shown-paths';
import type { ParsedArguments } from '../options/arguments';
import type { Host } from '../terminal/host';
import { withMixPrefix } from '../terminal/text';
import { pickSharedFlags } from './flags';

export interface NextStepContext {
  readonly kind: LabTool;
  readonly parsed: ParsedArguments;
  readonly host: Pick<Host, 'cwd' | 'env'>;
  readonly root: string;
  /** The display paths of the files that `--save` wrote. */
  readonly saved: readonly string[];
  /** Whether the fence blocked something that an option can allow. */
  readonly isBlocked?: boolean;
}

export const formatCommand = (words: readonly string[], env: Host['env']): string => withMixPrefix(command(...words), env);

/** Converts the `flags` that the user passed back to command-line arguments. An assistant cannot repeat those of its server. */
export function flagsToArguments(parsed: ParsedArguments, flags: Readonly<Record<string, LabOption>>): readonly string[] {
  const given = Object.entries(flags).filter(([name, { parameter }]) => parsed.has(name) && (parameter || isFor('terminal')));
  return given.flatMap(([name, { value }]) => (value ? parsed.values(name).flatMap((each) => [`--${name}`, each]) : `--${name}`));
}

/** Formats a command for the same project, repeating the user's `bootOptions`. */
export function formatProjectCommand(
  { parsed, host: { cwd, env }, root }: Pick<NextStepContext, 'parsed' | 'host' | 'root'>,
  ...words: readonly string[]
): string {
  return formatCommand(
    [...words, ...flagsToArguments(parsed, bootOptions), ...(isWithin(root, cwd) ? [] : ['--project', relativePath(cwd, root)])],
    env,
  );
}

export const blockedAdvice = (): string =>
  isFor('assistant')
    ? `If a blocked host cannot matter, run it again with ${option('ignore-host')}. Otherwise ask the user to allow what was blocked.`
    : 'Run it again with one of the flags above, or stub what was blocked.';

export const stoppedAdvice = (why: string): string =>
  why === 'time-budget' ? `Raise ${quotedOption('time-budget')} to run the rest.` : 'Run it again for the rest.';

export function rerunAdvice(ending: NextStepContext): string {
  const { kind, parsed, host, saved } = ending;
  if (saved.length > 0) return `After your fix, run ${formatProjectCommand(ending, kind)}.`;
  if (isFor('assistant')) return 'After your fix, repeat this call.';
  const same = formatCommand([kind, ...parsed.args], host.env);
  // Do not echo a command with quoted arguments: an expression may contain a secret.
  return `After your fix, run ${same.length > 80 || same.includes("'") ? 'the same command again' : same}.`;
}

/**
 * Returns advice to run `verify` after fixing a failure. `verify` runs only race and drill files; `hasFile` is whether the failure came
 * from one. It compares with a commit, so outside git the advice is to run again. `isFromTests` is for a failure about node-local state.
 */
export function verifyAdvice(ending: NextStepContext, hasFile: boolean, isFromTests = false): string {
  const { parsed, host, root, saved } = ending;
  const verify = isFromTests ? ['verify', '--from-tests'] : ['verify'];
  if (repositoryOf(root) === undefined) return rerunAdvice(ending);
  if (saved.length > 0) return `After your fix, run ${formatProjectCommand(ending, ...verify)}.`;
  if (!hasFile && parsed.has('save')) return rerunAdvice(ending);
  if (!hasFile) return `Add ${quotedOption('save')}, and after your fix run ${formatProjectCommand(ending, ...verify)}.`;
  return `After your fix, run ${formatCommand([...verify, ...parsed.positionals, ...flagsToArguments(parsed, { ...reproductionOptions, ...pickSharedFlags('project', 'config') })], host.env)}.`;
}

/** Ends the advice after a pass. Only a terminal's report leaves out what the pass covers. */
export function withCoverageAdvice(clause = ''): string {
  const clauses = [clause, isFor('terminal') && '`--verbose` says what a pass covers'].filter(Boolean);
  return clauses.length > 0 ? `${clauses.join('; ')}.` : '';
}
