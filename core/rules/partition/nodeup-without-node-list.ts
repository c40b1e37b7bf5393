import { mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { bindingCreatedBy, usesOf } from '../../analysis/values/bindings';
import { containedIn } from '../../analysis/values/contained-values';
import { calledFunction, dependsOn, resultsOf } from '../../analysis/values/data-flow';
import {
  atomsIn,
  type FileFacts,
  type FunctionClause,
  findFunction,
  functionClauseOf,
  type ModuleDef,
  ownCallsTo,
  parentOf,
} from '../../elixir/facts';
import { calledName, type Expr, isAtom, isEmptyList, keywordValue, tupleItems } from '../../elixir/ir';
import { nodeListFunctions } from '../../libraries/functions';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { eventPatternsOf, subscriptionsOf } from './analysis/node-events';
import { suggestInitialNodeList } from './edits/nodedown';

export default {
  id: 'nodeup-without-node-list',
  summary: 'A process tracks nodes that join, but not those that are already connected.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit covers only a clause that adds each node itself to a list or a `MapSet`.',
  triggers: { calls: [':net_kernel.monitor_nodes'] },

  *check(file) {
    for (const module of file.modules.filter((each) => atomsIn(each, file).has('nodeup'))) {
      const [subscription] = subscriptionsOf(file, module);
      const init = findFunction(module, 'init', 1);
      if (!subscription || !init || init.clauses.length !== 1 || mayHaveHiddenClauses(module) || asksForNodes(file, module)) continue;
      const kept = findNodeAddition(file, module);
      const start = kept && init.clauses[0] ? emptyInitialCollection(file, init.clauses[0], kept.field) : undefined;
      if (!kept || !start) continue;
      yield {
        range: start.range,
        message:
          'Node list starts empty: already connected nodes send no `:nodeup`, so they are missing after a restart. Initialize it from `Node.list/0` after subscribing.',
        related: [{ message: 'Only nodes that join later are added.', range: kept.at.range }],
        ...offering(() => suggestInitialNodeList(file, subscription.call, kept.at, start)),
      };
    }
  },
} satisfies Rule;

function asksForNodes(file: FileFacts, module: ModuleDef): boolean {
  const asking = [...nodeListFunctions, ':net_kernel.nodes_info', ':pg.monitor'];
  return ownCallsTo(file, asking, module).length > 0;
}

interface NodeAddition {
  readonly at: Expr;
  readonly field?: string;
}

/** Finds where a `:nodeup` clause adds the node to the state. `field` is undefined if the state itself is the collection. */
function findNodeAddition(file: FileFacts, module: ModuleDef): NodeAddition | undefined {
  for (const { tuple, clause, event } of eventPatternsOf(file, module)) {
    const node = tuple.items[1];
    const binding = event === 'nodeup' ? bindingCreatedBy(file, node) : undefined;
    const owner = binding && functionClauseOf(file, clause.body)?.def;
    if (!binding || owner?.name !== 'handle_info') continue;
    const isNode = (e: Expr): boolean => usesOf(file, binding).some((use) => dependsOn(file, e, use));
    for (const result of resultsOf(clause.body)) {
      const [tag, state] = tupleItems(result);
      if (!isAtom(tag, 'noreply') || !state) continue;
      if (state.kind === 'list' || isMapSetPut(state)) return isNode(state) ? { at: state } : undefined;
      const pair = state.kind === 'map' && state.base ? state.pairs.find(({ value }) => isNode(value) && isCollection(value)) : undefined;
      if (pair?.key.kind === 'atom') return { at: pair, field: pair.key.value };
    }
  }
  return undefined;
}

const isCollection = (e: Expr): boolean => e.kind === 'list' || isMapSetPut(e) || (e.kind === 'binary' && e.operator === '++');
const isMapSetPut = (e: Expr): boolean => e.kind === 'call' && calledName(e) === 'MapSet.put';

/** Returns the empty collection that `init/1` starts with. Undefined if the state uses a local function, which may list the nodes. */
function emptyInitialCollection(file: FileFacts, init: FunctionClause, field: string | undefined): Expr | undefined {
  const [result, other] = resultsOf(init.clause.body);
  const state = tupleItems(result, 2)[1];
  if (!state || other) return undefined;
  if (containedIn(file, state).some((part) => part.kind === 'call' && calledFunction(file, part))) return undefined;
  const given = field === undefined ? state : keywordValue(state, field);
  const isEmpty = isEmptyList(given) || (given?.kind === 'call' && calledName(given) === 'MapSet.new' && given.args.length === 0);
  return isEmpty && given && parentOf(file, given) ? given : undefined;
}
