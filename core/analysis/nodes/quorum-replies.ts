/** Recognises a total that counts only the nodes that replied to a request. */

import { type FileFacts, type FunctionDef, findFunction, findModule, onceFor, parentOf } from '../../elixir/facts';
import { arrowValuesOf, calledName, children, type Expr, hasPart, isEmptyList, tupleItems } from '../../elixir/ir';
import { hasAnyEffect, libraryFunctionOf } from '../../libraries/functions';
import { isOneOf } from '../../text/one-of';
import { defineFlow } from '../solver/flow';
import type { Code } from '../summaries/project-code';
import { bindingOf } from '../values/bindings';
import { conditionsOf } from '../values/control-dependence';
import { clausesOf, definitionOf, dependenciesOf, dependsOn, exprsRunBy, reachedFrom, sameValue } from '../values/data-flow';
import { selectorsOverlap } from '../values/flow/parts';
import { sizeFunctions } from '../values/known-functions';
import { wordsOfExprs } from '../values/name-words';
import { directPatternsMatching } from '../values/result-branches';
import { shrinkageSpec } from './visible-nodes';

const repliesFlow = defineFlow('nodes that replied', {
  through: shrinkageSpec.through,
  from(file, e, [part, ...rest]) {
    if (part === undefined) return dropsFailedRequests(file, e);
    if (e.kind !== 'call' || libraryFunctionOf(e)?.failures !== 'pair' || rest.length > 0 || !selectorsOverlap(part, '0/2')) return false;
    return !directPatternsMatching(file, e).some((pattern) => isEmptyList(tupleItems(pattern, 2)[1]));
  },
});

/** Returns the multicall or the filter that leaves the unreachable nodes out of `total`. */
export const repliesBehind = (file: FileFacts, total: Expr, code: Code | undefined) => repliesFlow.into(file, total, code).sources[0];

/** Whether `quorum` only applies after, or together with, another test of the replies, such as that no node failed. */
export function hasOtherTestOfReplies(file: FileFacts, quorum: Expr, replies: Expr): boolean {
  const parent = parentOf(file, quorum);
  const beside = parent?.kind === 'binary' && isOneOf(parent.operator, 'and', '&&') ? children(parent) : [];
  return [...conditionsOf(file, quorum).map(([test]) => test), ...beside].some(
    (test) => test !== replies && dependsOn(file, test, replies) && !dependenciesOf(file, test).has(quorum),
  );
}

/** Returns the list of votes if `e` compares the sizes of two parts of it, as in `length(yes) > length(no)`. */
export function votesComparedBy(file: FileFacts, e: Expr): Expr | undefined {
  if (e.kind !== 'binary' || !isOneOf(e.operator, '>', '>=', '<', '<=')) return undefined;
  const [left, right] = children(e).map((side) => listPartlyCountedBy(file, definitionOf(file, side)));
  if (!left || !right || !sameValue(file, left, right)) return undefined;
  return [...wordsOfExprs(e.left, e.right, left)].some((word) => /^(?:yes|ayes?|votes?|acks?|granted|approvals?)$/.test(word))
    ? left
    : undefined;
}

function listPartlyCountedBy(file: FileFacts, count: Expr): Expr | undefined {
  const [list, filter] = sizeFunctions.has(calledName(count)) ? children(count) : [];
  if (!list || filter) return list;
  const source = bindingOf(file, list)?.source;
  const part = source?.from === 'value' ? source.expr : list;
  return part.kind === 'for' || /^Enum\.(?:filter|reject|split_with)$/.test(calledName(part)) ? collectionsOf(part)[0] : undefined;
}

/** Returns the list of nodes that a multicall is given. */
export function askedNodesOf(replies: Expr): Expr | undefined {
  return replies.kind === 'call' && replies.args.length >= (replies.name === 'multi_call' ? 3 : 5) ? replies.args[0] : undefined;
}

/** Whether `e` filters the results of one request per node by their success. */
function dropsFailedRequests(file: FileFacts, e: Expr): boolean {
  const isFilter = /^(?:Enum|Stream)\.(?:filter|reject|flat_map|count)$/.test(calledName(e));
  const tests =
    e.kind === 'for' ? e.steps.map((step) => (step.kind === 'arrow' ? step.pattern : step)) : isFilter ? children(e).slice(1) : [];
  if (!testsSuccess(file, tests)) return false;
  const stages = reachedFrom([e], (stage) => collectionsOf(stage).map((input) => definitionOf(file, input)));
  return [...stages].some((stage) => {
    if (stage.kind === 'call' && libraryFunctionOf(stage)?.failures === 'list') return true;
    return collectionsOf(stage).length > 0 && sendsRequest(file, children(stage).slice(1));
  });
}

/** Creates a search of some code and of the file's functions that it calls or captures. Each function is searched once. */
function searchFor(test: (e: Expr) => boolean): (file: FileFacts, code: readonly Expr[]) => boolean {
  const isInFunction = onceFor((def: FunctionDef, file: FileFacts) => exprsRunBy(file, clausesOf(def)).some(test));
  const leadsToMatch = (file: FileFacts, e: Expr): boolean => {
    if (e.kind !== 'call' && e.kind !== 'capture') return false;
    const module = findModule(file, e.module);
    const def = module && findFunction(module, e.name, e.kind === 'call' ? e.args.length : e.arity);
    return def !== undefined && isInFunction(def, file);
  };
  return (file, code) => code.some((root) => hasPart(root, (e) => test(e) || leadsToMatch(file, e)));
}

const collectionsOf = (e: Expr): readonly Expr[] =>
  e.kind === 'for' ? arrowValuesOf(e) : e.kind === 'call' && isOneOf(e.module, 'Enum', 'Stream', 'Task') ? e.args.slice(0, 1) : [];

const isRequestToNode = (e: Expr): boolean =>
  e.kind === 'call' && (calledName(e) === 'GenServer.call' ? tupleItems(e.args[0], 2).length > 0 : hasAnyEffect(e, 'runs on other nodes'));

const sendsRequest = searchFor(isRequestToNode);
const testsSuccess = searchFor((e) => e.kind === 'atom' && isOneOf(e.value, 'ok', 'error', 'badrpc', 'exit'));
