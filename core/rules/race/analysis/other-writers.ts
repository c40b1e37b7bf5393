/** Determines whether code outside a critical section writes the same data. */

import { type CallSite, callersOfFunction, callSiteOf, callSitesInFunction, placeOf, stepAt } from '../../../analysis/calls/call-graph';
import { nounOfWrite } from '../../../analysis/stores/operations';
import type { Code } from '../../../analysis/summaries/project-code';
import type { Step } from '../../../analysis/summaries/summary';
import type { FileFacts } from '../../../elixir/facts';
import type { Call } from '../../../elixir/ir';
import { contains, type Place, type Range } from '../../../text/positions';

/**
 * Finds a call outside `section` that writes to the same store, and may use the same table and key. Ignores start-up code, unused private
 * functions and writes under `:global.trans`.
 */
export function otherWriterOf(code: Code, file: FileFacts, write: Call, section: Range): Place | undefined {
  const site = callSiteOf(file, write);
  if (!site) return undefined;
  const own = stepAt(site);
  const isWrite = ({ calls }: Step): boolean =>
    calls === own.calls || (calls.startsWith(`${write.module}.`) && nounOfWrite(calls.slice(calls.lastIndexOf('.') + 1)) !== undefined);
  const writers = code
    .functionsOf(write.module ?? '')
    .filter(({ name }) => name === write.name || (!write.local && nounOfWrite(name) === ''));
  const others = writers[0]
    ? writers.flatMap((callee) => callersOfFunction(code, callee)).filter(({ function: fn }) => !writers.includes(fn))
    : code
        .functionsOf(site.function.module)
        .flatMap(callSitesInFunction)
        .filter((each) => isWrite(stepAt(each)));
  const namesOther = ({ args }: Step): boolean =>
    own.args
      .slice(0, Math.max(own.arity - 1, write.module === 'GenServer' ? 2 : 0))
      .some(({ constant }, at) => constant !== undefined && (args[at]?.constant ?? constant) !== constant);
  const isInside = (each: CallSite): boolean => placeOf(each).path === file.path && contains(section, placeOf(each).range);
  const other = others.find(
    (each) =>
      !isInside(each) &&
      !(each.function.isPrivate && callersOfFunction(code, each.function).length === 0) &&
      !namesOther(stepAt(each)) &&
      !stepAt(each).under.includes(':global.trans') &&
      (each.function === site.function || !/^(?:init|start|start_link)$/.test(each.function.name)),
  );
  return other && placeOf(other);
}
