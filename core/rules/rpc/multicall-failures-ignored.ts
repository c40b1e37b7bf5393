import { dependenciesInFileOf, resultsOf } from '../../analysis/values/data-flow';
import { sizeFunctions } from '../../analysis/values/known-functions';
import { isStatement } from '../../analysis/values/result-branches';
import { callsTo, collect, type FileFacts, onceFor, parentOf } from '../../elixir/facts';
import {
  atomOrTagOf,
  type Binary,
  bothOrders,
  type Call,
  calledName,
  type Expr,
  type Fn,
  isAtom,
  isUnderscored,
  tagOf,
  tupleItems,
} from '../../elixir/ir';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import { suggestFix } from '../../lint/edits/code';
import type { Rule } from '../../lint/rule';
import type { Range } from '../../text/positions';
import { logBadNodes } from './edits/bad-nodes';

const multicalls = functionsWhere(({ failures }) => failures);

export default {
  id: 'multicall-failures-ignored',
  summary: 'The failed nodes of a multicall are ignored.',
  category: 'availability',
  severity: 'info',
  strict: true,
  hasSuggestions: true,
  whyNoEdit: 'The edit covers only a multicall that returns `{replies, bad_nodes}`, in a statement that matches or discards that pair.',
  triggers: { calls: multicalls },

  *check(file) {
    for (const call of callsTo(file, multicalls)) {
      const range = findIgnoredFailures(file, call);
      if (!range || countedAgainstThreshold(file).has(call)) continue;
      yield {
        range,
        message:
          'Multicall failures are ignored: a node that does not reply is skipped silently, so a partial result looks complete. Handle or log the failed nodes.',
        suggestions: () =>
          libraryFunctionOf(call)?.failures === 'pair' ? suggestFix('Log the nodes that do not reply', ...logBadNodes(file, call)) : [],
      };
    }
  },
} satisfies Rule;

/**
 * The values whose size must reach a number that does not depend on them, such as a quorum. A missing reply then counts as a refusal. Under
 * a limit it is the opposite: a missing reply lets the limit be exceeded.
 */
const countedAgainstThreshold = onceFor((file: FileFacts): ReadonlySet<Expr> => {
  const comparisons = collect(file.exprs, (e) => (e.kind === 'binary' && /^(?:[<>]=?|[!=]==?)$/.test(e.operator) ? e : []));
  return new Set(
    comparisons.flatMap((comparison) =>
      bothOrders(comparison).flatMap(([count, threshold]) => {
        if ((threshold.kind === 'integer' && threshold.value < 2) || failsIfHigh(file, comparison, count)) return [];
        const sizes = dependenciesInFileOf(file, count).filter((e) => sizeFunctions.has(calledName(e)));
        const shared = new Set(sizes.length > 0 ? dependenciesInFileOf(file, threshold) : []);
        return sizes.flatMap((size) => dependenciesInFileOf(file, size, mergesReplies)).filter((e) => !shared.has(e));
      }),
    ),
  );
});

/** After such a call, a size counts the items in the replies, and no longer the nodes that replied. */
const mergesReplies = (e: Expr): boolean =>
  /^(?:List\.flatten|(?:Enum|Stream)\.(?:concat|flat_map)|:lists\.(?:append|flatten))$/.test(calledName(e));

/** Whether the comparison is the condition of an `if` that returns an error for a high count, and none for a low one. */
function failsIfHigh(file: FileFacts, comparison: Binary, count: Expr): boolean {
  const branch = parentOf(file, comparison);
  if (branch?.kind !== 'if' || branch.condition !== comparison || !/^[<>]/.test(comparison.operator)) return false;
  const holdsIfHigh = comparison.operator.startsWith('>') === (count === comparison.left);
  const [high, low] = holdsIfHigh ? [branch.consequent, branch.alternative] : [branch.alternative, branch.consequent];
  const fails = (body: Expr | undefined): boolean => body !== undefined && resultsOf(body).every((e) => atomOrTagOf(e) === 'error');
  return fails(high) && !fails(low);
}

function findIgnoredFailures(file: FileFacts, call: Call): Range | undefined {
  const parent = parentOf(file, call);
  if (isStatement(file, call)) return call.callee;
  return libraryFunctionOf(call)?.failures === 'pair' ? findDiscardedBadNodes(parent, call) : findOkOnlyUse(parent, call);
}

/** Returns where the bad nodes are discarded: `{replies, _bad} = …` or `elem(…, 0)`. */
function findDiscardedBadNodes(parent: Expr | undefined, call: Call): Range | undefined {
  const bad = parent?.kind === 'match' && parent.value === call ? tupleItems(parent.pattern, 2)[1] : undefined;
  if (bad) return isUnderscored(bad) ? bad.range : undefined;
  const [, index] = parent?.kind === 'call' && parent.name === 'elem' ? parent.args : [];
  return parent?.kind === 'call' && index?.kind === 'integer' && index.value === 0 ? parent.callee : undefined;
}

/** Returns where the code keeps only the `{:ok, value}` items of the result list. */
function findOkOnlyUse(parent: Expr | undefined, call: Call): Range | undefined {
  if (parent?.kind === 'arrow') return tagOf(parent.pattern) === 'ok' ? call.callee : undefined;
  if (parent?.kind !== 'call' || parent.args[0] !== call) return undefined;
  const [, second] = parent.args;
  if (parent.module === 'Keyword' && parent.name === 'get_values') return isAtom(second, 'ok') ? parent.callee : undefined;
  return parent.module === 'Enum' && second?.kind === 'fn' && takesOnlyOk(second) ? parent.callee : undefined;
}

/** Whether no clause handles a failure: each matches `{:ok, value}` or `{_, value}`. */
const takesOnlyOk = ({ clauses }: Fn): boolean =>
  clauses.every(({ patterns: [pattern] }) => tagOf(pattern) === 'ok' || isUnderscored(tupleItems(pattern, 2)[0]));
