/** Analyses the statements that a node runs when it becomes the leader. */

import { bindingOf } from '../../../analysis/values/bindings';
import { calledFunction, clausesCalledBy, exprsRunBy } from '../../../analysis/values/data-flow';
import { settingReaders } from '../../../analysis/values/known-functions';
import { type FileFacts, firstFound, functionClauseOf, type ModuleDef } from '../../../elixir/facts';
import { atomOrTagOf, type Call, calledName, type Expr, statementsOf, tagOf } from '../../../elixir/ir';
import { hasAnyEffect } from '../../../libraries/functions';
import { contains } from '../../../text/positions';
import { leadershipClaimsIn } from '../analysis/claims';
import { storeWriteOf, type Write, writesIn } from '../analysis/state-writes';
import { bodyAround, callersAndSendersOf, siteLeadingToClaim, timersFor } from '../analysis/takeovers';
import { atomsSentIn, handlersOf } from './check-timer';
import { holdsPid, type RoleSlot } from './role';
import { resolveResultExpr } from './takeover-fallback';

/**
 * Returns the statements of the branch around `site`, except the restart of the triggering timer, which is also needed without a takeover.
 */
export function promotionStatementsAt(file: FileFacts, site: Expr): readonly Expr[] {
  const own = functionClauseOf(file, site);
  const handlers = [own, ...callersAndSendersOf(file, site).map((cause) => functionClauseOf(file, cause))];
  const restarts = handlers.flatMap((handler) => {
    const [message] = handler?.def.name === 'handle_info' ? handler.clause.patterns : [];
    return handler && message ? timersFor(file, handler, message) : [];
  });
  const isRestart = (e: Expr): boolean =>
    ![site, ...leadershipClaimsIn(file)].some((claim) => contains(e.range, claim.range)) &&
    exprsRunBy(file, [e]).some((run) => restarts.includes(run as Call));
  return statementsOf(bodyAround(file, site).body).filter((e) => !isRestart(e));
}

export const startVerbPattern = /^(?:start|resume|enable|activate)/;

/** Finds a call in the code, or in the handler of a message that it sends, that may start something that a step-down would have to stop. */
export function workStartedBy(file: FileFacts, module: ModuleDef, run: ReadonlySet<Expr>): Expr | undefined {
  const handlers = atomsSentIn(file, module).flatMap(({ call, message }) => (run.has(call) ? handlersOf(module, message).slice(0, 1) : []));
  const later = exprsRunBy(
    file,
    handlers.map(({ clause }) => clause.body),
  );
  return (
    [...run].find((e) => e.kind === 'call' && !needsNoUndoing(file, e)) ??
    later.find((e) => e.kind === 'call' && startVerbPattern.test(e.name) && !calledFunction(file, e))
  );
}

/**
 * Whether the call seems to leave nothing that a step-down would have to stop: it computes, logs, stores, sends a message or sets a timer.
 * Local calls pass, as their bodies are checked separately.
 */
function needsNoUndoing(file: FileFacts, call: Call): boolean {
  if (calledFunction(file, call) || storeWriteOf(call)) return true;
  const [target, ...rest] = call.args;
  const tellsToStart =
    target !== undefined && calledName(target) !== 'Kernel.self' && rest.some((arg) => startVerbPattern.test(atomOrTagOf(arg) ?? ''));
  if (tellsToStart || /^(?:spawn|start|apply|register|cmd$|shell$)/.test(call.name)) return false;
  return (
    /^(?:Kernel|Logger|IO|Enum|List|Map|MapSet|Keyword|String|Atom|System|DateTime|Node|Process|:erlang|:timer|:telemetry)$/.test(
      call.module ?? '',
    ) ||
    settingReaders.has(calledName(call)) ||
    hasAnyEffect(call, 'tells all nodes', 'tells one node') ||
    /^(?:GenServer|:gen_server|:e?rpc)\.(?:\w*cast|multi_?call)$/.test(calledName(call))
  );
}

/** Whether the call is to a standard module such as `Enum`, `Logger` or `Node`, other than `send`, `spawn`, `apply` or `exit`. */
export const onlyComputesOrLogs = (call: Call): boolean =>
  /^(?:Kernel|Logger|IO|Enum|List|Map|MapSet|Keyword|Node)$/.test(call.module ?? '') && !/^(?:send|spawn|apply|exit)/.test(call.name);

/** Whether the code only writes the role (`slots`), logs, resets counters, or announces the leader to other nodes. */
export function onlyWritesRole(file: FileFacts, module: ModuleDef, run: ReadonlySet<Expr>, slots: readonly RoleSlot[]): boolean {
  // The generated check can replace an announcement of the leader's node name, but not of its pid.
  const isAnnouncement = ({ name, args: [target] }: Call): boolean =>
    !slots.some(holdsPid) && (/^(?:abcast|multi_?cast)$/.test(name) || (/^(?:send|cast)$/.test(name) && target?.kind === 'tuple'));
  const isCovered = ({ place, value, written }: Write): boolean =>
    place.kind === 'whole' ||
    value.kind === 'integer' ||
    (place.kind === 'item' && bindingOf(file, written)?.source.from === 'parameter') ||
    slots.some(({ write }) => write.place.id === place.id);
  return (
    writesIn(module, file).every((write) => !run.has(write.written) || isCovered(write)) &&
    [...run].every((e) => e.kind !== 'call' || calledFunction(file, e) || storeWriteOf(e) || onlyComputesOrLogs(e) || isAnnouncement(e))
  );
}

/** Returns whether the code evaluates to a bare state or to a `{:noreply, …}` tuple. Undefined for anything else. */
export function resultKindOf(file: FileFacts, code: Expr): 'noreply' | 'state' | undefined {
  const shape = resolveResultExpr(file, code);
  if (tagOf(shape) === 'noreply') return 'noreply';
  return shape.kind === 'map' || /^(?:Map\.|Kernel\.(?:put_in|struct))/.test(calledName(shape)) ? 'state' : undefined;
}

/**
 * Returns the last decision point on the path from `site` to `claim`: in a helper with branches or several clauses, or in the handler of a
 * message to self.
 */
export function lastDecisionSite(file: FileFacts, site: Expr, claim: Expr, hops = 3): Expr {
  if (site === claim || hops === 0) return site;
  const clauses = clausesCalledBy(file, site);
  const inner = firstFound(clauses, (clause) => siteLeadingToClaim(file, clause, claim));
  if (!inner) return exprsRunBy(file, [site]).includes(claim) ? site : claim;
  const deeper = lastDecisionSite(file, inner, claim, hops - 1);
  return deeper !== inner || clauses.length > 1 || bodyAround(file, inner).branch ? deeper : site;
}
