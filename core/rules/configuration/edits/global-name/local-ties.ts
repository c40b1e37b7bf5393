/**
 * Checks that a server and its callers share nothing but messages, since they may now run on different nodes. Each call of the server must
 * do the same on every node, or use something local that no other code uses.
 */

import { type CallSite, callersOfFunction, callSitesInFunction, placeOf, stepAt } from '../../../../analysis/calls/call-graph';
import { startsOf } from '../../../../analysis/servers/server-calls';
import { everyCallPath } from '../../../../analysis/solver/call-paths';
import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { laggingCalls } from '../../../../libraries/any-node';
import type { ProjectFacts } from '../../../../project/project';
import { functionsCalled, isDynamic, namesCalledAt } from './called-names';
import { isKnownCall } from './known-calls';
import { checkStateIsNotLeftOnNode } from './left-state';
import type { NamedServer } from './members';
import { Obstacle } from './obstacle';
import { wordOf } from './registry-uses';
import { callsBelowSites, callsInFilesWith, helperStartedAt, serverNamed, siteKeyOf } from './server-code';
import { requestPattern, targetIndexAt, targetsAt } from './targets';
import { mayBeCalledByTemplate } from './templates';

/** The processes that the edit moves. */
export interface Moved {
  readonly registry: string;
  /** The calls of the registry and of its processes' supervisors, which the edit mends. */
  readonly mended: ReadonlySet<string>;
}

/** Whether a call works on any node, given that the project's functions which it runs do. */
export function worksOnAnyNode(code: Code, site: CallSite, { registry, mended }: Moved): boolean {
  const step = stepAt(site);
  const isKnown = (calls: string): boolean => functionsCalled(code, calls, step.arity).length > 0 || isKnownCall(code, { ...step, calls });
  if (mended.has(siteKeyOf(site)) || namesCalledAt(code, site).every(isKnown)) return true;
  if (targetIndexAt(site) === undefined) return false;
  const targets = targetsAt(code, site);
  // The pid of a subscriber often cannot be traced. A server must be, since it may keep state.
  const isShown = targets.length > 0 || !requestPattern.test(step.calls);
  return isShown && targets.every(({ kind, family }) => kind === 'pid' || kind === 'other' || (kind === 'registry' && family === registry));
}

/** Something that each node has for itself. The server may make the calls `own`, if no other code makes the calls `other`. */
interface LocalResource {
  readonly what: string;
  readonly own: RegExp;
  readonly other: RegExp;
  /** The argument that tells two of them apart. */
  readonly name?: number;
}

const resources: readonly LocalResource[] = [
  { what: 'an ETS table', own: /^:ets\./, other: /:ets\./, name: 0 },
  { what: 'a persistent term', own: /^:persistent_term\.get/, other: /:persistent_term\.(?:put|erase)/, name: 0 },
  { what: 'a setting', own: /^Application\.(?:get|fetch)_env/, other: /Application\.(?:put|delete)_/, name: 1 },
  { what: 'the environment', own: /^System\.(?:get|fetch)_env/, other: /System\.(?:put|delete)_env/ },
  { what: 'a file', own: /^File\.read!?$/, other: /File\.(?:write|open|stream|cp|copy|rename|rm)|:file\./ },
  { what: 'the monotonic clock', own: /^(?:System|:erlang)\.monotonic_time/, other: /\.monotonic_time/ },
  { what: 'a topic', own: /(?:PubSub|Endpoint)\.subscribe$/, other: /(?:local|direct)_broadcast/ },
  { what: 'telemetry events', own: /^:telemetry\.(?:execute|span)/, other: /:telemetry\.attach/ },
];

/** `entries` has the calls that the servers and their helpers make directly, and `others` the project's servers outside the registry. */
export function checkLocalTies(project: ProjectFacts, moved: Moved, entries: readonly CallSite[], others: readonly NamedServer[]): void {
  const { code } = project;
  const inside = callsBelowSites(code, entries);
  const isOwn = ownCallTest(project, entries, inside);
  for (const site of inside) {
    if (worksOnAnyNode(code, site, moved)) continue;
    const { what, uses } = resourceAt(code, site) ?? helperAt(code, site, others) ?? {};
    if (!uses) throw new Obstacle(placeOf(site), unknownCallMessage(site));
    const shared = uses.find((use) => use.function.callback !== 'Application.start/2' && !isOwn(use));
    if (shared) throw new Obstacle(placeOf(shared), `This code shares ${what} with the process, and each node has its own.`);
  }
  checkStateIsNotLeftOnNode(code, inside, others);
  checkCallersHaveNoNames(code, inside);
  checkTimersAreOwn(code, inside, isOwn);
}

function unknownCallMessage(site: CallSite): string {
  const { calls } = stepAt(site);
  if (targetIndexAt(site) !== undefined) return 'The process sends to a name or a server here that may be local to its node.';
  if (laggingCalls.test(calls)) return `The process calls \`${calls}\`, which would miss what a caller on another node has just changed.`;
  const call = isDynamic(site) ? 'a module that the code does not show' : `\`${calls}\``;
  return `The process calls ${call}, which is not known to work when its callers run on other nodes.`;
}

/** Returns a test for whether only the servers make a call. */
function ownCallTest(project: ProjectFacts, entries: readonly CallSite[], inside: readonly CallSite[]): (site: CallSite) => boolean {
  const { code } = project;
  const [first, all] = [new Set(entries.map(siteKeyOf)), new Set(inside.map(siteKeyOf))];
  const callers = ({ function: fn }: CallSite): readonly CallSite[] => [
    ...callersOfFunction(code, fn),
    ...callsInFilesWith(code, `.${fn.name}`).filter((each) => isDynamic(each) && stepAt(each).calls.endsWith(`.${fn.name}`)),
  ];
  const stopAt = (site: CallSite): boolean | undefined => {
    if (first.has(siteKeyOf(site)) || roleOf(site.function.path) !== 'production') return true;
    return all.has(siteKeyOf(site)) && !mayBeCalledByTemplate(project, site.function) ? undefined : false;
  };
  return (site) => everyCallPath(site, { callers, key: (each) => each.function, stopAt }).answer === 'yes';
}

/** Something local that a call uses, with the project's calls that use it too. */
interface LocalUses {
  readonly what: string;
  readonly uses: readonly CallSite[];
}

function resourceAt(code: Code, site: CallSite): LocalUses | undefined {
  const { calls, args } = stepAt(site);
  const resource = resources.find(({ own }) => own.test(calls));
  // A path that comes from a caller may be that of an upload.
  if (!resource || (calls.startsWith('File.') && args[0]?.from.some((input) => typeof input === 'number'))) return undefined;
  const nameAt = (each: CallSite) => (resource.name === undefined ? undefined : stepAt(each).args[resource.name]?.constant);
  const name = nameAt(site);
  const isSame = (each: CallSite): boolean => name === undefined || (stepAt(each).calls !== ':ets.new' && (nameAt(each) ?? name) === name);
  const uses = callsInFilesWith(code, resource.other).filter((each) => resource.other.test(stepAt(each).calls) && isSame(each));
  return { what: resource.what, uses };
}

/** A helper is a server of the project that the call starts without a name, or addresses by a constant one. */
function helperAt(code: Code, site: CallSite, others: readonly NamedServer[]): LocalUses | undefined {
  const { calls, arity } = stepAt(site);
  if (/^Agent\.start(?:_link)?$/.test(calls) && arity === 1) return { what: 'an Agent', uses: [] };
  const started = helperStartedAt(site);
  if (started !== undefined) return code.defines(started) ? { what: `\`${started}\``, uses: startsOf(code, started, 0) } : undefined;
  const [target, other] = targetsAt(code, site);
  const helper = other ? undefined : serverNamed(others, target?.family);
  if (!helper) return undefined;
  const { family = '' } = helper.name;
  const naming = callsInFilesWith(code, wordOf(family)).filter((each) => stepAt(each).args[0]?.constant === family);
  const clients = code.functionsOf(helper.server.module).flatMap(callSitesInFunction);
  const uses = [
    ...naming.filter((each) => !/\.(?:start|start_link|child_spec)$/.test(stepAt(each).calls)),
    ...clients.filter((each) => targetIndexAt(each) !== undefined),
  ];
  return { what: `the process \`${family}\``, uses };
}

/** What looks like a caller's pid may be a name that only the caller's node knows. */
function checkCallersHaveNoNames(code: Code, inside: readonly CallSite[]): void {
  if (!inside.some((site) => targetIndexAt(site) !== undefined && targetsAt(code, site).length === 0)) return;
  const registering = /(?:Process|:erlang)\.register\b/;
  const named = callsInFilesWith(code, registering).find((site) => registering.test(stepAt(site).calls));
  if (named) throw new Obstacle(placeOf(named), 'The process may send to this name, which only its own node knows.');
}

/** A module that starts timers of its own may cancel them. */
function checkTimersAreOwn(code: Code, inside: readonly CallSite[], isOwn: (site: CallSite) => boolean): void {
  const startsTimer = (site: CallSite): boolean => /\.(?:(?:send|apply)_(?:after|interval)|start_timer)$/.test(stepAt(site).calls);
  const using = /(?:Process|:erlang)\.(?:read|cancel)_timer|:timer\.cancel/;
  const cancelsItsOwn = (site: CallSite): boolean =>
    stepAt(site).calls.includes('cancel') &&
    code.functionsOf(site.function.module).some((fn) => callSitesInFunction(fn).some((each) => startsTimer(each) && !isOwn(each)));
  const uses = inside.some(startsTimer) ? callsInFilesWith(code, using).filter((site) => using.test(stepAt(site).calls)) : [];
  const timer = uses.find((site) => !isOwn(site) && !cancelsItsOwn(site));
  if (timer) throw new Obstacle(placeOf(timer), 'This may use a timer of the process, which only its own node can do.');
}
