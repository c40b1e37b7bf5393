import { comparisonLabelOf } from '../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf, moduleOf, parentOf, textOf } from '../../elixir/facts';
import { type Clause, calledName, children, descendants, type Expr, isVariable, type Variable } from '../../elixir/ir';
import { replaceCode, suggestFix } from '../../lint/edits/code';
import type { Rule } from '../../lint/rule';
import { type EventPattern, eventPatternsOf } from './analysis/node-events';
import { removalOf } from './edits/nodedown';

export default {
  id: 'nodedown-handled-as-nodeup',
  summary: 'The `:nodedown` clause adds the node that went down, like the `:nodeup` clause.',
  category: 'partition-tolerance',
  severity: 'error',
  hasSuggestions: true,
  whyNoEdit: 'Netsplit knows no call that undoes this addition.',
  triggers: { words: ['nodedown'] },

  *check(file) {
    for (const module of file.modules) {
      const patterns = eventPatternsOf(file, module).filter((p) => moduleOf(file, p.tuple) === module);
      for (const down of patterns.filter((p) => p.event === 'nodedown')) {
        for (const up of patterns.filter((p) => p.event === 'nodeup')) {
          const copied = copiedAddition(file, down, up);
          if (!copied) continue;
          const node = down.tuple.items[1];
          const removal = node?.kind === 'variable' ? removalOf(file, copied.down, node.name) : undefined;
          yield {
            range: copied.down.range,
            message:
              '`:nodedown` handled like `:nodeup`: this adds the node that went down, so it stays a member. Remove the node instead.',
            related: [{ message: 'The `:nodeup` clause does the same.', range: copied.up.range }],
            suggestions: () =>
              suggestFix('Remove the node', removal === undefined ? undefined : replaceCode(file, copied.down.range, removal)),
          };
          break;
        }
      }
    }
  },
} satisfies Rule;

/**
 * Returns the expression that adds the node in each clause, if every use of the node in the `:nodedown` clause, apart from tests and
 * logging, also occurs in the `:nodeup` clause.
 */
function copiedAddition(file: FileFacts, down: EventPattern, up: EventPattern): { readonly down: Expr; readonly up: Expr } | undefined {
  const [downClause, upClause] = [down.clause, up.clause];
  const [downNode, upNode] = [down.tuple.items[1], up.tuple.items[1]];
  if (clauseOwnerOf(file, downClause) !== clauseOwnerOf(file, upClause)) return undefined;
  if (downNode?.kind !== 'variable' || upNode?.kind !== 'variable') return undefined;
  const rename = (name: string): string => (name === downNode.name ? upNode.name : name);
  const others = [...descendants(upClause.body)];
  const copies = nodeConsumersIn(file, downClause, downNode).map((e) => ({
    down: e,
    up: others.find((other) => isSameCode(file, e, other, rename)),
  }));
  const addition = copies.find((c) => addsNodeToMembers(file, c.down, downNode.name));
  return addition?.up && copies.every((c) => c.up) ? { down: addition.down, up: addition.up } : undefined;
}

/** The `receive`, `case` or function that a clause belongs to. */
const clauseOwnerOf = (file: FileFacts, clause: Clause) => parentOf(file, clause) ?? functionClauseOf(file, clause)?.def;

/** Returns the calls, tuples, lists and other expressions that use the node directly, except those that only test or log it. */
function nodeConsumersIn(file: FileFacts, clause: Clause, node: Variable): readonly Expr[] {
  return [...descendants(clause.body)].flatMap((e) => {
    const parent = isVariable(e, node.name) ? parentOf(file, e) : undefined;
    if (!parent || onlyTestsOrLogs(parent)) return [];
    const sum = parent.kind === 'list' ? parentOf(file, parent) : undefined;
    return sum?.kind === 'binary' && sum.operator === '++' ? [sum] : [parent];
  });
}

function onlyTestsOrLogs(e: Expr): boolean {
  if (e.kind === 'string') return true;
  if (e.kind === 'binary') return /^(?:[!=]==?|in|not in|<>)$/.test(e.operator);
  if (e.kind !== 'call') return false;
  return e.name.endsWith('?') || /^(?:Logger|IO|:logger)$/.test(e.module ?? '') || /^(?:inspect|to_string)$/.test(e.name);
}

/** Whether `e` adds the node to a hash ring or to `nodes`. A list with another name may hold the nodes that are down. */
function addsNodeToMembers(file: FileFacts, e: Expr, node: string): boolean {
  if (e.kind === 'call' && e.module !== 'MapSet') return calledName(e).endsWith('Ring.add_node') && isVariable(e.args[1], node);
  return children(e).some(isNamedNodes) && removalOf(file, e, node) !== undefined;
}

const isNamedNodes = (e: Expr | undefined): boolean => (e?.kind === 'variable' || e?.kind === 'field') && e.name === 'nodes';

/** Whether two expressions are the same code after `rename` is applied to the variables of `a`. */
function isSameCode(file: FileFacts, a: Expr, b: Expr, rename: (name: string) => string): boolean {
  if (a.kind !== b.kind) return false;
  if (a.kind === 'variable' && b.kind === 'variable') return rename(a.name) === b.name;
  const [mine, theirs] = [children(a), children(b)];
  if (mine.length !== theirs.length) return false;
  if (mine.length === 0) return textOf(file, a.range) === textOf(file, b.range);
  return comparisonLabelOf(a) === comparisonLabelOf(b) && mine.every((child, i) => isSameCode(file, child, theirs[i] as Expr, rename));
}
