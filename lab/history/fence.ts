/** Describes accesses that the fence blocked, for race and drill reports. */
import { shellQuote } from '../../core/text/shell-quote';
import { joinWithAnd } from '../../core/text/words';

export interface BlockedAccess {
  /** Text such as `connect to 127.0.0.1:6379` or `run git`. */
  readonly target: string;
  /** The value of `--allow-host` that would open it. Absent if only the strict fence blocked it. */
  readonly host?: string | undefined;
  /** The user's line that made the access, such as `lib/shop.ex:12`. Absent if a library made it on its own. */
  readonly from?: string | undefined;
}

const maxNamedTargets = 3;

/** Returns e.g. `the application tried to run git from lib/shop.ex:12, and the fence stopped it`. */
export function blockedAccessText(accesses: readonly BlockedAccess[]): string {
  const all = [...new Set(accesses.map(({ target }) => target))].map((target) => {
    const from = accesses.find((each) => each.target === target && each.from)?.from;
    return from ? `${target} from ${from}` : target;
  });
  const shown = all.length > maxNamedTargets ? [...all.slice(0, maxNamedTargets), `reach ${all.length - maxNamedTargets} more`] : all;
  return `the application tried to ${joinWithAnd(shown)}, and the fence stopped it`;
}

/** The flags that open or ignore the blocked hosts. `strictAdvice` is for accesses that only the strict fence blocked. */
export function fenceAdvice(
  accesses: readonly BlockedAccess[],
  strictAdvice = 'Stub that in this Mix environment, or run without --offline.',
): string {
  const hosts = [...new Set(accesses.flatMap(({ host }) => host ?? []))];
  if (hosts.length === 0) return strictAdvice;
  const flags = (name: string) => hosts.map((host) => `--${name} ${shellQuote(host)}`).join(' ');
  return `If the lab may really use that, pass ${flags('allow-host')}. If it does not matter, pass ${flags('ignore-host')}.`;
}

export const blockedAccessAdvice = (accesses: readonly BlockedAccess[]): string =>
  `${blockedAccessText(accesses)}. ${fenceAdvice(accesses)}`;
