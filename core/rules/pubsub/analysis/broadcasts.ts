/** Who is told what through PubSub: the topics that a process subscribes to, and the messages that are broadcast to them. */

import {
  type CallSite,
  calleesOf,
  callersOfFunction,
  isClauseFor,
  keyOf,
  libraryCallsIn,
  libraryOf,
  runsElsewhere,
  searchFor,
  stepAt,
} from '../../../analysis/calls/call-graph';
import { lastPart } from '../../../analysis/sources/project-sources';
import { type Code, onceForName } from '../../../analysis/summaries/project-code';
import type { Summary, Term } from '../../../analysis/summaries/summary';
import { addToGroup } from '../../../elixir/facts';
import { atomOrTagOf, type Expr, keywordValue, stringValue } from '../../../elixir/ir';
import { apart, step } from '../../../elixir/step-budget';
import { broadcastWords, functionsWhere, namesOf } from '../../../libraries/functions';
import type { LibraryFunction } from '../../../libraries/library';

/** What is sent: `{:changed, user}` as `:changed/2`, a lone atom as `:changed/0`, and of `Endpoint.broadcast` the event. */
export type Message = { readonly tag: string; readonly size: number } | { readonly event: string } | { readonly struct: string };

export interface Broadcast {
  readonly topic: string;
  readonly server?: string | undefined;
  readonly message: Message;
  /** Where it is called with all that is known. */
  readonly at: CallSite;
}

export interface Subscription {
  readonly topic: string;
  readonly server: string | undefined;
  readonly at: CallSite;
}

/** The PubSub server that a call names before its topic, where it is written there. */
const serverOf = (args: readonly Term[], { topic }: LibraryFunction): string | undefined =>
  topic === 1 && args[0]?.constant?.includes('.') ? args[0].constant : undefined;

/** Two servers have their own subscribers, whatever the topic. */
export const mayReach = ({ server }: Broadcast, { server: other }: Subscription): boolean => !server || !other || server === other;

/** Functions that stand between who knows the topic and PubSub. */
const depth = 3;

const unknown: Term = { from: [] };

function topicOf(code: Code, term: Term): string | undefined {
  const [maker, other] = term.answerOf === undefined ? [] : code.functionsNamed(term.answerOf);
  // What a function of several arguments makes may be any number of topics: `Topics.of(:user, id)`.
  const { constant, template } = (maker && !other && maker.arity < 2 && maker.answer) || term;
  const topic = template?.replace(/\{\w+\}/g, '*');
  return constant ?? (/^\*+$/.test(topic ?? '') ? undefined : topic);
}

/** What the function is given for its parameters, put into a value of it. */
function given(term: Term, args: readonly Term[]): Term {
  if (term.parameter !== undefined) return args[term.parameter] ?? unknown;
  if (term.template !== undefined) return { ...term, template: term.template.replace(/\{(\d+)\}/g, (_, at) => textOf(args[Number(at)])) };
  if (term.first === undefined) return term;
  const { constant, parameter } = args[term.first] ?? unknown;
  const { first: _, ...tuple } = term;
  return { ...tuple, ...(constant !== undefined && { constant }), ...(parameter !== undefined && { first: parameter }) };
}

/** What an argument adds to a text that it is put into. */
const textOf = ({ constant, template, parameter }: Term = unknown): string =>
  constant?.replace(/^:/, '') ?? template ?? (parameter === undefined ? '*' : `{${parameter}}`);

/** The topics that are subscribed to by the process which runs the function. */
export function* subscriptionsOf(code: Code, fn: Summary, args?: readonly Term[], hops = depth): Iterable<Subscription> {
  for (const [at, each] of fn.steps.entries()) {
    step();
    if (runsElsewhere(each) || (args && !isClauseFor(fn, each.clause, args))) continue;
    const library = libraryOf(code, each);
    const given_ = args ? each.args.map((arg) => given(arg, args)) : each.args;
    if (library) {
      const topic = library.does === 'listens' ? topicOf(code, given_[library.topic ?? -1] ?? unknown) : undefined;
      if (topic !== undefined) yield { topic, server: serverOf(given_, library), at: { function: fn, at } };
    } else if (hops > 0 && subscribes(code, { function: fn, at }, hops)) {
      // A callback that calls its own clauses subscribes to nothing more.
      const callees = calleesOf(code, each).filter((callee) => callee.callback === undefined || keyOf(callee) !== keyOf(fn));
      for (const callee of callees) yield* subscriptionsOf(code, callee, given_, hops - 1);
    }
  }
}

const subscribing = (known: LibraryFunction | undefined): boolean => known?.does === 'listens' && known.topic !== undefined;
const subscribeWords = new RegExp(`\\b(?:${namesOf(functionsWhere(subscribing)).join('|')})\\b`);

export const subscribes = searchFor(subscribeWords, (code, call) => subscribing(libraryOf(code, call)));

const byTopic = onceForName<ReadonlyMap<string, readonly Broadcast[]>>();

/** All messages that the project broadcasts to a topic, as far as it is written what they are. */
export function broadcastsTo(code: Code, topic: string): readonly Broadcast[] {
  const all = byTopic(code, 'all', () =>
    apart(() => {
      const found = new Map<string, Broadcast[]>();
      for (const file of code.filesWith([broadcastWords])) {
        for (const site of libraryCallsIn(file)) {
          const each = stepAt(site);
          const known = libraryOf(code, each);
          if (known?.does !== 'tells all nodes') continue;
          const [topic = unknown, message = unknown] = [each.args[known.topic ?? -1], each.args[known.value ?? -1]];
          for (const one of broadcastsAt(code, site, topic, message, known.isEvent === true, depth))
            addToGroup(found, one.topic, { ...one, server: serverOf(each.args, known) });
        }
      }
      return found;
    }),
  );
  return all.get(topic) ?? [];
}

/** What is sent by a call: by those who call the function that it stands in, where they say what goes to which topic. */
function* broadcastsAt(code: Code, at: CallSite, topic: Term, message: Term, isEvent: boolean, hops: number): Iterable<Broadcast> {
  step();
  const callers = hops > 0 && (isOpen(topic) || isOpen(message)) ? callersOfFunction(code, at.function) : [];
  for (const caller of callers) {
    const { args } = stepAt(caller);
    if (!isClauseFor(at.function, stepAt(at).clause, args)) continue;
    yield* broadcastsAt(code, caller, given(topic, args), given(message, args), isEvent, hops - 1);
  }
  const to = topicOf(code, topic);
  const what = isEvent ? eventOf(message) : messageOf(message);
  if (callers.length > 0 || to === undefined || !what) return;
  const hasId = topic.answerOf === undefined ? topic.template?.includes('{id}') : to.includes('*');
  if (!hasId || !(announcesRow(what, to) || isOfNewRow(code, at))) yield { topic: to, message: what, at };
}

/** Whether it depends on what the function is given. */
const isOpen = (term: Term): boolean => term.parameter !== undefined || term.first !== undefined || /\{\d+\}/.test(term.template ?? '');

/** `{:created, order}` or `{:order_created, order}` on the topic of that order, wherever it is inserted. */
const announcesRow = (message: Message, topic: string): boolean =>
  'tag' in message && [':created', `:${/\b(\w+):\*$/.exec(topic)?.[1]?.replace(/s$/, '')}_created`].includes(message.tag);

/** A topic with the id of a row that was inserted just now has no subscribers yet. */
function isOfNewRow(code: Code, at: CallSite, hops = 2): boolean {
  const doings = at.function.steps.map((each) => libraryOf(code, each)?.does);
  if (doings.includes('inserts rows') || doings.includes('changes rows')) return !doings.includes('changes rows');
  const callers = hops > 0 ? callersOfFunction(code, at.function) : [];
  const here = callers.filter((caller) => isClauseFor(at.function, stepAt(at).clause, stepAt(caller).args));
  return here.length > 0 && here.every((caller) => isOfNewRow(code, caller, hops - 1));
}

const eventOf = ({ constant }: Term): Message | undefined => (constant === undefined ? undefined : { event: constant });

function messageOf({ constant, struct, size = 0 }: Term): Message | undefined {
  if (struct !== undefined) return struct.startsWith('Phoenix.') ? undefined : { struct };
  return constant !== undefined && (size > 0 ? /^[:A-Z]/ : /^:/).test(constant) ? { tag: constant, size } : undefined;
}

/** What a pattern asks of a message; what is undefined may be anything. An atom is a tuple of size 0. */
export type Pattern =
  | { readonly kind: 'tuple'; readonly size: number; readonly tag: string | undefined }
  | { readonly kind: 'map'; readonly struct: string | undefined; readonly event: string | undefined }
  | { readonly kind: 'other' };

/** A message has to match all of them: both sides of `=`, and none for a variable. */
export function patternsOf(e: Expr | undefined): readonly Pattern[] {
  if (e?.kind === 'match') return [...patternsOf(e.pattern), ...patternsOf(e.value)];
  if (e?.kind === 'atom' || e?.kind === 'tuple')
    return [{ kind: 'tuple', size: e.kind === 'atom' ? 0 : e.items.length, tag: atomOrTagOf(e) }];
  if (e?.kind !== 'map') return e && ['string', 'list', 'integer', 'bitstring'].includes(e.kind) ? [{ kind: 'other' }] : [];
  return [{ kind: 'map', struct: e.struct?.kind === 'alias' ? e.struct.name : undefined, event: stringValue(keywordValue(e, 'event')) }];
}

/** Only a certain no is false. */
export function mayMatch(pattern: Pattern, message: Message): boolean {
  if ('tag' in message)
    return pattern.kind === 'tuple' && pattern.size === message.size && (!pattern.tag || `:${pattern.tag}` === message.tag);
  if (pattern.kind !== 'map') return false;
  // An alias may come from a `use`.
  if ('struct' in message) return !pattern.struct || lastPart(pattern.struct) === lastPart(message.struct);
  return pattern.event === undefined || pattern.event === message.event;
}

/** Whether a pattern seems to be meant for a message that it does not match: it has its tag and another size, or nearly its tag. */
export function isNearMiss(pattern: Pattern, message: Message): boolean {
  if (!('tag' in message) || pattern.kind !== 'tuple' || pattern.tag === undefined) return false;
  const stemOf = (tag: string): string => tag.replace(/^:|(?:e?[ds]|e)$/g, '');
  return stemOf(pattern.tag) === stemOf(message.tag);
}

export const shown = (message: Message): string => {
  if ('event' in message) return `\`"${message.event}"\``;
  if ('struct' in message) return `\`%${lastPart(message.struct)}{}\``;
  return message.size === 0 ? `\`${message.tag}\`` : `\`{${[message.tag, ...Array(message.size - 1).fill('_')].join(', ')}}\``;
};
