/** Edits for a process that tracks nodes on `:nodeup`: remove them on `:nodedown`, and start with the nodes that are already connected. */

import { bindingCreatedBy, bindingOf, usesOf } from '../../../analysis/values/bindings';
import { precedes, resultsOf } from '../../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf, type ModuleDef, parentOf, textOf } from '../../../elixir/facts';
import {
  type Call,
  descendants,
  type Expr,
  isAtom,
  isVariable,
  keywordValue,
  statementsOf,
  tagOf,
  tupleItems,
  type Variable,
} from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { insertAt, replace } from '../../../lint/edits/basic';
import { clauseCode, codeOf, elixir, insertAfter, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { addCallbackClause, requireLogger } from '../../../lint/edits/definitions';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { contains, type Range, type TextEdit } from '../../../text/positions';
import { type EventPattern, eventPatternsOf, type Subscription } from '../analysis/node-events';

/** If `e` adds the node to a collection, returns code that removes it instead. */
export function removalOf(file: FileFacts, e: Expr, node: string): string | undefined {
  const isNode = (item: Expr | undefined): boolean => isVariable(item, node);
  const isOnlyNode = (list: Expr): boolean => list.kind === 'list' && list.items.length === 1 && isNode(list.items[0]);
  const from = (list: Expr) => `List.delete(${textOf(file, list.range)}, ${node})`;
  if (e.kind === 'list') return e.tail && isOnlyNode(e) ? from(e.tail) : undefined;
  if (e.kind === 'binary')
    return e.operator !== '++' ? undefined : isOnlyNode(e.left) ? from(e.right) : isOnlyNode(e.right) ? from(e.left) : undefined;
  if (e.kind !== 'call') return undefined;
  const name = `${e.module}.${e.name}`;
  const index = e.args.findIndex((arg) => isNode(name === ':ets.insert' && arg.kind === 'tuple' ? arg.items[0] : arg));
  const opposite = /^(?:Map\.put(?:_new)?|MapSet\.put|:ets\.insert)$/.test(name)
    ? 'delete'
    : /Ring\b.*\.add_node$/.test(name) && 'remove_node';
  if (!opposite || index < (opposite === 'delete' ? 1 : 0) || index > 1 || (e.piped && index === 0)) return undefined;
  const before = e.args.slice(e.piped ? 1 : 0, index).map((arg) => textOf(file, arg.range));
  return `${codeOf(file, { start: e.range.start, end: e.callee.end - e.name.length })}${opposite}(${[...before, node].join(', ')})`;
}

/** Suggests a `:nodedown` clause. Pass `ignoresNodeup` if `:nodeup` is unhandled too, to add a no-op clause for it. */
export function nodedownSuggestions(
  file: FileFacts,
  module: ModuleDef,
  { size }: Subscription,
  ignoresNodeup = false,
): readonly Suggestion[] {
  const up = eventPatternsOf(file, module).find(({ event }) => event === 'nodeup');
  const undone = up && deriveNodedownClause(file, up);
  const info = size === 3 ? ', _info' : '';
  const ignored = `def handle_info({:nodeup, _node${info}}, state), do: {:noreply, state}`;
  if (up && undone !== undefined && !ignoresNodeup) return suggestFix('Remove the node on :nodedown', insertClauseAfter(file, up, undone));
  const isInHandler = !up || (!parentOf(file, up.clause) && functionClauseOf(file, up.tuple)?.def.name === 'handle_info');
  if (!module.behaviours.includes('GenServer') || !isInHandler) return [];
  const clause = elixir`
    def handle_info({:nodedown, node${info}}, state) do
      Logger.warning("Node #{node} is down")
      # Remove what this process keeps about the node.
      {:noreply, ${tabStop('state')}}
    end`;
  const code = ignoresNodeup ? `${ignored}\n\n${clause}` : clause;
  const added =
    up && !ignoresNodeup
      ? [insertClauseAfter(file, up, code)]
      : addCallbackClause(file, module, 'handle_info', ['nodedown', undefined, undefined].slice(0, size), code);
  return suggestTemplate(
    { title: 'Handle :nodedown', caveat: 'Remove what is kept about the node.' },
    ...requireLogger(file, module),
    ...added,
  );
}

function insertClauseAfter(file: FileFacts, { clause }: EventPattern, code: string): TextEdit {
  const isLong = code.includes('\n') || textOf(file, clause.range).trimEnd().includes('\n');
  return insertAfter(file, clause.range, isLong ? `\n${code}` : code);
}

/** No `:nodedown` clause is derived from a `:nodeup` clause with more statements than this. */
const statementLimit = 20;

/** Derives a `:nodedown` clause from the `:nodeup` clause: turns additions into removals, and drops unneeded statements. */
function deriveNodedownClause(file: FileFacts, { clause, tuple }: EventPattern): string | undefined {
  const [tag, node] = tuple.items;
  const binding = bindingCreatedBy(file, node);
  const statements = statementsOf(clause.body);
  const result = statements.at(-1);
  if (!tag || !binding || !result || statements.length > statementLimit || resultsOf(result)[0] !== result) return undefined;
  const removals = [...descendants(clause.body)].flatMap((e) => {
    const code = removalOf(file, e, binding.name);
    return code === undefined ? [] : [replace(e.range, code)];
  });
  const isReplaced = (e: Expr): boolean => removals.some(({ range }) => contains(range, e.range));
  const survives = (e: Variable): boolean => removals.every(({ range, newText }) => !contains(range, e.range) || newText.includes(e.name));
  const variablesIn = (e: Expr) => [...descendants(e)].filter((part): part is Variable => part.kind === 'variable' && survives(part));
  const kept: Expr[] = [];
  for (const statement of [...statements].reverse()) {
    const needed = kept.flatMap(variablesIn).flatMap((variable) => bindingOf(file, variable)?.at ?? []);
    const isNeeded =
      needed.some((at) => contains(statement.range, at.range)) || removals.some(({ range }) => contains(statement.range, range));
    if (isNeeded || statement === result) kept.unshift(statement);
  }
  const isKept = (e: Expr): boolean => kept.some(({ range }) => contains(range, e.range));
  if (removals.length === 0 || usesOf(file, binding).some((use) => isKept(use) && !isReplaced(use))) return undefined;
  // Something else in the new state, such as a counter, would change in the wrong direction.
  const isArithmetic = (e: Expr): boolean => e.kind === 'binary' && e.operator === '+' && !isReplaced(e);
  if (kept.some((statement) => [...descendants(statement)].some(isArithmetic)) || (result.kind === 'tuple' && tagOf(result) !== 'noreply'))
    return undefined;
  const used = new Set([...kept, clause.guard ?? tag].flatMap(variablesIn).map(({ name }) => name));
  const unused = clause.patterns.flatMap(variablesIn).filter(({ name }) => !used.has(name) && !name.startsWith('_'));
  const renames = [replace(tag.range, ':nodedown'), ...unused.map(({ range }) => insertAt(range.start, '_'))];
  const removalsIn = (range: Range) => removals.filter((edit) => contains(range, edit.range));
  const body = kept.map(({ range }) => codeOf(file, range, removalsIn(range))).join('\n');
  const head = codeOf(file, { start: clause.range.start, end: (clause.guard ?? clause.patterns.at(-1) ?? tuple).range.end }, renames);
  if (parentOf(file, clause)) return clauseCode(head, body);
  const signature = clause.guard ? head : `${head})`;
  return functionClauseOf(file, tuple)?.oneLine
    ? `${signature}, do: ${body}`
    : elixir`
    ${signature} do
      ${body}
    end`;
}

/** Suggests initializing the state from `Node.list`. `at` adds a node on `:nodeup`, and `start` is the empty collection in `init/1`. */
export function suggestInitialNodeList(file: FileFacts, subscription: Call, at: Expr, start: Expr): Attempt {
  const clause = functionClauseOf(file, at)?.clause;
  const [, node] = tupleItems(clause?.patterns[0]);
  if (!clause || node?.kind !== 'variable') return [];
  if (clause.guard || resultsOf(clause.body).length > 1)
    return noEdit('This clause may keep only some nodes, and `Node.list/0` would add them all.', clause.guard ?? clause.body);
  if (!precedes(file, subscription, start))
    return noEdit(
      'This subscription is not known to run before the state is built, so a node that joins in between would be missed.',
      subscription,
    );
  if (![...descendants(at)].some((e) => removalOf(file, e, node.name) !== undefined)) return [];
  const type = keywordValue(subscription.args[1], 'node_type');
  const nodes = `Node.list(${isAtom(type, 'all') ? ':connected' : isAtom(type, 'hidden') ? ':hidden' : ''})`;
  const work = statementsOf(clause.body)
    .slice(0, -1)
    .find((e) => e.kind !== 'call' || !/^(?:Logger|IO)$/.test(e.module ?? ''));
  if (work) return noEdit('The nodes that are already connected would miss this step.', work);
  return suggestFix('Start with the connected nodes', replace(start.range, start.kind === 'list' ? nodes : `MapSet.new(${nodes})`));
}
