/** Detects values that flow only into logs and metrics, where an error does not affect behaviour. */

import { type ForwardFlow, traceForward } from '../analysis/values/flow/forward';
import { isLogging } from '../analysis/values/logging';
import type { FileFacts } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { contains, type Place } from '../text/positions';
import type { AnalysedProject } from './analysed-project';

export const isOnlyLogged = ({ path, range }: Place, { project }: AnalysedProject): boolean =>
  project.code.gatherIn(path, loggedRangesIn).some((logged) => contains(logged, range));

const loggedRangesIn = (file: FileFacts) =>
  file.exprs.flatMap((e) => ((e.kind === 'call' || e.kind === 'binary') && endsInLogs(file, e) ? e.range : []));

const flowToLogs: ForwardFlow<true> = {
  to: (_file, { kind, by }) => (kind !== 'operand' ? undefined : isLogging(by) || [[by, []]]),
};

function endsInLogs(file: FileFacts, e: Expr): boolean {
  const { sinks, open, isCut } = traceForward(file, flowToLogs, [[e, []]]);
  return sinks.length > 0 && open.length === 0 && !isCut;
}
