/** Describes accesses that the fence blocked, for race and drill reports. */
import { joinWithAnd } from '../../core/text/words';

const maxNamedTargets = 3;

/** Returns e.g. `the application tried to run git, and the fence stopped it`. */
export function blockedAccessText(targets: readonly string[]): string {
  const all = [...new Set(targets)];
  const shown = all.length > maxNamedTargets ? [...all.slice(0, maxNamedTargets), `reach ${all.length - maxNamedTargets} more`] : all;
  return `the application tried to ${joinWithAnd(shown)}, and the fence stopped it`;
}
