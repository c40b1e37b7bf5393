import type { OptionId } from '../ids';
import type { Kind } from '../option';
import { reuseFromKind } from '../variants';
import { lock } from './lock';

export const bestEffortLock: Kind = {
  ...lock,
  text: 'Best-effort lock',
  detail: 'It saves duplicate work; a rare second holder does no harm.',
  keywords: ['stampede', 'single flight', 'debounce', 'thundering herd', 'try lock'],
  requires: ['Eventual', 'A key normally has one holder, and a second one only repeats work.'],
  normal: { ...lock.normal, twice: 'harmless', survives: false },
  fits: Object.fromEntries(
    Object.entries(lock.fits).map(([id, [fit, reason]]) => [id, [fit, reason, reuseFromKind('lock', lock, id as OptionId)]]),
  ),
};
