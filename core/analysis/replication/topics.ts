/** Compares the topic of a broadcast with the topics that a server subscribes to. */

import { callsTo, type FileFacts } from '../../elixir/facts';
import { calledName } from '../../elixir/ir';
import { withSeparateBudget } from '../../elixir/step-budget';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import { type CallSite, callSitesInFunction, libraryEntryOf, placeOf, stepAt } from '../calls/call-graph';
import { type KeyedList, keyedList } from '../calls/keyed-list';
import { lastPart } from '../sources/project-sources';
import { type Code, onceForName } from '../summaries/project-code';
import { definitionOf } from '../values/data-flow';
import { passesTag } from './work';

/** Whether the broadcast's topic and those of all the subscriptions are constants, and none of them match. */
export function missesSubscriptions(code: Code, broadcast: CallSite, subscriptions: readonly CallSite[]): boolean {
  const sent = topicOf(code, broadcast);
  return sent !== undefined && subscriptions.every((site) => (topicOf(code, site) ?? sent) !== sent);
}

const sendersMemo = onceForName<{ readonly all: readonly CallSite[]; readonly onTopics: KeyedList<CallSite> }>();

/** Returns the calls that pass the tag in files that may broadcast, except those that miss the subscriptions. */
export function possibleSendersOf(code: Code, tag: string, subscriptions: readonly CallSite[]): readonly CallSite[] {
  const { all, onTopics } = sendersMemo(code, tag, () =>
    withSeparateBudget(() => {
      const sites = code
        .filesWith([lastPart(tag), /broadcast|publish|notify|PubSub|members|Node\.list/])
        .flatMap(({ functions }) => functions.flatMap(callSitesInFunction))
        .filter((site) => passesTag(site, [tag]));
      return { all: sites, onTopics: keyedList(sites, (site) => [topicOf(code, site)]) };
    }),
  );
  const topics = subscriptions.map((site) => topicOf(code, site));
  return topics.includes(undefined) ? all : onTopics([...topics, undefined]);
}

/** Returns the topic of a library call, if it is a constant or the constant result of a project function. */
function topicOf(code: Code, site: CallSite): string | undefined {
  const topic = stepAt(site).args[libraryEntryOf(code, stepAt(site))?.topic ?? -1];
  if (!topic || topic.constant !== undefined) return topic?.constant;
  const { path, range } = placeOf(site);
  const name = code.gatherIn(path, topicFunctionsIn)[0]?.get(String(range.start));
  return name && code.functionsNamed(name).find(({ arity }) => arity === 0)?.answer?.constant;
}

const functionsWithTopic = functionsWhere(({ topic }) => topic !== undefined);

/** Maps the offset of each call to the function without arguments that returns its topic. Summaries omit one behind an attribute. */
const topicFunctionsIn = (file: FileFacts): readonly ReadonlyMap<string, string>[] => [
  new Map(
    callsTo(file, functionsWithTopic).flatMap((call) => {
      const given = call.args[libraryFunctionOf(call)?.topic ?? -1];
      const topic = given && definitionOf(file, given);
      return topic?.kind === 'call' && topic.args.length === 0 ? [[String(call.callee.start), calledName(topic)] as const] : [];
    }),
  ),
];
