/** What guards a piece of code against being run by two processes or nodes at once. */

import type { FileFacts } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { doesAny, functionsThat, splitName } from '../../libraries/functions';
import { isOfMnesia } from '../../libraries/mnesia';
import { type Answer, type CallSite, callSiteOf, runsElsewhere, stepAt } from '../calls/call-graph';
import { onEveryWayTo } from '../solver/ways';
import { lastPart } from '../sources/project-sources';
import type { Code } from '../summaries/project-code';
import { namesLock } from '../values/name-words';
import { isInOwnProcess } from './entry-points';

export interface Protection {
  /** `transaction`: the store sees to it; `lock`: one holder at a time; `process`: only ever one process runs it. */
  readonly kind: 'transaction' | 'lock' | 'process';
  /** The function that does so. */
  readonly by?: string;
}

/** What the call stands in, innermost first; else a lock that is held by then, or its one process. */
export function protectionOf(file: FileFacts, call: Call): Protection | undefined {
  const site = callSiteOf(file, call);
  return (site && guardOf(site)) ?? (isInOwnProcess(file, call) ? { kind: 'process' } : undefined);
}

function guardOf(site: CallSite): Protection | undefined {
  const { under, clause } = stepAt(site);
  for (const by of [...under].reverse()) {
    if (doesAny(splitName(by), 'isolates') || /^[^:]*transaction$/.test(by)) return { kind: 'transaction', by };
    if (by === ':global.trans' || namesLock(lastPart(by))) return { kind: 'lock', by };
  }
  const held = site.function.steps.find(
    (step, at) => at < site.at && step.clause === clause && !step.isIneffectiveLock && locking.includes(step.calls),
  );
  return held && { kind: 'lock', by: held.calls };
}

/** Whether a lock is held on every way to the call. */
export function isLockedByCallers(code: Code, call: CallSite): Answer {
  // A transaction of Mnesia does not guard a dirty operation.
  const isolates = (by: string) => doesAny(splitName(by), 'isolates') && !isOfMnesia(stepAt(call).calls);
  const isAlone = (site: CallSite) => guardOf(site)?.kind === 'lock' || stepAt(site).under.some(isolates);
  const at = onEveryWayTo(code, call, (site) => (runsElsewhere(stepAt(site)) ? false : isAlone(site) || undefined));
  return at ? { holds: true, because: 'Every caller holds a lock.', at } : { holds: false };
}

const locking = [...functionsThat('takes lock'), ':global.set_lock', ':ets.insert_new'];
