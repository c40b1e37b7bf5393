/** Describes accesses that the fence blocked, for race and drill reports. */
import { enumerated } from '../../core/text/words';

const mostNamed = 3;

/** Returns e.g. `the application tried to run git, and the fence stopped it`. */
export function metText(targets: readonly string[]): string {
  const all = [...new Set(targets)];
  const shown = all.length > mostNamed ? [...all.slice(0, mostNamed), `reach ${all.length - mostNamed} more`] : all;
  return `the application tried to ${enumerated(shown)}, and the fence stopped it`;
}
