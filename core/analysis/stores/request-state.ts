/** Detects state that one request stores in its node's memory, and that a later request, perhaps on another node, needs. */

import { functionsThat, namesOf } from '../../libraries/functions';
import type { Doing } from '../../libraries/library';
import { type Answer, type CallSite, callersOf, does, libraryOf, stepAt } from '../calls/call-graph';
import { lifetimeOf, takesRequest } from '../processes/entry-points';
import { clauseOf } from '../solver/ways';
import { type Code, onceForSummary } from '../summaries/project-code';
import { contentsOf, isRenewedElsewhere, sitesAbove, sourcesOf } from './local-caches';

const elsewhere: ReadonlySet<Doing> = new Set(['reads rows', 'reads store', 'runs on other nodes', 'asks another system']);
const random: ReadonlySet<Doing> = new Set(['draws at random']);
const randomWords = new RegExp(namesOf(functionsThat('draws at random')).join('|'));

const stem = (template = '') => template.replace(/[{*].*/, '');

/** Whether no other request depends on the entry that `fill` stores. A request depends on it if it looks it up and cannot recreate it. */
export function isAskedByNoRequest(code: Code, name: string, fill: CallSite): Answer {
  if (fill.function.steps.some(({ calls }) => calls === 'Process.monitor'))
    return { holds: true, because: 'The entry tracks a monitored process.' };
  const { touches, refills } = contentsOf(code, name);
  const drawn = isDrawn(code, fill);
  if (refills && !drawn) return { holds: true, because: 'A request recreates the entry on a miss.' };
  const isOfUser = ({ function: fn }: CallSite): boolean =>
    fn.name !== 'call' && lifetimeOf({ kind: 'callback', function: fn, through: [] }) !== undefined;
  if (!sitesAbove(code, [fill]).some(isOfUser)) return { holds: true, because: 'No request writes the entry.' };
  // Non-random entries matter only if a plug reads them: a ban, an idempotency key.
  const depends = ({ function: fn }: CallSite): boolean => takesRequest(fn) && (drawn || fn.name === 'call');
  const fills = touches.filter((touch) => touch.does === 'fills cache');
  const filling = new Set(sitesAbove(code, fills).map(clauseOf));
  for (const read of touches.filter((touch) => touch.does !== 'fills cache')) {
    const key = stepAt(read).args[libraryOf(code, stepAt(read))?.key ?? -1];
    // A cache that is filled in several places may hold several things: the module and the key tell them apart.
    if (!key?.from.length || (fills.length > 1 && (read.function.module !== fill.function.module || (refills && !key.template)))) continue;
    if (key.template && !stepAt(fill).args.every(({ template }) => key.template?.startsWith(stem(template)))) continue;
    const ways = sitesAbove(code, [read], 6, filling);
    const own = ways.filter(({ function: fn }) => fn.module === read.function.module);
    if (own.some(({ function: fn }) => fn.steps.some((step) => does(code, step, elsewhere, 1)))) continue;
    const at = ways.find((way) => depends(way) && callersOf(code, way).length === 0);
    if (!at) continue;
    const renewed = isRenewedElsewhere(code, name, fills);
    return renewed.holds ? renewed : { holds: false, shows: 'Another request reads it here.', at };
  }
  return { holds: true, because: 'No request reads an entry that it cannot recreate.' };
}

/** Whether the stored entry has a random part, such as a code or token, which no other node can recompute. */
export function isDrawn(code: Code, fill: CallSite): boolean {
  const { clause, args } = stepAt(fill);
  const draws = ({ calls }: { calls: string }) =>
    (libraryOf(code, { calls }) || code.mayReach(calls, randomWords, 1)) && does(code, { calls }, random, 2);
  return args.some((term) => drawnTerms(code, fill.function, `${clause} ${term.from}`, () => sourcesOf(code, fill, term).some(draws)));
}

const drawnTerms = onceForSummary<boolean>();
