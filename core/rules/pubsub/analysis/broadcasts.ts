/** Finds the PubSub topics that a process subscribes to, and the messages broadcast to them. */

import {
  type CallSite,
  calleesOf,
  callersOfFunction,
  defineCallSearch,
  libraryCallsIn,
  libraryEntryOf,
  maySelectClause,
  runsInOtherProcess,
  stepAt,
  summaryKeyOf,
} from '../../../analysis/calls/call-graph';
import { callPathsTo, everyCallPath } from '../../../analysis/solver/call-paths';
import { lastPart } from '../../../analysis/sources/project-sources';
import { type Code, onceForName } from '../../../analysis/summaries/project-code';
import type { Summary, ValueSummary } from '../../../analysis/summaries/summary';
import { isTuple, type Shape } from '../../../analysis/values/pattern-matching';
import { groupBy } from '../../../elixir/facts';
import { countSteps, withSeparateBudget } from '../../../elixir/step-budget';
import { bareFunctionNames, broadcastPattern, functionsWhere } from '../../../libraries/functions';
import type { LibraryFunction } from '../../../libraries/library';
import { senderOption } from '../../../libraries/phoenix-pubsub';

/**
 * The shape of a broadcast message: a tag and tuple size (2 for `{:changed, user}`, 0 for a bare atom), the event name of an
 * `Endpoint.broadcast`, or a struct.
 */
export type Message = { readonly tag: string; readonly size: number } | { readonly event: string } | { readonly struct: string };

export interface Broadcast {
  readonly topic: string;
  readonly server?: string | undefined;
  readonly message: Message;
  /** The call at which both the topic and the message are known. This may be a caller of the function that broadcasts. */
  readonly at: CallSite;
}

export interface Subscription {
  readonly topic: string;
  readonly server: string | undefined;
  readonly hasSender: boolean;
  readonly at: CallSite;
}

/** Returns the PubSub server passed before the topic, if it is a literal module name. */
const serverOf = (args: readonly ValueSummary[], { topic }: LibraryFunction): string | undefined =>
  topic === 1 && args[0]?.constant?.includes('.') ? args[0].constant : undefined;

/** Whether the broadcast and the subscription may use the same PubSub server. Topics are not shared between servers. */
export const mayShareServer = ({ server }: Broadcast, { server: other }: Subscription): boolean => !server || !other || server === other;

/** The maximum number of calls followed between PubSub and the code that supplies the topic. */
const maxCallDepth = 3;

const unknownTerm: ValueSummary = { from: [] };

function topicOf(code: Code, term: ValueSummary): string | undefined {
  const [maker, other] = term.answerOf === undefined ? [] : code.functionsNamed(term.answerOf);
  // Do not resolve topic helpers with several arguments, such as `Topics.of(:user, id)`: they may build many different topics.
  const { constant, template } = (maker && !other && maker.arity < 2 && maker.answer) || term;
  const topic = template?.replace(/\{\w+\}/g, '*');
  return constant ?? (/^\*+$/.test(topic ?? '') ? undefined : topic);
}

/** Substitutes the call's arguments for the parameters that occur in `term`. */
function substituteArguments(term: ValueSummary, args: readonly ValueSummary[]): ValueSummary {
  if (term.parameter !== undefined) return args[term.parameter] ?? unknownTerm;
  if (term.template !== undefined)
    return { ...term, template: term.template.replace(/\{(\d+)\}/g, (_, at) => topicTextOf(args[Number(at)])) };
  if (term.first === undefined) return term;
  const { constant, parameter } = args[term.first] ?? unknownTerm;
  const { first: _, ...tuple } = term;
  return { ...tuple, ...(constant !== undefined && { constant }), ...(parameter !== undefined && { first: parameter }) };
}

/** Returns the text of an argument in a topic template: `{n}` for the caller's parameter n, `*` if unknown. */
const topicTextOf = ({ constant, template, parameter }: ValueSummary = unknownTerm): string =>
  constant?.replace(/^:/, '') ?? template ?? (parameter === undefined ? '*' : `{${parameter}}`);

/** Yields the subscriptions that the process running `fn` makes, directly or through callees. */
export function* subscriptionsOf(code: Code, fn: Summary, args?: readonly ValueSummary[], hops = maxCallDepth): Iterable<Subscription> {
  for (const [at, each] of fn.steps.entries()) {
    countSteps();
    if (runsInOtherProcess(each) || (args && !maySelectClause(fn, each.clause, args))) continue;
    const library = libraryEntryOf(code, each);
    const given_ = args ? each.args.map((arg) => substituteArguments(arg, args)) : each.args;
    if (library) {
      const topic = library.does === 'listens' ? topicOf(code, given_[library.topic ?? -1] ?? unknownTerm) : undefined;
      const hasSender = given_.some(({ options = {} }) => senderOption.name in options);
      if (topic !== undefined) yield { topic, server: serverOf(given_, library), hasSender, at: { function: fn, at } };
    } else if (hops > 0 && subscribeSearch(code, { function: fn, at }, hops)) {
      // Skip a callback's recursive calls: they add no further subscriptions.
      const callees = calleesOf(code, each).filter((callee) => callee.callback === undefined || summaryKeyOf(callee) !== summaryKeyOf(fn));
      for (const callee of callees) yield* subscriptionsOf(code, callee, given_, hops - 1);
    }
  }
}

const isSubscribeFunction = (known: LibraryFunction | undefined): boolean => known?.does === 'listens' && known.topic !== undefined;
const subscribeWords = new RegExp(`\\b(?:${bareFunctionNames(functionsWhere(isSubscribeFunction)).join('|')})\\b`);

export const subscribeSearch = defineCallSearch(subscribeWords, (code, call) => isSubscribeFunction(libraryEntryOf(code, call)));

const broadcastsByTopicCache = onceForName<ReadonlyMap<string, readonly Broadcast[]>>();

/** Returns the project's broadcasts to a topic whose message shape is statically known. */
export function broadcastsTo(code: Code, topic: string): readonly Broadcast[] {
  const all = () =>
    code
      .filesWith([broadcastPattern])
      .flatMap(libraryCallsIn)
      .flatMap((site) => [...broadcastsAt(code, site)]);
  return broadcastsByTopicCache(code, 'all', () => groupBy(withSeparateBudget(all), (each) => each.topic)).get(topic) ?? [];
}

const callersOfClause = (code: Code, at: CallSite): readonly CallSite[] =>
  callersOfFunction(code, at.function).filter((caller) => maySelectClause(at.function, stepAt(at).clause, stepAt(caller).args));

/** Yields the broadcasts made by a call. If the topic or message is a parameter, yields one per caller. */
function* broadcastsAt(code: Code, origin: CallSite): Iterable<Broadcast> {
  const known = libraryEntryOf(code, stepAt(origin));
  if (known?.does !== 'tells all nodes') return;
  const { args } = stepAt(origin);
  const call = { at: origin, topic: args[known.topic ?? -1] ?? unknownTerm, message: args[known.value ?? -1] ?? unknownTerm };
  const ways = callPathsTo([call], {
    callers: ({ at, topic, message }) =>
      callersOfClause(code, at).map((site) => ({
        at: site,
        topic: substituteArguments(topic, stepAt(site).args),
        message: substituteArguments(message, stepAt(site).args),
      })),
    stopAt: ({ at, topic, message }) =>
      !(dependsOnParameter(topic) || dependsOnParameter(message)) || callersOfFunction(code, at.function).length === 0 || undefined,
    limits: { hops: maxCallDepth },
  });
  for (const { site, end } of ways) {
    if (end !== 'found' && end !== 'limit') continue;
    const { at, topic, message } = site;
    const to = topicOf(code, topic);
    const what = known.isEvent ? eventOf(message) : messageOf(message);
    if (to === undefined || !what) continue;
    const hasId = topic.answerOf === undefined ? topic.template?.includes('{id}') : to.includes('*');
    if (!hasId || !(announcesNewRow(what, to) || isAboutNewRow(code, at)))
      yield { topic: to, message: what, at, server: serverOf(args, known) };
  }
}

const dependsOnParameter = (term: ValueSummary): boolean =>
  term.parameter !== undefined || term.first !== undefined || /\{\d+\}/.test(term.template ?? '');

/**
 * Whether the message announces a new row on that row's own topic, such as `{:created, order}` or `{:order_created, order}` on
 * `"order:#{id}"`.
 */
const announcesNewRow = (message: Message, topic: string): boolean =>
  'tag' in message && [':created', `:${/\b(\w+):\*$/.exec(topic)?.[1]?.replace(/s$/, '')}_created`].includes(message.tag);

/** Whether every call path to the broadcast inserts a row and updates none. A topic with a new row's id has no subscribers yet. */
function isAboutNewRow(code: Code, at: CallSite): boolean {
  const stopAt = ({ function: fn }: CallSite): boolean | undefined => {
    const doings = fn.steps.map((each) => libraryEntryOf(code, each)?.does);
    return doings.includes('changes rows') ? false : doings.includes('inserts rows') || undefined;
  };
  return everyCallPath(at, { callers: (site) => callersOfClause(code, site), stopAt, limits: { hops: 2 } }).answer === 'yes';
}

const eventOf = ({ constant }: ValueSummary): Message | undefined => (constant === undefined ? undefined : { event: constant });

function messageOf({ constant, struct, size = 0 }: ValueSummary): Message | undefined {
  if (struct !== undefined) return struct.startsWith('Phoenix.') ? undefined : { struct };
  return constant !== undefined && (size > 0 ? /^[:A-Z]/ : /^:/).test(constant) ? { tag: constant, size } : undefined;
}

export function shapeOfMessage(message: Message): Shape {
  if ('event' in message) return { kind: 'map', fields: { event: { kind: 'string', name: message.event } } };
  if ('struct' in message) return { kind: 'map', name: lastPart(message.struct) };
  const tag: Shape = message.tag.startsWith(':') ? message.tag.slice(1) : { kind: 'other' };
  return message.size === 0 ? tag : [tag, ...Array(message.size - 1).fill(undefined)];
}

/**
 * Whether a non-matching pattern looks intended for the message: it has the same tag, or one that differs only in its ending (`:update`,
 * `:updated`).
 */
export function isNearMiss(pattern: Shape, message: Message): boolean {
  const tag = isTuple(pattern) ? pattern[0] : pattern;
  const stemOf = (name: string): string => name.replace(/^:|(?:e?[ds]|e)$/g, '');
  return 'tag' in message && typeof tag === 'string' && stemOf(tag) === stemOf(message.tag);
}

export function messagePatternCode(message: Message): string {
  if ('event' in message) return `%{event: ${JSON.stringify(message.event)}}`;
  if ('struct' in message) return `%${message.struct}{}`;
  return message.size === 0 ? message.tag : `{${[message.tag, ...Array(message.size - 1).fill('_')].join(', ')}}`;
}

export const formatMessage = (message: Message): string =>
  `\`${'event' in message ? `"${message.event}"` : messagePatternCode('struct' in message ? { struct: lastPart(message.struct) } : message)}\``;
