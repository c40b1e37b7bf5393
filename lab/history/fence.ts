/** Describes accesses that the fence blocked, for race and drill reports. */
import { option, options } from '../../core/lab/advice';
import { joinWithAnd } from '../../core/text/words';

export interface BlockedAccess {
  /** Text such as `connect to 127.0.0.1:6379` or `run git`. */
  readonly target: string;
  /** The value of `--allow-host` that would open it. An access that only the strict fence blocked has none of these three. */
  readonly host?: string | undefined;
  /** The value of `--allow-program`. */
  readonly program?: string | undefined;
  /** The value of `--allow-write`. */
  readonly folder?: string | undefined;
  /** The user's line that made the access, such as `lib/shop.ex:12`. Absent if a library made it on its own. */
  readonly from?: string | undefined;
}

const maxNamedTargets = 3;

/** The option that would open an access, with its value. Undefined if only the strict fence blocked it. */
export function allowFlagOf({ host, program, folder }: BlockedAccess): string | undefined {
  if (host) return option('allow-host', host);
  if (program) return option('allow-program', program);
  return folder ? option('allow-write', folder) : undefined;
}

/** Returns e.g. `the application tried to run git from lib/shop.ex:12, and the fence stopped it`. */
export function blockedAccessText(accesses: readonly BlockedAccess[]): string {
  const all = [...new Set(accesses.map(({ target }) => target))].map((target) => {
    const from = accesses.find((each) => each.target === target && each.from)?.from;
    return from ? `${target} from ${from}` : target;
  });
  const shown = all.length > maxNamedTargets ? [...all.slice(0, maxNamedTargets), `reach ${all.length - maxNamedTargets} more`] : all;
  return `the application tried to ${joinWithAnd(shown)}, and the fence stopped it`;
}

/** The flags that open or ignore what was blocked. `strictAdvice` is for accesses that only the strict fence blocked. */
export function fenceAdvice(
  accesses: readonly BlockedAccess[],
  strictAdvice = `Stub that in this Mix environment, or run without ${option('offline')}.`,
): string {
  if (!accesses.some(allowFlagOf)) return strictAdvice;
  const valuesOf = (field: 'host' | 'program' | 'folder') => [...new Set(accesses.flatMap((access) => access[field] || []))];
  const allow = options({ 'allow-host': valuesOf('host'), 'allow-program': valuesOf('program'), 'allow-write': valuesOf('folder') });
  const sentences = [
    `If the lab may really use that, pass ${allow}.`,
    valuesOf('host').length > 0 && `If it does not matter, pass ${option('ignore-host', valuesOf('host'))}.`,
    accesses.some(({ program }) => program) && 'An allowed program is not fenced.',
    accesses.some(({ folder }) => folder) && 'Allowed files really change, so use ones that you can lose.',
  ];
  return sentences.filter(Boolean).join(' ');
}

export const blockedAccessAdvice = (accesses: readonly BlockedAccess[]): string =>
  `${blockedAccessText(accesses)}. ${fenceAdvice(accesses)}`;
