import { type Callee, calleeOf, lookUpDefinitionData, perFunction } from '../../analysis/summaries/descriptions';
import { bindingOf } from '../../analysis/values/bindings';
import { stepsMatchedBefore } from '../../analysis/values/control-dependence';
import { branchesAround, definitionOf, exprsRunBy } from '../../analysis/values/data-flow';
import { isLogged } from '../../analysis/values/logging';
import { isPidOrRefName } from '../../analysis/values/name-words';
import { mayComeFrom, type Origin, originsOf } from '../../analysis/values/origins';
import { callsIn, callsTo, type FileFacts, type FunctionClause, moduleOf, onceFor } from '../../elixir/facts';
import { type Call, calledName, descendants, type Expr, hasPart, isEmptyList, isUnderscored, pairsOf, tagOf } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { hasAnyEffect } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import type { Place } from '../../text/positions';

export default {
  id: 'channel-end-removes-user',
  summary: 'A terminating channel removes a user who may have reconnected on another channel.',
  category: 'consistency',
  severity: 'warning',
  whyNoEdit: 'The cure is a matter of design: the store must record which connection each entry belongs to.',
  triggers: { words: ['terminate'] },

  *check(file, { project }) {
    if (!project) return;
    for (const module of file.modules) {
      const end = module.functions.find(({ callback }) => callback === 'Phoenix.Channel.terminate/2');
      for (const clause of end?.clauses ?? []) {
        for (const call of callsIn(file, clause)) {
          const removal = identifiesConnection(file, call) ? undefined : findRemoval(project, file, removalsOrCalleesOf(file, call));
          if (!removal) continue;
          yield {
            range: call.callee,
            ...(argumentNames(call).some(isPidOrRefName) && { severity: 'info' }),
            message:
              "Reconnect race: when the old channel terminates, it removes the entry of the user's new connection or second tab. Store the pid, and remove only on a match.",
            related: [{ message: 'The entry is removed here, whichever connection added it.', ...removal }],
          };
          break;
        }
      }
    }
  },
} satisfies Rule;

const argumentExprs = (call: Call): readonly Expr[] => call.args.flatMap((arg) => [...descendants(arg)]);

const argumentNames = (call: Call): readonly string[] =>
  argumentExprs(call).flatMap((e) =>
    e.kind === 'field' || e.kind === 'variable' ? e.name : e.kind === 'access' && e.key.kind === 'atom' ? e.key.value : [],
  );

/** Fields of `Phoenix.Socket` that differ in each connection. */
const perConnectionSocketFields: ReadonlySet<string> = new Set(['channel_pid', 'transport_pid', 'join_ref']);

/** Whether an argument may distinguish this connection from the user's other connections. */
const identifiesConnection = (file: FileFacts, call: Call): boolean =>
  argumentExprs(call).some((e) => mayComeFrom(file, e, 'self')) ||
  argumentNames(call).some((name) => perConnectionSocketFields.has(name) || perConnectionAssigns(file).has(name));

/** Whether the value may be generated anew for each connection, as in `assign(socket, :window, Ecto.UUID.generate())`. */
const isGeneratedValue = ({ kind }: Origin): boolean => kind === 'call' || kind === 'self' || kind === 'reference';

/** Returns the keys of the socket assigns that hold a per-connection value. */
const perConnectionAssigns = onceFor((file: FileFacts): ReadonlySet<string> => {
  const pairs = callsTo(file, ['Phoenix.Socket.assign', '?.assign']).flatMap(({ args: [, key, value] }) =>
    key && value ? { key, value } : pairsOf(key),
  );
  return new Set(
    pairs.flatMap(({ key, value }) => (key.kind === 'atom' && originsOf(file, value).some(isGeneratedValue) ? key.value : [])),
  );
});

/** The maximum call depth followed from `terminate/2` to the removal. */
const maxCallDepth = 4;

/**
 * Either the location of a removal from shared state, or a callee to search next. With `tag`, the callee is the server clauses that handle
 * that message.
 */
type RemovalOrCallee = Place | (Callee & { readonly tag?: string });

function findRemoval(project: ProjectFacts, file: FileFacts, leads: readonly RemovalOrCallee[], hops = maxCallDepth): Place | undefined {
  for (const lead of leads) {
    countSteps();
    if ('range' in lead) return lead;
    const found = lead.tag
      ? lookUpDefinitionData(file, project.code, lead, serverRemovalsIn)?.find(({ tag }) => tag === lead.tag)?.removal
      : hops > 1 && findRemoval(project, file, lookUpDefinitionData(file, project.code, lead, removalsOrCalleesIn) ?? [], hops - 1);
    if (found) return found;
  }
  return undefined;
}

const removalsOrCalleesIn = (file: FileFacts) =>
  perFunction(file, ({ clauses }) => {
    const calls = clauses.flatMap((clause) => callsIn(file, clause));
    return calls.some((call) => !isLogged(file, call) && identifiesConnection(file, call))
      ? []
      : calls.flatMap((call) => removalsOrCalleesOf(file, call));
  });

function removalsOrCalleesOf(file: FileFacts, call: Call): readonly RemovalOrCallee[] {
  if (isGuardedByComparison(file, call)) return [];
  if (deletesKey(call) && call.args.length > 1) return [{ path: file.path, range: call.range }];
  if (call.module !== 'GenServer') return [calleeOf(call)];
  // The server is the module given as the first argument, or else the module that contains this client function.
  const named = call.args[0] && definitionOf(file, call.args[0]);
  const module = named?.kind === 'alias' ? named.name : (call.writtenIn ?? moduleOf(file, call)?.name);
  const tag = tagOf(call.args[1]);
  return tag ? [{ module, name: `handle_${call.name}`, arity: call.name === 'call' ? 3 : 2, tag }] : [];
}

/**
 * Returns, per function, the removals in `handle_cast` clauses and in `handle_call` clauses that ignore `from`, each with its message tag.
 */
const serverRemovalsIn = (file: FileFacts) =>
  perFunction(file, ({ name, clauses }) =>
    clauses.flatMap((clause) => {
      const [taken, from] = clause.clause.patterns;
      const isAnonymous = name === 'handle_cast' || (name === 'handle_call' && isUnderscored(from));
      const removal = isAnonymous && removalIn(file, clause);
      return removal ? { tag: tagOf(taken), removal } : [];
    }),
  );

const removalFunctions = /^(?:(?:Map|MapSet|Keyword|List)\.(?:delete|pop|drop)|(?:Enum|Map)\.reject)$/;

const deletesKey = (call: Call): boolean => (call.module === ':ets' && call.name === 'delete') || hasAnyEffect(call, 'deletes from store');

/** Finds where a server clause removes a key taken from its message, directly or in a function of the same file. */
function removalIn(file: FileFacts, { clause }: FunctionClause): Place | undefined {
  const isOther = (e: Expr) => e.kind === 'call' && (isGuardedByComparison(file, e) || !usesMessageOrParameter(file, e));
  const calls = exprsRunBy(file, [clause], isOther).filter((e) => e.kind === 'call');
  const removals = calls.filter((call) => deletesKey(call) || removalFunctions.test(calledName(call)));
  const call = removals.find(({ args }) => args.slice(1).some((arg) => usesMessageOrParameter(file, arg)));
  return call && { path: file.path, range: call.range };
}

/** Whether `e` uses the callback's message, or any parameter of a helper function. */
const usesMessageOrParameter = (file: FileFacts, e: Expr): boolean =>
  [...descendants(e)].some((part) => {
    const source = bindingOf(file, part)?.source;
    return source?.from === 'parameter' && (source.clause.def.callback === undefined || source.index === 0);
  });

/** Whether the call is guarded by a comparison, such as of the remaining connection count or of the entry's owner. */
function isGuardedByComparison(file: FileFacts, call: Call): boolean {
  const asked = [...branchesAround(file, call)].flatMap(({ branch, within }) => {
    if (branch.kind === 'if') return branch.condition;
    return within.kind === 'clause' ? [...within.patterns, ...(within.guard ? [within.guard] : [])] : [];
  });
  const steps = stepsMatchedBefore(file, call);
  const tests = [...asked, ...steps.flatMap(({ pattern, guard }) => (guard ? [pattern, guard] : pattern))];
  return (
    tests.some((test) => hasPart(test, (e) => e.kind === 'integer' || isComparison(e))) ||
    // A number in the value of a step, such as a timeout, compares nothing.
    steps.some(({ value }) => hasPart(value, (e) => isComparison(e) || matchesNumber(e))) ||
    runsOnlyIfEmpty(file, call)
  );
}

const isComparison = (e: Expr): boolean => e.kind === 'binary' && /^(?:[=!]==?|[<>]=?)$/.test(e.operator);

/** Whether `e` is a test such as `count in [0, 1]` or `match?(0, count)`. */
function matchesNumber(e: Expr): boolean {
  const pattern = e.kind === 'binary' && /^(?:not )?in$/.test(e.operator) ? e.right : e.kind === 'call' && e.name === 'match?' && e.args[0];
  return !!pattern && hasPart(pattern, ({ kind }) => kind === 'integer');
}

/** Whether the call runs only for an empty list: a step of `with` matches `[]`, or another clause of a `case` matches `[_ | _]`. */
function runsOnlyIfEmpty(file: FileFacts, call: Call): boolean {
  const takesSome = (pattern: Expr): boolean => [...descendants(pattern)].some((e) => e.kind === 'list' && e.tail);
  if (stepsMatchedBefore(file, call).some(({ pattern }) => isEmptyList(pattern))) return true;
  return [...branchesAround(file, call)].some(
    ({ branch, within }) => branch.kind === 'case' && branch.clauses.some((other) => other !== within && other.patterns.some(takesSome)),
  );
}
