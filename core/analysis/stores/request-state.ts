/** Detects state that one request stores in its node's memory, and that a later request, perhaps on another node, needs. */

import { bareFunctionNames, functionsWithEffect } from '../../libraries/functions';
import type { LibraryEffect } from '../../libraries/library';
import { type CallSite, type ConditionEvidence, callersOf, leadsToEffect, libraryEntryOf, stepAt } from '../calls/call-graph';
import { isRequestHandler, lifetimeOf } from '../processes/entry-points';
import { clauseKeyOf } from '../solver/call-paths';
import { type Code, onceForSummary } from '../summaries/project-code';
import { cacheContentsOf, isRenewedElsewhere, sourceCallsOf, withTransitiveCallers } from './local-caches';

const fallbackReadEffects: ReadonlySet<LibraryEffect> = new Set([
  'reads rows',
  'reads store',
  'runs on other nodes',
  'asks another system',
]);
const randomEffects: ReadonlySet<LibraryEffect> = new Set(['draws at random']);
const randomWords = new RegExp(bareFunctionNames(functionsWithEffect('draws at random')).join('|'));

const literalPrefixOf = (template = '') => template.replace(/[{*].*/, '');

/** Whether no other request depends on the entry that `fill` stores. A request depends on it if it looks it up and cannot recreate it. */
export function isNeededByNoRequest(code: Code, name: string, fill: CallSite): ConditionEvidence {
  if (fill.function.steps.some(({ calls }) => calls === 'Process.monitor'))
    return { holds: true, because: 'The entry tracks a monitored process.' };
  const { touches, refills } = cacheContentsOf(code, name);
  const drawn = storesRandomValue(code, fill);
  if (refills && !drawn) return { holds: true, because: 'A request recreates the entry on a miss.' };
  const isOfUser = ({ function: fn }: CallSite): boolean =>
    fn.name !== 'call' && lifetimeOf({ kind: 'callback', function: fn, through: [] }) !== undefined;
  if (!withTransitiveCallers(code, [fill]).some(isOfUser)) return { holds: true, because: 'No request writes the entry.' };
  // Non-random entries matter only if a plug reads them: a ban, an idempotency key.
  const depends = ({ function: fn }: CallSite): boolean => isRequestHandler(fn) && (drawn || fn.name === 'call');
  const fills = touches.filter((touch) => touch.does === 'fills cache');
  const filling = new Set(withTransitiveCallers(code, fills).map(clauseKeyOf));
  for (const read of touches.filter((touch) => touch.does !== 'fills cache')) {
    const key = stepAt(read).args[libraryEntryOf(code, stepAt(read))?.key ?? -1];
    // A cache that is filled in several places may hold several things: the module and the key tell them apart.
    if (!key?.from.length || (fills.length > 1 && (read.function.module !== fill.function.module || (refills && !key.template)))) continue;
    if (key.template && !stepAt(fill).args.every(({ template }) => key.template?.startsWith(literalPrefixOf(template)))) continue;
    const ways = withTransitiveCallers(code, [read], 6, filling);
    const own = ways.filter(({ function: fn }) => fn.module === read.function.module);
    if (own.some(({ function: fn }) => fn.steps.some((step) => leadsToEffect(code, step, fallbackReadEffects, 1)))) continue;
    const at = ways.find((way) => depends(way) && callersOf(code, way).length === 0);
    if (!at) continue;
    const renewed = isRenewedElsewhere(code, name, fills);
    return renewed.holds ? renewed : { holds: false, shows: 'Another request reads it here.', at };
  }
  return { holds: true, because: 'No request reads an entry that it cannot recreate.' };
}

/** Whether the stored entry has a random part, such as a code or token, which no other node can recompute. */
export function storesRandomValue(code: Code, fill: CallSite): boolean {
  const { clause, args } = stepAt(fill);
  const draws = ({ calls }: { calls: string }) =>
    (libraryEntryOf(code, { calls }) || code.mayReach(calls, randomWords, 1)) && leadsToEffect(code, { calls }, randomEffects, 2);
  return args.some((term) =>
    randomTermsMemo(code, fill.function, `${clause} ${term.from}`, () => sourceCallsOf(code, fill, term).some(draws)),
  );
}

const randomTermsMemo = onceForSummary<boolean>();
