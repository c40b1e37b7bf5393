/** Finds the code that stops a server on purpose. A supervisor that restarts it makes that a way to reset it. */

import { type CallSite, callSitesInFunction, placeOf, stepAt } from '../../../../analysis/calls/call-graph';
import { bodiesCalledBy } from '../../../../analysis/calls/callees';
import { tagsOf } from '../../../../analysis/replication/state-changes';
import { isInRequest, requestSearchLimits, sendsTo } from '../../../../analysis/servers/server-calls';
import { serverModules } from '../../../../analysis/servers/servers';
import { projectCallers, someCallPath } from '../../../../analysis/solver/call-paths';
import type { Code } from '../../../../analysis/summaries/project-code';
import { testOutcomesAt } from '../../../../analysis/values/control-dependence';
import { definitionOf, dependenciesInFileOf, resultsOf, resultsOfFunction } from '../../../../analysis/values/data-flow';
import { sizeFunctions } from '../../../../analysis/values/known-functions';
import { callsTo, functionClauseOf, functionsIn } from '../../../../elixir/facts';
import { atomOrTagOf, bothOrders, calledName, type Expr, isAtom, isEmptyList, tupleItems } from '../../../../elixir/ir';
import { hasAnyEffect } from '../../../../libraries/functions';
import { functionsRunAt } from './called-names';
import type { NamedServer } from './members';
import { type At, callAt, Obstacle } from './obstacle';
import { isBeforeEachSend, isStartedByEachRequest, sendingSitesOf } from './reloads';
import { callsBelowSites, callsInFilesWith, entriesOfServer, siteKeyOf } from './server-code';
import type { Start } from './starts';
import { targetsAt } from './targets';

const stopPattern = new RegExp(String.raw`^(?:(?:${serverModules.join('|')}|:gen_server)\.stop|Process\.exit)$`);

/** Any `stop` may be for the server, unless the code shows another target. */
function directStopsOf(code: Code, { server, name }: NamedServer): readonly CallSite[] {
  const isOfOther = (site: CallSite): boolean => {
    const targets = site.function.module === server.module ? [] : targetsAt(code, site);
    return targets.length > 0 && targets.every(({ kind, family }) => kind === 'pid' || (family ?? name.family) !== name.family);
  };
  const isOfCaller = (site: CallSite): boolean =>
    site.function.module !== server.module && calledName(callAt(code, site)?.e.args[0]) === 'Kernel.self';
  return callsInFilesWith(code, /\.(?:stop|exit)\b/).filter(
    (site) => stopPattern.test(stepAt(site).calls) && !isOfCaller(site) && !isOfOther(site),
  );
}

/** A server that does not trap exits stops when a linked page closes. */
function linksOf(code: Code, { server }: NamedServer): readonly CallSite[] {
  const isTrap = (site: CallSite): boolean => stepAt(site).calls === 'Process.flag' && stepAt(site).args[0]?.constant === ':trap_exit';
  if (code.functionsOf(server.module).flatMap(callSitesInFunction).some(isTrap)) return [];
  return callsInFilesWith(code, 'Process.link').filter((site) => stepAt(site).calls === 'Process.link');
}

const isStopResult = (e: Expr): boolean => /^stop(?:_and_reply)?$/.test(atomOrTagOf(e) ?? '');

/** Returns the calls that stop the server, or ask it to stop. */
export function stopsOf(code: Code, member: NamedServer): readonly CallSite[] {
  const { server, name } = member;
  const file = code.factsAt(server.path);
  // The callbacks of a state machine have the message in second place.
  const stoppingTags = (file ? functionsIn(file) : [])
    .filter((def) => def.module.name === server.module)
    .flatMap(({ name, clauses }) =>
      clauses.flatMap(({ clause: { patterns, guard, body } }) =>
        resultsOf(body).some(isStopResult) ? tagsOf(patterns[/^handle_(?:call|cast)$/.test(name) ? 0 : 1], guard) : [],
      ),
    );
  const asked = sendsTo(code, server, name).filter(({ site }) =>
    stepAt(site).args.some(({ constant = '' }) => stoppingTags.includes(constant)),
  );
  return [...asked.map(({ site }) => site), ...directStopsOf(code, member)];
}

/** Returns the results and the calls of `exit/1` with which the server stops itself after it has started. */
function ownStopsOf(code: Code, member: NamedServer): readonly (At & { readonly reason: string | undefined })[] {
  const below = callsBelowSites(code, entriesOfServer(code, member)).flatMap((site) => functionsRunAt(code, site));
  const run = [...code.functionsOf(member.server.module).filter(({ behaviour, name }) => behaviour && name !== 'init'), ...below];
  const files = [...new Set(run.map(({ path }) => path))].flatMap((path) => code.factsAt(path) ?? []);
  return files.flatMap((file) =>
    functionsIn(file)
      .filter((def) => run.some(({ module, name }) => module === def.module.name && name === def.name))
      .flatMap((def) => [
        ...resultsOfFunction(def)
          .map((result) => definitionOf(file, result))
          .filter(isStopResult)
          .map((e) => ({ file, e, reason: e.kind === 'atom' ? 'normal' : atomOrTagOf(tupleItems(e)[1]) })),
        ...def.clauses
          .flatMap((clause) => callsTo(file, ['Kernel.exit'], clause))
          .map((e) => ({ file, e, reason: atomOrTagOf(e.args[0]) })),
      ]),
  );
}

/** A permanent child is restarted after any exit, and a transient one after an abnormal one. `lookups` has those of the registry. */
export function checkNoStopIsReset(
  code: Code,
  member: NamedServer,
  starts: readonly Start[],
  { isPermanent, lookups }: { isPermanent: boolean; lookups: readonly CallSite[] },
): void {
  const isRestarted = (reason: string | undefined): boolean => isPermanent || !/^:?(?:normal|shutdown)$/.test(reason ?? '');
  const stopAt = (site: CallSite) => isInRequest(code, site) || site.function.behaviour !== undefined || undefined;
  const stops = directStopsOf(code, member);
  const sends = [...sendingSitesOf(code, member), ...stops];
  const links = isPermanent ? linksOf(code, member) : [];
  const direct = [...stops, ...links].find(
    (site) =>
      isRestarted(stepAt(site).arity === 1 ? 'normal' : stepAt(site).args[1]?.constant) &&
      someCallPath(site, { ...projectCallers(code), stopAt, limits: requestSearchLimits }).answer !== 'no',
  );
  const checks = new Set([...lookups, ...starts.map(({ site }) => site)].map(siteKeyOf));
  const isCheck = (site: CallSite): boolean => checks.has(siteKeyOf(site)) || stepAt(site).calls === 'GenServer.whereis';
  // Nobody is left in an abandoned process, so only a new visitor can find it gone.
  const isEnd = (stop: At): boolean => isAbandoned(code, stop) && isBeforeEachSend(code, sends, isCheck, /^(?:handle_\w+|terminate)$/);
  const stop = direct ? placeOf(direct) : ownStopsOf(code, member).find((own) => isRestarted(own.reason) && !isEnd(own));
  if (stop && !isStartedByEachRequest(code, sends, starts))
    throw new Obstacle(
      stop,
      'The supervisor restarts the process after this stop, and the edit ends restarts. If it should stay stopped, set `restart: :temporary` first.',
    );
}

/** Whether the stop happens only if a collection is empty and time has passed. */
function isAbandoned(code: Code, { file, e: stop }: At): boolean {
  const { def, clause } = functionClauseOf(file, stop) ?? {};
  const tested = testOutcomesAt(file, stop).flatMap(([e, holds]) => (holds ? inputsInProject(code, { file, e }) : []));
  const isConjunction = !tested.some(({ e }) => (e.kind === 'binary' || e.kind === 'unary') && /^(?:or|\|\||not|!)$/.test(e.operator));
  const isTimed =
    isAtom(clause?.patterns[0], 'timeout') ||
    tested.some(({ e }) => e.kind === 'call' && hasAnyEffect(e, 'reads monotonic clock', 'reads wall clock'));
  return def?.name === 'handle_info' && isConjunction && isTimed && tested.some((test) => testsEmptiness(code, test));
}

/** Returns the expressions from which a value is computed, also in the functions of the next file. */
function inputsInProject(code: Code, { file, e }: At, hops = 1): readonly At[] {
  return dependenciesInFileOf(file, e).flatMap((input) => {
    const bodies = input.kind === 'call' && hops > 0 ? bodiesCalledBy(code, file, input) : [];
    return [
      { file, e: input },
      ...bodies.flatMap(([body, home]) => (home === file ? [] : inputsInProject(code, { file: home, e: body }, hops - 1))),
    ];
  });
}

function testsEmptiness(code: Code, { file, e }: At): boolean {
  if (e.kind !== 'binary' || e.operator !== '==') return calledName(e) === 'Enum.empty?';
  const isSize = (side: Expr): boolean => inputsInProject(code, { file, e: side }).some((input) => sizeFunctions.has(calledName(input.e)));
  return bothOrders(e).some(
    ([left, right]) =>
      isEmptyList(right) ||
      (right.kind === 'map' && right.pairs.length === 0) ||
      (right.kind === 'integer' && right.value === 0 && isSize(left)),
  );
}
