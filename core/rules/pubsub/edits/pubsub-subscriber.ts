/** Suggestions for processes that subscribe to topics. */

import { type CallSite, calleesOf, callSitesIn, callSitesInFunction, placeOf, stepAt } from '../../../analysis/calls/call-graph';
import { reachedFrom, resultsOfFunction } from '../../../analysis/values/data-flow';
import { statementConsistsOf, statementOf } from '../../../analysis/values/result-branches';
import {
  collect,
  type FileFacts,
  type FunctionDef,
  findFunction,
  functionClauseOf,
  type ModuleDef,
  parentOf,
  textOf,
} from '../../../elixir/facts';
import { type Call, containsKind, statementsOf, tagOf } from '../../../elixir/ir';
import { codeOf, suggestFix, suggestTemplate, withEditPath } from '../../../lint/edits/code';
import { addFunctionClause } from '../../../lint/edits/definitions';
import { insertBefore, removeStatement } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { contains } from '../../../text/positions';
import { type Message, messagePatternCode, subscribeSearch } from '../analysis/broadcasts';

/** Returns the code before the state in the callback's return tuple: `:noreply`, plus an empty event list for a GenStage. */
function noreplyPrefixOf(def: FunctionDef): string | undefined {
  const own = resultsOfFunction(def).find((result) => tagOf(result) === 'noreply');
  if (def.module.behaviours.some((behaviour) => /^(?:GenServer|Phoenix\.(?:LiveView|Channel))$/.test(behaviour))) return ':noreply';
  return own?.kind === 'tuple' && own.items.length === 3 && own.items[1]?.kind === 'list' ? ':noreply, []' : undefined;
}

export function handleInfoClauseSuggestions(file: FileFacts, module: ModuleDef, messages: readonly Message[]): readonly Suggestion[] {
  const def = findFunction(module, 'handle_info', 2);
  const reply = def && noreplyPrefixOf(def);
  if (!def || !reply) return [];
  const names = def.clauses
    .map(({ clause }) => clause.patterns[1])
    .flatMap((state) => (state?.kind === 'variable' ? state.name.replace(/^_/, '') : []));
  const state = names.find((name) => name !== '') ?? 'state';
  const own = messages.map(
    (message) => `def handle_info(${messagePatternCode(message)}, ${state}), do: ${tabStop(`{${reply}, ${state}}`)}`,
  );
  const caveat = 'It ignores the message: fill in what this process should do with it.';
  const title = `Add a clause for ${own.length > 1 ? 'each message' : 'the message'}`;
  return suggestTemplate({ title, caveat }, addFunctionClause(file, def, own.join('\n')));
}

/**
 * Suggests subscribing in `mount/3`, or unsubscribing first. `calls` has one call of each callback clause that subscribes again. They share
 * one finding, so an edit covers every subscription of those clauses, or is not offered.
 */
export function subscribeOnceSuggestions(file: FileFacts, { code }: ProjectFacts, calls: readonly Call[]): readonly Suggestion[] {
  const subscribes = (site: CallSite): boolean => subscribeSearch(code, site) !== undefined;
  const sites = calls.flatMap((call) => callSitesIn(file, functionClauseOf(file, call)?.clause.body ?? call)).filter(subscribes);
  const calleesAt = (site: CallSite) => calleesOf(code, stepAt(site));
  const helpers = reachedFrom(sites.flatMap(calleesAt), (fn) => callSitesInFunction(fn).filter(subscribes).flatMap(calleesAt));
  const direct = [...sites, ...[...helpers].flatMap(callSitesInFunction)].filter((site) => subscribeSearch(code, site) === site);
  const places = new Map(direct.map(placeOf).map((place) => [`${place.path} ${place.range.start}`, place]));
  const edits = [...places.values()].map(({ path, range }) => {
    const edit = code.gatherIn(path, unsubscribeFirstEditsIn).find(({ at }) => at === range.start)?.edit;
    return edit && withEditPath(file, path, edit);
  });
  return [
    ...(sites.length === 1 ? calls.flatMap((call) => moveToMount(file, call)) : []),
    ...suggestFix(`Unsubscribe from ${edits.length > 1 ? 'each' : 'the'} topic first`, ...edits),
  ];
}

/**
 * Suggests moving the subscription to `mount/3`. The call must use no variables, and be in `handle_params`, the only callback certain to
 * run right after `mount`.
 */
function moveToMount(file: FileFacts, call: Call): readonly Suggestion[] {
  const def = functionClauseOf(file, call)?.def;
  const [mount, other] = (def?.name === 'handle_params' && findFunction(def.module, 'mount', 3)?.clauses) || [];
  const socket = mount?.clause.patterns[2];
  if (!mount || other || socket?.kind !== 'variable' || socket.name.startsWith('_') || containsKind(call, 'variable')) return [];
  const parent = parentOf(file, call);
  const isAlone = parent?.kind === 'if' && !parent.alternative && parent.consequent === call;
  const removal = removeStatement(file, isAlone ? parent : call);
  const { body } = mount.clause;
  const subscribe = `if connected?(${socket.name}), do: ${codeOf(file, call.range)}`;
  const first = statementsOf(body)[0];
  return suggestFix('Subscribe in mount/3', first && insertBefore(file, first, subscribe), removal);
}

/**
 * Returns, for each `subscribe`, an edit that makes it idempotent by unsubscribing first. `unsubscribe` removes all of the process's
 * subscriptions to the topic.
 */
function unsubscribeFirstEditsIn(file: FileFacts) {
  return collect(file.exprs, (call) => {
    if (call.kind !== 'call' || call.name !== 'subscribe' || call.applied || call.local) return [];
    const statement = statementOf(file, call);
    const holder = parentOf(file, parentOf(file, statement) ?? statement);
    if (!statementConsistsOf(statement, call) || (holder?.kind === 'fn' && holder.capture && contains(holder.range, call.range))) return [];
    const args = call.args.slice(0, call.module === 'Phoenix.PubSub' ? 2 : 1).map((arg) => codeOf(file, arg.range));
    const unsubscribe = `${textOf(file, call.callee).replace(/subscribe$/, 'unsubscribe')}(${args.join(', ')})`;
    return { at: call.callee.start, edit: insertBefore(file, call, unsubscribe) };
  });
}
