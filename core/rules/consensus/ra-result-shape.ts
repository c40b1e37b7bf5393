import { outcomesOf, timeoutResult } from '../../analysis/solver/outcomes';
import { usesOfPattern } from '../../analysis/values/bindings';
import { type ResultUse, usesOfValue } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, type Expr, isUnderscored, tagOf, tupleItems } from '../../elixir/ir';
import { coverageOf } from '../../lint/coverage';
import { insertAt } from '../../lint/edits/basic';
import { suggestFix } from '../../lint/edits/code';
import type { Finding, Rule } from '../../lint/rule';
import { timeoutClauseSuggestions } from './edits/ra-timeout';

const tripleReturningFunctions = [':ra.process_command', ':ra.consistent_query', ':ra.members', ':ra.add_member', ':ra.remove_member'];
/** Queries whose reply is wrapped as `{{index, term}, reply}`. */
const indexedQueries = [':ra.local_query', ':ra.leader_query'];

export default {
  id: 'ra-result-shape',
  summary: 'The result of a `:ra` call is matched against a shape that it never has.',
  category: 'correctness',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'The edit adds a clause only to a `case` that ends its function and returns errors already, so that callers expect one.',
  triggers: { calls: [...tripleReturningFunctions, ...indexedQueries] },

  *check(file, { project }) {
    if (coverageOf(project, 'ra') === 'incompatible') return;
    for (const call of callsTo(file, [...tripleReturningFunctions, ...indexedQueries])) {
      for (const use of usesOfValue(file, call)) {
        if (use.kind !== 'matched') continue;
        const wrong = [...checkTwoElementOkPatterns(call, use)];
        yield* wrong;
        if (wrong.length > 0) continue;
        if (indexedQueries.includes(`:ra.${call.name}`)) yield* checkReplyVariables(file, call, use);
        const { at } = use;
        if (at.kind !== 'case' || call.name.endsWith('query') || call.name === 'members') continue;
        if (!outcomesOf(file, call, timeoutResult).some(({ kind, by }) => kind === 'unmatched' && by === at)) continue;
        yield {
          range: call.callee,
          severity: 'info',
          message:
            'Unhandled `:ra` timeout: no clause matches `{:timeout, server_id}`, so the caller crashes. Add one that treats the outcome as unknown.',
          suggestions: () => timeoutClauseSuggestions(file, at),
        };
      }
    }
  },
} satisfies Rule;

const replyIn = (pattern: Expr, size: number): Expr | undefined => (tagOf(pattern) === 'ok' ? tupleItems(pattern, size)[1] : undefined);

const withIndexAndTerm = ({ range }: Expr, rest = '') => [insertAt(range.start, '{_index_and_term, '), insertAt(range.end, `}${rest}`)];

function* checkTwoElementOkPatterns(call: Call, use: Extract<ResultUse, { kind: 'matched' }>): Iterable<Finding> {
  if (use.patterns.some((p) => replyIn(p, 3))) return;
  for (const pattern of use.patterns) {
    const reply = replyIn(pattern, 2);
    if (!reply) continue;
    const isIndexed = indexedQueries.includes(`:ra.${call.name}`);
    // Assume that a pair starting with a tuple or an ignored variable already matches `{{index, term}, reply}`.
    const [first] = tupleItems(reply, 2);
    const wrapping = isIndexed && first?.kind !== 'tuple' && !isUnderscored(first) ? withIndexAndTerm(reply, ', _leader') : undefined;
    const edits = wrapping ?? [insertAt(reply.range.end, ', _leader')];
    yield {
      range: pattern.range,
      message: `Pattern never matches: \`:ra.${call.name}\` returns \`{:ok, reply, leader}\`, so a success crashes or is treated as a failure. Match all three elements.`,
      ...(!isIndexed || reply.kind === 'variable'
        ? { fix: { title: 'Match the leader too', edits } }
        : { suggestions: () => suggestFix('Match {:ok, {{index, term}, reply}, leader}', ...edits) }),
    };
  }
}

/** Reports a variable that binds `{{index, term}, reply}` but is used as if it were the reply. */
function* checkReplyVariables(file: FileFacts, call: Call, use: Extract<ResultUse, { kind: 'matched' }>): Iterable<Finding> {
  for (const pattern of use.patterns) {
    const reply = replyIn(pattern, 3);
    // Once a clause matches every pair, later clauses are only fallbacks.
    if (tupleItems(reply, 2)[1]?.kind === 'variable') return;
    if (reply?.kind !== 'variable') continue;
    const used = usesOfPattern(file, reply).some((u) => usesOfValue(file, u).some((v) => v.kind === 'operand' && !mayAcceptTuple(v.by)));
    if (!used) continue;
    yield {
      range: reply.range,
      message: `Wrong result shape: \`:ra.${call.name}\` binds \`${reply.name}\` to \`{{index, term}, reply}\`, not to the reply. Match \`{_index_and_term, ${reply.name}}\`.`,
      suggestions: () => suggestFix('Match the index and term too', ...withIndexAndTerm(reply)),
    };
  }
}

function mayAcceptTuple(by: Expr): boolean {
  return (
    by.kind === 'call' && (by.name === 'elem' || by.module !== 'Kernel') && !/^(?:Enum|Map|Keyword|List|String)$/.test(by.module ?? '')
  );
}
