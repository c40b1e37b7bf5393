/** Judges a room's calls of what each node has for itself: tables, settings, files, clocks and timers. */

import { type CallSite, callSitesInFunction, stepAt } from '../../../../analysis/calls/call-graph';
import { startsOf } from '../../../../analysis/servers/server-calls';
import type { Code } from '../../../../analysis/summaries/project-code';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { splitName } from '../../../../libraries/functions';
import { ownInputAdvice, runtimeSettingsOf, variableAdvice } from './boot-values';
import { sendsMonotonicTime } from './messages';
import { isNear, mayHoldValues, type Rooms } from './rooms';
import { argumentAt, callsInFilesWith, pathsTo } from './server-code';
import { atomsAt, targetIndexAt, targetsAt } from './targets';
import { callAt, placeAt, possibleTie, type Tie, tie } from './tie';

/** The room may make the calls `own`, if no other code makes the calls `other`. */
interface LocalResource {
  readonly own: RegExp;
  readonly other: RegExp;
  /** The argument that tells two of them apart. */
  readonly name?: number;
  /** Set if it matters only if the room sends a reading, and only for code that deals with the room. */
  readonly isClock?: true;
  /** Set if the other calls fill what the room reads. Each node may do that at its boot, with the same values. */
  readonly isFilled?: true;
  /** Set if the two calls usually have nothing to do with each other. */
  readonly isUncertain?: true;
  /** What to do at the other call. */
  readonly advice: string;
}

const filled = (what: string): Pick<LocalResource, 'isFilled' | 'advice'> => ({
  isFilled: true,
  advice: `Change ${what} on every node, since a shared process reads that of its own node.`,
});
const readsFile = /^File\.(?:read|stream|ls|exists)/;
const tableWrites = /:ets\.\w*(?:insert|update|delete|take|replace)/;

const resources: readonly LocalResource[] = [
  {
    own: tableWrites,
    other: /:ets\.(?!new\b)/,
    name: 0,
    advice: 'Ask the shared process for this, since it writes only the ETS table of its own node.',
  },
  { own: /^:ets\./, other: tableWrites, name: 0, ...filled('this ETS table') },
  { own: /^:persistent_term\.get/, other: /:persistent_term\.(?:put|erase)/, name: 0, ...filled('this persistent term') },
  { own: /^Application\.(?:get|fetch)_env/, other: /Application\.(?:put|delete)_/, name: 1, ...filled('this setting') },
  { own: /^System\.(?:get|fetch)_env/, other: /System\.(?:put|delete)_env/, name: 0, ...filled('this variable') },
  {
    own: /^File\.(?:(?:read|ls|stat)!?|exists\?|dir\?)$/,
    other: /File\.(?:write|open|cp|copy|rename|rm)|:file\./,
    isFilled: true,
    advice: 'Use storage that all nodes share, if a shared process reads this file from its own disk.',
  },
  {
    own: /^(?:System|:erlang)\.monotonic_time/,
    other: /\.monotonic_time/,
    isClock: true,
    advice: "Do not compare this with a time of the shared process, since each node's monotonic clock has its own origin.",
  },
  {
    own: /(?:PubSub|Endpoint)\.subscribe$/,
    other: /(?:local|direct)_broadcast/,
    advice: 'Broadcast this to all nodes if it is for the shared process, which subscribes on its own node.',
  },
  {
    own: /^:telemetry\.(?:execute|span)/,
    other: /:telemetry\.attach/,
    isUncertain: true,
    advice: "Check that this handler needs no events of the shared process, which reach only the handlers of that process's node.",
  },
];

interface RoomCalls {
  /** All calls that the rooms make. */
  readonly inside: readonly CallSite[];
  isOwn(site: CallSite): boolean;
  /** Judges a call that uses none of the resources. */
  otherwise(site: CallSite): Tie;
}

/** `sites` has the rooms' calls that are not known to work on any node. */
export function* resourceTies(rooms: Rooms, sites: readonly CallSite[], { inside, isOwn, otherwise }: RoomCalls): Iterable<Tie> {
  const { code } = rooms;
  const namesAt = (site: CallSite, index: number | undefined): readonly string[] => {
    const call = index === undefined ? undefined : callAt(code, site);
    return call && index !== undefined ? atomsAt(code, argumentAt(call, index)) : [];
  };
  const created = inside.filter((site) => stepAt(site).calls === ':ets.new').map((site) => namesAt(site, 0));
  const sendsTime = sites.some((site) => stepAt(site).calls.endsWith('.monotonic_time')) && sendsMonotonicTime(rooms);
  for (const site of sites) {
    const { calls, args } = stepAt(site);
    // The release has the same files on every node.
    if (readsFile.test(calls) && args[0]?.from.some((input) => input === 'Application.app_dir' || input === ':code.priv_dir')) continue;
    const resource = resources.find(({ own }) => own.test(calls));
    // A path that comes from a caller may be that of an upload.
    if (!resource || (calls.startsWith('File.') && args[0]?.from.some((input) => typeof input === 'number'))) {
      yield otherwise(site);
      continue;
    }
    if (resource.isClock && !sendsTime) continue;
    const names = namesAt(site, resource.name);
    const isWrite = resource.own === tableWrites;
    if (isWrite && !created.some((own) => names.length === 0 || own.some((name) => names.includes(name))))
      yield {
        ...tie(site, 'Keep this in the process or in a database, since the ETS table stays on one node and the process may run on any.'),
        cause: storeAt(code, site),
      };
    const mayBeSame = (use: CallSite): boolean => {
      const others = namesAt(use, resource.name);
      if (names.length > 0 && others.length > 0) return others.some((name) => names.includes(name));
      // Most tables belong to other code.
      return resource.isClock ? mayHoldValues(rooms, use) : !calls.startsWith(':ets.') || isNear(rooms, use);
    };
    const stored = calls.startsWith('Application.') ? [...runtimeSettingsOf(code, names)] : [];
    for (const use of callsInFilesWith(code, resource.other)) {
      if (!resource.other.test(stepAt(use).calls) || !mayBeSame(use) || isOwn(use)) continue;
      const fill = resource.isFilled && isAtBoot(code, use) ? callAt(code, use) : undefined;
      if (fill) stored.push(...fill.e.args.slice(fill.e.module === ':ets' ? 1 : 0).map((e) => ({ file: fill.file, e })));
      else yield { ...tie(use, resource.advice), isUncertain: resource.isUncertain || (resource.isClock === true && !isNear(rooms, use)) };
    }
    const variables = /^System\.\w+_env/.test(calls) ? [constantAt(code, site)] : [];
    const advice = ownInputAdvice(code, stored) ?? variableAdvice(variables);
    if (advice) yield { ...placeAt(site), ...advice, cause: `${advice.message} ${names}` };
  }
  yield* callerNames(code, inside);
  yield* foreignTimers(rooms, inside, isOwn);
}

function constantAt(code: Code, site: CallSite): string | undefined {
  const call = callAt(code, site);
  return call && constantOf(call.file, call.e.args[0]);
}

export function storeAt(code: Code, site: CallSite): string {
  const call = callAt(code, site);
  return `${splitName(stepAt(site).calls).module} ${atomsAt(code, call && argumentAt(call, 0))[0] ?? site.function.module}`;
}

/** Whether only the boot of each node runs the call. */
function isAtBoot(code: Code, site: CallSite): boolean {
  const isBoot = (each: CallSite): boolean =>
    /^(?:Application\.start|(?:GenServer|Supervisor)\.(?:init|handle_continue))\//.test(each.function.callback ?? '') &&
    startsOf(code, each.function.module, 0).every((start) => start.function.name === 'start_link');
  const ends = pathsTo(code, [site], (each) => isBoot(each) || undefined).filter(({ end }) => end !== undefined);
  return ends.length > 0 && ends.every(({ end }) => end === 'found');
}

/** What looks like a caller's pid may be a name that only the caller's node knows. */
function callerNames(code: Code, inside: readonly CallSite[]): readonly Tie[] {
  if (!inside.some((site) => targetIndexAt(site) !== undefined && targetsAt(code, site).length === 0)) return [];
  const registering = /(?:Process|:erlang)\.register\b/;
  return callsInFilesWith(code, registering)
    .filter((site) => registering.test(stepAt(site).calls))
    .map((site) => possibleTie(site, 'Give the shared process a pid in place of this name, which only this node knows.'));
}

/** A module that starts timers of its own may cancel them. */
function foreignTimers(rooms: Rooms, inside: readonly CallSite[], isOwn: (site: CallSite) => boolean): readonly Tie[] {
  const { code } = rooms;
  const startsTimer = (site: CallSite): boolean => /\.(?:(?:send|apply)_(?:after|interval)|start_timer)$/.test(stepAt(site).calls);
  const using = /(?:Process|:erlang)\.(?:read|cancel)_timer|:timer\.cancel/;
  const cancelsItsOwn = (site: CallSite): boolean =>
    stepAt(site).calls.includes('cancel') &&
    code.functionsOf(site.function.module).some((fn) => callSitesInFunction(fn).some((each) => startsTimer(each) && !isOwn(each)));
  const uses = inside.some(startsTimer) ? callsInFilesWith(code, using).filter((site) => using.test(stepAt(site).calls)) : [];
  return uses
    .filter((site) => !isOwn(site) && !cancelsItsOwn(site) && mayHoldValues(rooms, site))
    .map((site) => ({
      ...tie(site, 'Let the shared process read or cancel its own timer, since a timer works only on its node.'),
      isUncertain: !isNear(rooms, site),
    }));
}
