import {
  type CallSite,
  calleesOf,
  callSitesIn,
  defineCallSearch,
  findInExpr,
  isSiteOfCall,
  leadsToEffect,
  placeOf,
  stepAt,
} from '../../analysis/calls/call-graph';
import { enclosingBlockCalls } from '../../analysis/stores/guards';
import { messagesToItself, rowReadEffects } from '../../analysis/stores/local-caches';
import type { Code } from '../../analysis/summaries/project-code';
import { stepsMatchedBefore } from '../../analysis/values/control-dependence';
import { branchesAround, reachedFrom } from '../../analysis/values/data-flow';
import { usesOfValue } from '../../analysis/values/result-branches';
import { callsIn, collect, exprsIn, type FileFacts, type FunctionClause, functionClauseOf, type ModuleDef } from '../../elixir/facts';
import { atomOrTagOf, type Call, children, descendants, type Expr, isAtom, isEmptyList } from '../../elixir/ir';
import { bareFunctionNames, functionsWithEffect, knownBehaviours } from '../../libraries/functions';
import type { LibraryEffect } from '../../libraries/library';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { isOneOf } from '../../text/one-of';
import { subscribeSearch } from './analysis/broadcasts';
import { subscribeOnceSuggestions } from './edits/pubsub-subscriber';

const unsubscribeNames = bareFunctionNames(functionsWithEffect('stops listening'));
const unsubscribeSearch = defineCallSearch(new RegExp(unsubscribeNames.join('|')), (_, { calls }) =>
  unsubscribeNames.some((name) => calls.includes(`.${name}`)),
);
const rowInsertEffects: ReadonlySet<LibraryEffect> = new Set(['inserts rows']);

const repeatedCallbacks = ['handle_params', 'handle_event', 'handle_async', 'handle_info', 'update'];

export default {
  id: 'pubsub-subscribed-again',
  summary: 'A LiveView subscribes to the same topic repeatedly, and receives each message once per subscription.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit must cover every subscription of these callbacks, and one is not a plain `subscribe` statement.',
  triggers: { words: repeatedCallbacks, when: ({ reaches }) => reaches([subscribeSearch.word], { from: repeatedCallbacks }) },

  *check(file, { project }) {
    if (!project) return;
    for (const module of file.modules) {
      if (!module.behaviours.some((behaviour) => knownBehaviours.get(behaviour)?.per === 'LiveView')) continue;
      const clauses = module.functions.flatMap((def) => def.clauses);
      const again = clauses.flatMap((clause) => repeatedSubscriptionIn(file, module, clause, project) ?? []);
      // Report only the first: moving the subscription to `mount` addresses the others too.
      const [first] = again;
      if (!first || clauses.some(({ clause }) => findInExpr(unsubscribeSearch, project.code, file, clause.body))) continue;
      const { name } = functionClauseOf(file, first.call)?.def ?? {};
      yield {
        range: first.call.callee,
        message: `Duplicate PubSub subscription: each \`${name}\` call subscribes again, so messages arrive several times. Subscribe only ${name === 'update' ? 'the first time' : 'in `mount`'}, or unsubscribe first.`,
        ...(!isSiteOfCall(first.to, first.call) && { related: [{ message: 'It subscribes here.', ...placeOf(first.to) }] }),
        suggestions: () =>
          subscribeOnceSuggestions(
            file,
            project,
            again.map(({ call }) => call),
          ),
      };
    }
  },
} satisfies Rule;

interface SubscribingCall {
  readonly call: Call;
  /** The actual `subscribe` call: `call` itself, or one that it reaches. */
  readonly to: CallSite;
}

/** Returns the first call in a callback clause that may subscribe to a topic the LiveView is already subscribed to. */
function repeatedSubscriptionIn(
  file: FileFacts,
  module: ModuleDef,
  clause: FunctionClause,
  project: ProjectFacts,
): SubscribingCall | undefined {
  const { code } = project;
  const { def } = clause;
  if (!mayRunAgain(file, module, clause) || matchesSocketState(clause)) return undefined;
  const isOwn = def.name === 'handle_info' && sendsItself(code, module.name, clause.clause.patterns[0]);
  const calls = callsIn(file, clause);
  if (isOwn || calls.some(({ name }) => navigationFunctions.test(name))) return undefined;
  for (const site of callSitesIn(file, clause.clause.body)) {
    const to = unconditionalSubscribeFrom(project, site);
    const call = to && calls.find(({ callee }) => callee.start === placeOf(site).range.start);
    const sources = stepAt(site).args.flatMap(({ from }) => from);
    if (to && call && !isUnderCondition(file, call) && !sources.some((source) => yieldsFreshTopic(code, def.name, source)))
      return { call, to };
  }
  return undefined;
}

/**
 * Returns the `subscribe` call that `site` reaches, unless a callee makes it under a condition that may check for an existing subscription.
 */
function unconditionalSubscribeFrom(project: ProjectFacts, site: CallSite, hops = 3): CallSite | undefined {
  const { code } = project;
  const found = subscribeSearch(code, site, hops);
  if (!found || found === site) return found;
  for (const fn of calleesOf(code, stepAt(site))) {
    // Skip functions that dispatch on a constant, such as `apply_action(socket, :show, params)`: the clause that runs depends on the page.
    if (fn.heads.some((head) => head.some((constant) => constant !== undefined))) continue;
    for (const [at, { start }] of fn.places.steps.entries()) {
      const to = unconditionalSubscribeFrom(project, { function: fn, at }, hops - 1);
      if (to && code.gatherIn(fn.path, unconditionalCallsIn).includes(start)) return to;
    }
  }
  return undefined;
}

/**
 * Whether a topic built from `source` likely differs each time, for example because it comes from the incoming message or a newly inserted
 * row.
 */
function yieldsFreshTopic(code: Code, callback: string, source: number | string): boolean {
  if (typeof source === 'number') return source === 0 && callback === 'handle_info';
  if (leadsToEffect(code, { calls: source }, rowInsertEffects)) return true;
  return callback === 'handle_event' && !leadsToEffect(code, { calls: source }, rowReadEffects);
}

/** Whether the module sends itself a message with the tag of this pattern. */
function sendsItself(code: Code, module: string, message: Expr | undefined): boolean {
  const tag = atomOrTagOf(message);
  return tag !== undefined && messagesToItself(code, module).has(`:${tag}`);
}

/** Matches the navigation functions that terminate the LiveView. */
const navigationFunctions = /^(?:push_navigate|push_redirect|redirect)$/;

function mayRunAgain(file: FileFacts, module: ModuleDef, { def }: FunctionClause): boolean {
  // With several clauses, each may handle a URL that is visited only once.
  if (def.name === 'handle_params') return def.callback !== undefined && def.clauses.length === 1 && usesLivePatch(file, module);
  return /\.(?:handle_event|handle_async|handle_info|update)\/\d$/.test(def.callback ?? '');
}

const usesLivePatch = (file: FileFacts, module: ModuleDef): boolean =>
  exprsIn(file, module).some(
    (e) => (e.kind === 'call' && /^(?:push|live)_patch$/.test(e.name)) || (e.kind === 'sigil' && /\bpatch=|\blive_patch\b/.test(e.text)),
  );

/** Whether the clause matches only a specific socket state, such as `%{assigns: %{watching: false}} = socket`. */
const matchesSocketState = ({ clause }: FunctionClause): boolean =>
  [...descendants(clause.patterns.at(-1) ?? clause)].some(
    (e) => e.kind === 'pair' && (e.value.kind === 'atom' || e.value.kind === 'string'),
  );

/** Whether `e` is under a condition that may check for an existing subscription. `connected?` does not count. */
function isUnderCondition(file: FileFacts, e: Expr): boolean {
  // `assign_new` runs its function only while the key is missing, which it stays if the new socket is dropped.
  const around = enclosingBlockCalls(file, e);
  const at = around.findIndex(({ name }) => name === 'assign_new');
  if (at >= 0 && around.slice(at).every((call) => isResultKept(file, call))) return true;
  for (const { branch, within } of branchesAround(file, e)) {
    if (branch.kind === 'if' && !isConnectedCheck(branch.condition)) return true;
    if (branch.kind === 'cond' && within.kind === 'clause' && !within.patterns.every(isConnectedCheck)) return true;
    if (branch.kind === 'case' && branch.subject.kind !== 'call') return true;
  }
  return stepsMatchedBefore(file, e).some(({ pattern, guard, value }) =>
    isAtom(pattern, 'true') || isAtom(pattern, 'false')
      ? !isConnectedCheck(value)
      : value.kind !== 'call' && (guard !== undefined || testsValue(pattern)),
  );
}

/** Whether the value of `e`, or a value made from it, is returned or matched. */
function isResultKept(file: FileFacts, e: Expr): boolean {
  const made = reachedFrom([e], (each) => usesOfValue(file, each).flatMap((use) => (use.kind === 'operand' ? use.by : [])));
  return [...made].some((each) => usesOfValue(file, each).some(({ kind }) => isOneOf(kind, 'returned', 'matched')));
}

/** Whether the pattern tests for a value, such as `nil`, `[]` or a pin. `%{"id" => id}` and `{:ok, id}` only take a value apart. */
function testsValue(pattern: Expr): boolean {
  if (pattern.kind === 'pair') return testsValue(pattern.value);
  if (pattern.kind === 'atom') return pattern.value !== 'ok';
  return isEmptyList(pattern) || isOneOf(pattern.kind, 'integer', 'string', 'unary') || children(pattern).some(testsValue);
}

const unconditionalCallsIn = (file: FileFacts) =>
  collect(file.exprs, (e) => (e.kind === 'call' && !isUnderCondition(file, e) ? e.callee.start : []));

const isConnectedCheck = (condition: Expr): boolean => condition.kind === 'call' && condition.name === 'connected?';
