/** Decides whether a subscription shows that each node runs its own copy of a server on purpose. */

import { broadcastPattern } from '../../libraries/functions';
import type { Place } from '../../text/positions';
import { type CallSite, callSitesInFunction, defineCallSearch, findInFunction, libraryEntryOf, placeOf, stepAt } from '../calls/call-graph';
import type { Code } from '../summaries/project-code';
import { messageHandlersOf, type Server, startingFunctionsOf } from './servers';

const subscribes = defineCallSearch(/subscribe|listen|join/, (code, step) => libraryEntryOf(code, step)?.does === 'listens');
const broadcasts = defineCallSearch(broadcastPattern, (code, step) => libraryEntryOf(code, step)?.does === 'tells all nodes');
const forwards = defineCallSearch(/send|local_broadcast|dispatch/, (_, { calls }) =>
  /^(?:Kernel|Process)\.send$|\.local_broadcast|^Registry\.dispatch$/.test(calls),
);

/**
 * Finds a subscription by which the copies follow each other, or by which each follows a source for its own node. `broadcast` is one with
 * which the server or its caller announces a change to all nodes.
 */
export function subscriptionOf(code: Code, server: Server, broadcast: CallSite | undefined): Place | undefined {
  const subscriptions = startingFunctionsOf(code, server)
    .flatMap(callSitesInFunction)
    .flatMap((site) => subscribes(code, site) ?? []);
  if (subscriptions.length === 0) return undefined;
  const functions = code.functionsOf(server.module);
  const announced = [broadcast ?? [], functions.flatMap(callSitesInFunction).flatMap((site) => broadcasts(code, site) ?? [])].flat();
  const fansOut = functions.some((fn) => fn.name === 'handle_info' && findInFunction(forwards, code, fn));
  const found = subscriptions.find((site) => {
    const topic = topicOf(code, site);
    const isForKey = topic === undefined || topic.includes('*');
    if (!broadcast) return isForKey || fansOut || messageHandlersOf(code, server.module).some(({ changesState }) => changesState);
    return (isForKey && fansOut) || announced.some((each) => mayBeSameTopic(topicOf(code, each) ?? (isForKey ? '*' : ''), topic));
  });
  return found && placeOf(found);
}

/** Returns the topic with `*` for each variable part, or undefined if the code does not show it. */
function topicOf(code: Code, site: CallSite): string | undefined {
  const given = stepAt(site).args[libraryEntryOf(code, stepAt(site))?.topic ?? -1];
  const topic = given?.answerOf === undefined ? given : code.functionsNamed(given.answerOf)[0]?.answer;
  return topic?.template?.replace(/\{\w+\}/g, '*') ?? topic?.constant;
}

function mayBeSameTopic(other: string, one = '*'): boolean {
  const startsLike = (topic: string, pattern: string): boolean => pattern.includes('*') && topic.startsWith(pattern.replace(/\*.*/s, ''));
  return one === other || startsLike(one, other) || startsLike(other, one);
}
