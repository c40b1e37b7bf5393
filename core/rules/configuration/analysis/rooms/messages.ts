/** Checks that what a room gets and sends means the same on another node. Each part of it must be plain data, or come from a known call. */

import { type CallSite, libraryEntryOf, stepAt } from '../../../../analysis/calls/call-graph';
import { hasClusterRegistryName } from '../../../../analysis/nodes/cluster-registry';
import { defineFlow } from '../../../../analysis/solver/flow';
import type { Code } from '../../../../analysis/summaries/project-code';
import { utilityModules } from '../../../../analysis/summaries/summary';
import { calledFunction, definitionOf } from '../../../../analysis/values/data-flow';
import { returnedBy } from '../../../../analysis/values/flow/containers';
import { everything, isWildcard, type Selectors, withPath } from '../../../../analysis/values/flow/parts';
import { exprsAt, exprsIn, type FileFacts, findModule, parentOf } from '../../../../elixir/facts';
import { calledName, type Expr, tagOf, tupleItems } from '../../../../elixir/ir';
import { laggingCalls, localCounts, localHandles, plainResults, storedResults } from '../../../../libraries/any-node';
import { splitName } from '../../../../libraries/functions';
import { distinctBy } from '../../../../text/collections';
import type { Place } from '../../../../text/positions';
import { functionsRunAt } from './called-names';
import { isKnownCall } from './known-calls';
import type { Rooms } from './rooms';
import { argumentAt, callsBelowSites, isAmong, sitesOf } from './server-code';
import { type At, callAt, type Tie, tie } from './tie';

/** A path that makes a call a source, while the trace goes on through it. Only the whole project shows whether it is a library's. */
const asCall: Selectors = ['call'];

const isWhole = (path: Selectors): boolean => path.length === 0 || isWildcard(path);

/** Finds the functions and regexes in a value, and the calls that its parts come from. */
const parts = defineFlow<string>('parts of messages', {
  stopAt: (file, e, path) =>
    path !== asCall &&
    (isRunHere(file, e) || (e.kind === 'string' || e.kind === 'binary' ? isPlainOperation(e) : plainResults.test(calledName(e)))),
  from(_, e, path) {
    if (path === asCall || (isWhole(path) && localHandles.test(calledName(e)))) return calledName(e);
    if (!isWhole(path)) return undefined;
    if (e.kind === 'sigil') return /^[rR]$/.test(e.name) && 'Regex.compile';
    // A capture with a module is called by its name, so it needs no particular version.
    return (e.kind === 'fn' || (e.kind === 'capture' && !e.qualifier)) && 'fn';
  },
  besides: (file, e) => (e.kind === 'call' && e.module && !utilityModules.has(e.module) && !calledFunction(file, e) ? [[e, asCall]] : []),
  through: (_, e, path) => (e.kind === 'call' && path.length > 0 && e.module === 'Stream' ? withPath([e.args[0]], path) : undefined),
});

/** Whether `e` is a function that is called, and so is no part of the result. */
function isRunHere(file: FileFacts, e: Expr): boolean {
  const by = parentOf(file, e);
  if (by?.kind !== 'call') return by?.kind === 'apply' && by.fun === e;
  return by.args.length > 1 && by.args.at(-1) === e && higherOrderFunctions.test(calledName(by));
}

const higherOrderFunctions =
  /^(?:Enum\.(?!concat|into|zip|at)|(?:Map|List|Keyword|Kernel)\.(?:\w*update|new|filter|reject|then|tap|fold|\w+_lazy))/;

const isPlainOperation = (e: Expr): boolean => e.kind !== 'binary' || !/^(?:\|\||or|&&|and|\+\+|--)$/.test(e.operator);

/** A count survives arithmetic and formatting. A difference of two is a duration. */
const counts = defineFlow<string>('counts in messages', {
  stopAt: (_, e) => e.kind === 'binary' && e.operator === '-' && e.right.kind !== 'integer' && e.right.kind !== 'attribute',
  from: (_, e) =>
    (localCounts.test(calledName(e)) ||
      (e.kind === 'call' && calledName(e) === 'Kernel.inspect' && calledName(e.args[0]) === 'Kernel.self')) &&
    calledName(e),
  crosses: ['result', 'caller', 'argument'],
});

export function* messageTies(rooms: Rooms): Iterable<Tie> {
  const { code, sends, entries } = rooms;
  const messages = sends
    .flatMap(({ call }) => callAt(code, call) ?? [])
    // `Agent.get(agent, module, function, arguments)` has its data last.
    .flatMap((call) => argumentAt(call, call.e.module === 'Agent' && call.e.args.length > 3 ? 3 : 1) ?? []);
  const registered = registeredValuesOf(rooms);
  for (const value of [...messages, ...registered]) {
    for (const { at } of counts.into(value.file, value.e, code, [everything]).sources)
      yield tie(at, 'Use a random id or the system time, since a count or monotonic time means something only on the node that made it.');
    yield* tiesOfValue(code, value, () => false, registered.includes(value));
  }
  const isOwnCall = isAmong(callsBelowSites(code, entries));
  const isJudged = ({ path, range }: Place): boolean => {
    const file = code.factsAt(path);
    return sitesOf(file ? exprsAt(file, range).flatMap((e) => (e.kind === 'call' ? { file, e } : [])) : []).some(isOwnCall);
  };
  for (const value of valuesSentBy(rooms)) yield* tiesOfValue(code, value, isJudged);
}

/** A lookup brings a room's value in the registry to any node. */
function registeredValuesOf({ code, members, registryCalls }: Rooms): readonly At[] {
  const inNames = members.flatMap(({ name: { at } }) => {
    const file = code.factsAt(at.path);
    const name = file && exprsAt(file, at.range).flatMap((e) => tupleItems(e).slice(2))[0];
    return file && name
      ? tupleItems(definitionOf(file, name))
          .slice(2)
          .map((e) => ({ file, e }))
      : [];
  });
  const given = registryCalls.flatMap((call) => {
    const { file, e } = (/^(?:register|update_value)$/.test(call.e.name) && argumentAt(call, 2)) || {};
    return file && e ? (call.e.name === 'register' ? [e] : returnedBy(file, e)).map((value) => ({ file, e: value })) : [];
  });
  return [...inNames, ...given];
}

/** `isJudged` selects the calls of unknown libraries that are judged anyway, as the room's own. */
function* tiesOfValue(code: Code, { file, e }: At, isJudged: (call: Place) => boolean, isRegistered = false): Iterable<Tie> {
  const [verb, way] = isRegistered ? ['Register', 'a lookup brings this to any node'] : ['Send', 'this goes to a process on another'];
  for (const { found, at } of parts.into(file, e, code, [everything]).sources) {
    if (found === 'fn')
      yield tie(
        at,
        `${verb} data or \`&Module.function/1\` in place of this function, which fails on a node with another version of its module.`,
      );
    else if (/^(?:Regex|:re|:binary)\./.test(found) && localHandles.test(found))
      yield tie(
        at,
        `${verb} the source of this pattern and compile it where it is used, since a compiled one may work only on its own node.`,
      );
    else if (localHandles.test(found) || !(returnsData(code, found) || isJudged(at)))
      yield {
        ...tie(at, `${verb} plain data if \`${found}\` returns something of its own node, since ${way}.`),
        isUncertain: !localHandles.test(found),
      };
  }
}

function returnsData(code: Code, calls: string): boolean {
  const { module } = splitName(calls);
  const isKnown = [storedResults, laggingCalls, localCounts].some((known) => known.test(calls)) || isKnownCall(code, { calls });
  return isKnown || hasClusterRegistryName(module) || code.functionsNamed(calls).length > 0;
}

export const sendsMonotonicTime = (rooms: Rooms): boolean =>
  valuesSentBy(rooms).some(({ file, e }) =>
    counts.into(file, e, rooms.code, [everything]).sources.some(({ found }) => found.endsWith('.monotonic_time')),
  );

/** Returns the rooms' replies, and the messages that they send to other processes. */
function valuesSentBy({ code, servers, entries }: Rooms): readonly At[] {
  // A callback may leave its whole result to a function of another module.
  const helpers = callsBelowSites(code, entries)
    .flatMap((site) => functionsRunAt(code, site))
    .filter(({ module }) => !code.moduleNamed(module)?.behaviours.length);
  const replies = distinctBy([...servers.map(({ server }) => server), ...helpers], ({ module }) => module).flatMap((home) => {
    const file = code.factsAt(home.path);
    const module = file && findModule(file, home.module);
    const tuples = file && module ? exprsIn(file, module).filter((e) => tagOf(e) === 'reply') : [];
    // A state machine's action is `{:reply, from, reply}`.
    const index = module?.behaviours.some((name) => /statem|StateMachine/.test(name)) ? 2 : 1;
    return tuples.flatMap((tuple) => tupleItems(tuple).slice(index, index + 1)).flatMap((e) => (file ? { file, e } : []));
  });
  const leavesProcess = (site: CallSite): boolean =>
    stepAt(site).calls.endsWith('.reply') ||
    libraryEntryOf(code, stepAt(site))?.does === 'tells all nodes' ||
    (/^(?:Kernel|Process)\.send$/.test(stepAt(site).calls) && !isToItself(code, site));
  const sent = callsBelowSites(code, entries)
    .filter(leavesProcess)
    .flatMap((site) => callAt(code, site) ?? []);
  return [...replies, ...sent.flatMap(({ file, e }) => e.args.slice(1).map((arg) => ({ file, e: arg })))];
}

const isToItself = (code: Code, site: CallSite): boolean => calledName(callAt(code, site)?.e.args[0]) === 'Kernel.self';
