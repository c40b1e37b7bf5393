/** Recognises the calls and messages that go to every node. */

import { countSteps as spend } from '../../elixir/step-budget';
import { functionsWithEffect, libraryFunctions } from '../../libraries/functions';
import type { LibraryEffect } from '../../libraries/library';
import { type CallSite, calleesOf, callSitesInFunction, leadsToEffect, libraryEntryOf, stepAt } from '../calls/call-graph';
import { type Code, onceForSummary } from '../summaries/project-code';
import type { FileSummary, Step, Summary } from '../summaries/summary';
import { isSentInLoop } from './call-context';
import { remoteCalleesOf } from './work';

export const multiNodeCallPattern = /multi_?call|multicast|[as]bcast|eval_everywhere/;
export const remoteCallPattern = new RegExp(`${multiNodeCallPattern.source}|rpc|Node\\.spawn`);
const remoteCallFunctions = new Set(functionsWithEffect('runs on other nodes'));

const cachedSummaryCheck = onceForSummary<boolean>();

const listsNodes = (code: Code, fn: Summary): boolean =>
  cachedSummaryCheck(code, fn, 'lists', () => {
    spend(fn.steps.length);
    return fn.steps.some(
      (step) => step.under.every((name) => !remoteCallFunctions.has(name)) && leadsToEffect(code, step, nodeListEffects, 1),
    );
  });
const nodeListEffects: ReadonlySet<LibraryEffect> = new Set(['lists nodes']);

/**
 * Whether the call appears to run on all nodes: it is in a multicall, or in a remote call made by a function that reads the node list
 * without picking one node.
 */
export function runsOnAllNodes(code: Code, site: CallSite): boolean {
  const step = stepAt(site);
  const runners = [
    ...step.under,
    ...(libraryEntryOf(code, step)?.callback || remoteCalleesOf(code, step).length > 0 ? [step.calls] : []),
  ].filter((name) => remoteCallFunctions.has(name));
  return runners.some((name) => multiNodeCallPattern.test(name)) || (runners.length > 0 && iteratesOverNodes(code, site.function));
}

const iteratesOverNodes = (code: Code, fn: Summary): boolean =>
  cachedSummaryCheck(
    code,
    fn,
    'goes through',
    () => listsNodes(code, fn) && !fn.steps.some(({ calls }) => pickOneElementPattern.test(calls)),
  );
const pickOneElementPattern = /^(?:Enum\.(?:random|at|find|m(?:in|ax)\w*)|Kernel\.hd|List\.first)$/;

const remoteCallEffects: ReadonlySet<LibraryEffect> = new Set(['runs on other nodes']);

/**
 * Whether a project function appears to make a remote call to every node, judging by a multicall, its use of the node list, or its name.
 */
function fansOut(code: Code, fn: Summary): boolean {
  const isForAll = /(?:^|_)(?:all|each|every)_(?:\w{1,40}_)?nodes?|everywhere/.test(fn.name) || iteratesOverNodes(code, fn);
  return (
    fn.arity > 0 &&
    fn.steps.some((step) => (isForAll || multiNodeCallPattern.test(step.calls)) && leadsToEffect(code, step, remoteCallEffects, 2))
  );
}

const callsRemotely = ({ steps }: Summary): boolean => steps.some(({ calls }) => remoteCallFunctions.has(calls));

/**
 * Whether a wrapper runs the call on all nodes: `Cache.drop` in `Cluster.on_all_nodes(fn -> Cache.drop(id) end)` or in
 * `Cluster.multicast(Cache, :drop, [id])`.
 */
export const isFannedOutByWrapper = (code: Code, site: CallSite): boolean =>
  stepAt(site)
    .under.filter((name) => name.includes('.') && !libraryFunctions.has(name) && code.mayReach(name, remoteCallPattern, 2))
    .flatMap(code.functionsNamed)
    .some((wrapper) => fansOut(code, wrapper) || (callsRemotely(wrapper) && iteratesOverNodes(code, site.function)));

/** Returns the files that make a remote call, or use a wrapper of one. */
export function filesWithRemoteCalls(code: Code): readonly FileSummary[] {
  const files = code.filesWith([remoteCallPattern]);
  const wrappers = files.flatMap(({ functions }) => functions.filter((fn) => fansOut(code, fn) || callsRemotely(fn)));
  return [...files, ...wrappers.flatMap((wrapper) => code.filesCalling(wrapper))];
}

const isSend = ({ calls }: Step): boolean =>
  /^(?:Kernel|Process|GenServer|Agent|:erlang|:gen_server)\.(?:send|cast|call|update)$/.test(calls);

const isToNameOnNode = ({ args: [to] }: Step): boolean => to?.size === 2 && to.constant !== ':global';

const listsMembers = ({ calls }: Step): boolean => libraryFunctions.get(calls)?.visible !== undefined;

/** Whether the call sends a message to all nodes or members of a group, itself or through a helper that it passes the message to. */
export function sendsToAllNodes(code: Code, site: CallSite, hops = 3): boolean {
  const step = stepAt(site);
  const does = libraryEntryOf(code, step)?.does;
  if (does === 'tells all nodes' || (does === 'runs on other nodes' && multiNodeCallPattern.test(step.calls))) return true;
  if (isSend(step)) {
    const isToMember = step.args[0]?.from.some(
      (calls) =>
        typeof calls === 'string' &&
        (libraryFunctions.get(calls)?.visible || calleesOf(code, { calls }).some(({ steps }) => steps.some(listsMembers))),
    );
    return (isToNameOnNode(step) || isToMember === true) && isSentInLoop(code, site);
  }
  const forwards = (inner: CallSite): boolean =>
    stepAt(inner).args.some(({ from }) => from.some((source) => typeof source === 'number')) && sendsToAllNodes(code, inner, hops - 1);
  return (
    hops > 0 &&
    calleesOf(code, step).some((fn) => cachedSummaryCheck(code, fn, `forwards ${hops}`, () => callSitesInFunction(fn).some(forwards)))
  );
}

/** Whether the call itself may reach another node. A computed target may be a pid of any node. */
export function contactsPeer(code: Code, site: CallSite): boolean {
  const step = stepAt(site);
  if (
    remoteCallFunctions.has(step.calls) ||
    libraryEntryOf(code, step)?.does === 'tells all nodes' ||
    step.calls.includes('.direct_broadcast')
  )
    return true;
  const isSent = isSend(step) || step.calls === 'Agent.get';
  return isSent && (isToNameOnNode(step) || (step.args[0]?.from.some((source) => source !== 'Kernel.self') ?? false));
}

/** Weaker than `sendsToAllNodes`: also accepts a function that is named like a broadcast, and any send beside a list of nodes. */
export const mayLeaveNode = (code: Code, site: CallSite): boolean =>
  /\.(?:broadcast|publish)/.test(stepAt(site).calls) ||
  (/\.(?:send|cast)$/.test(stepAt(site).calls) &&
    contactsPeer(code, site) &&
    (site.function.steps.some(listsMembers) || listsNodes(code, site.function)));
