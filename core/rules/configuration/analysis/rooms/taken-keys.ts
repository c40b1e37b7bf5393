/**
 * Checks that the error for a taken key gets unchanged from a room's `init` and `start_link` to its supervisor. The supervisor would adopt
 * another node's process in its place, and would repeat a restart that fails in another way until it exits itself.
 */

import {
  type CallSite,
  callersOfFunction,
  callSitesInFunction,
  stepAt,
  summaryAround,
  summaryKeyOf,
} from '../../../../analysis/calls/call-graph';
import { outcomesOf } from '../../../../analysis/solver/outcomes';
import type { Code } from '../../../../analysis/summaries/project-code';
import type { Summary } from '../../../../analysis/summaries/summary';
import { resultsOf } from '../../../../analysis/values/data-flow';
import { isTuple, type Shape, shapeOfPattern } from '../../../../analysis/values/pattern-matching';
import { functionClauseOf } from '../../../../elixir/facts';
import { containsAtom, type Expr } from '../../../../elixir/ir';
import { contains } from '../../../../text/positions';
import { functionsRunAt, isDynamic } from './called-names';
import type { Rooms } from './rooms';
import { callsBelowSites, isAmong, sitesOf } from './server-code';
import { startsChild, startsOneOf } from './starts';
import { type At, callAt, type Tie, tie } from './tie';

const namesRoom = ({ members }: Rooms, { file, e }: At): boolean =>
  e.kind === 'call' && members.some(({ server }) => server.path === file.path && server.range.start === e.callee.start);

/** Returns the tag of the error that a start gets for a taken key. A room that registers itself may return either. */
export function takenTagOf(rooms: Rooms): 'already_registered' | 'already_started' {
  const isPassedOn = ({ file, e }: At): boolean => !containsAtom(functionClauseOf(file, e)?.clause ?? e, 'already_started');
  return rooms.registryCalls.some((call) => namesRoom(rooms, call) && isPassedOn(call)) ? 'already_registered' : 'already_started';
}

export function* takenKeyTies(rooms: Rooms): Iterable<Tie> {
  const { code, servers, starts, childModules, registryCalls } = rooms;
  const modules = servers.map(({ server }) => server.module);
  const inits = modules.flatMap((module) => code.functionsNamed(`${module}.init`));
  const init = wayOut(code, inits, 'stop');
  const isInInit = isAmong(init.calls);
  const registrations = registryCalls.filter(
    (call) => namesRoom(rooms, call) || (call.e.name === 'register' && sitesOf([call]).some(isInInit)),
  );
  for (const at of registrations.flatMap((call) => init.changesOf(call, 'already_registered')))
    yield tie(at, 'Return `{:stop, {:already_registered, pid}}` from `init` if the key is taken, since another node may have it.');
  if (!starts.some(startsChild)) return;
  const functions = childModules
    .flatMap((module) => code.functionsOf(module))
    .filter((fn) => fn.name === 'start_link' || (!fn.behaviour && callersOfFunction(code, fn).length === 0));
  const start = wayOut(code, functions, 'error');
  const calls = start.calls
    .filter((site) => stepAt(site).calls.endsWith('.start_link') && (isDynamic(site) || startsOneOf(code, site, modules)))
    .flatMap((site) => callAt(code, site) ?? []);
  for (const tag of new Set([takenTagOf(rooms), 'already_started']))
    for (const at of calls.flatMap((call) => start.changesOf(call, tag)))
      yield tie(
        at,
        `Return \`{:error, {:${tag}, pid}}\` unchanged, since the supervisor would adopt another node's process, or exit after failed restarts.`,
      );
}

interface WayOut {
  /** All calls that the functions lead to. */
  readonly calls: readonly CallSite[];
  /** Returns where the result `{:error, {tag, pid}}` of a call is lost or changed. */
  changesOf(call: At, tag: string): readonly At[];
}

const maxHops = 6;

/** Each of `functions` must return `:ignore` or `{verdict, {tag, pid}}` for a taken key. */
function wayOut(code: Code, functions: readonly Summary[], verdict: 'stop' | 'error'): WayOut {
  const calls = callsBelowSites(code, functions.flatMap(callSitesInFunction));
  const isKept = (shape: Shape): boolean =>
    shape === 'ignore' ||
    (isTuple(shape) && shape[0] === verdict && isTuple(shape[1]) && /^already_(?:started|registered)$/.test(String(shape[1][0])));

  function follow({ file, e }: At, shape: Shape, tag: string, hops: number): readonly At[] {
    const outcomes = hops < maxHops ? outcomesOf(file, e, { shape, tag }).filter(({ kind }) => kind !== 'operand') : [];
    if (outcomes.length === 0) return [{ file, e }];
    // A result that holds the error has outcomes of its own. Any other takes its place.
    const isChanged = (result: Expr): boolean =>
      !outcomes.some(({ at }) => contains(result.range, at.range)) &&
      follow({ file, e: result }, shapeOfPattern(result), tag, hops + 1).length > 0;
    return outcomes.flatMap(({ kind, at, shape, branch }) => {
      if (branch) return branch.body && resultsOf(branch.body).some(isChanged) ? { file, e: branch.pattern ?? e } : [];
      const own = kind === 'returned' ? summaryAround(file, at) : undefined;
      const isOwn = (fn: Summary): boolean => own !== undefined && summaryKeyOf(fn) === summaryKeyOf(own);
      if (functions.some(isOwn)) return isKept(shape) ? [] : { file, e: at };
      const callers = calls.flatMap((site) => (functionsRunAt(code, site).some(isOwn) && callAt(code, site)) || []);
      return callers.length > 0 ? callers.flatMap((caller) => follow(caller, shape, tag, hops + 1)) : { file, e: at };
    });
  }
  return { calls, changesOf: (call, tag) => follow(call, ['error', [tag, undefined]], tag, 0) };
}
