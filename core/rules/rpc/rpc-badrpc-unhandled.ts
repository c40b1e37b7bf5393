import { enclosingRunnersOf } from '../../analysis/calls/call-graph';
import { badrpcResult, type Outcome, outcomesAcrossFiles, outcomesOf } from '../../analysis/solver/outcomes';
import { codeAround } from '../../analysis/summaries/project-code';
import { usesOfPattern } from '../../analysis/values/bindings';
import { resultsOf } from '../../analysis/values/data-flow';
import { isResultUsed, isTruthTest } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, firstFound, functionClauseOf, parentOf } from '../../elixir/facts';
import { atomOrTagOf, type Call, type Expr, isUnderscored, tupleItems } from '../../elixir/ir';
import { functionsWhere } from '../../libraries/functions';
import { offering } from '../../lint/edits/attempt';
import type { Context, Finding, Rule } from '../../lint/rule';
import { isInRpcWrapper, targetsLocalNode } from '../../project/usage/remote';
import { isOneOf } from '../../text/one-of';
import { misuseOf, namesBadrpc } from './analysis/collected-results';
import {
  badrpcClauseSuggestions,
  callsRemotePredicate,
  checkedCallSuggestions,
  collectedResultFilterSuggestions,
  multicallFilterSuggestions,
  truthinessSuggestions,
} from './edits/badrpc';

const badrpcFunctions = functionsWhere(({ badrpc }) => badrpc);
const triggers = [...badrpcFunctions, ':rpc.multicall'];
/** Matches functions that inspect the result, or pass it to code that is assumed to. */
const inspectingCallPattern = /^(?:is_\w+|match\?|to_string|then|tap|elem|send|reply)$/;

export default {
  id: 'rpc-badrpc-unhandled',
  summary: 'The result of `:rpc.call` is used without handling `{:badrpc, reason}`.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: "No result for a failed call is known to suit the code that follows, and this function's callers.",
  triggers: { calls: triggers },

  *check(file, context) {
    for (const call of callsTo(file, badrpcFunctions)) {
      if (targetsLocalNode(file, call) || isInRpcWrapper(file, call, context)) continue;
      const outcomes = outcomesOf(file, call, badrpcResult);
      const finding = isTruthTest(file, call)
        ? truthinessFinding(file, call)
        : (firstFound(outcomes, (outcome) => findingForOutcome(file, call, outcome, context)) ?? laterMisuseFinding(file, call, outcomes));
      if (!finding) continue;
      const branching = outcomes[0]?.by;
      const check = enclosingRunnersOf(file, call).includes('rescue') ? call : outcomes.find(mayCheckFailure)?.by;
      yield {
        ...offering(() =>
          branching?.kind === 'case'
            ? badrpcClauseSuggestions(file, call, branching, context.project)
            : checkedCallSuggestions(file, call, context.project),
        ),
        ...finding,
        ...(check && { silencedBy: { message: 'The result is checked here, or the error is rescued.', range: check.range } }),
      };
    }
    for (const call of callsTo(file, [':rpc.multicall'])) {
      const use = findUncheckedMulticallUse(file, call);
      if (!use) continue;
      yield {
        range: call.callee,
        severity: 'info',
        message:
          'Unhandled `{:badrpc, reason}` in multicall results: a remote crash is returned among the replies and used as a value here. Check each reply for it.',
        related: [{ message: 'The result is used as a value here.', range: use.range }],
        ...offering(() => multicallFilterSuggestions(file, use)),
      };
    }
  },
} satisfies Rule;

/** Reports a result that is misused later: as an element of a collection, or by a caller in the same file. */
function laterMisuseFinding(file: FileFacts, call: Call, [first]: readonly Outcome[]): Finding | undefined {
  const holders = first?.by.kind === 'case' ? usesOfPattern(file, first.branch?.pattern) : [call];
  const misuse = misuseOf(file, holders, raisesOnTuple);
  if (!misuse) return undefined;
  const { effect, by } = misuse;
  const related = [{ message: 'The result is used as a value here.', range: by.kind === 'call' ? by.callee : by.range }];
  if (effect === 'is truthy') return { ...truthinessFinding(file, call), related };
  const outcome = effect === 'raises' ? 'and a later use of it raises' : 'which `Enum.max` ranks above any number';
  const edits = offering(() => collectedResultFilterSuggestions(file, call, misuse));
  return { range: call.range, message: `${failureMessagePrefix}, ${outcome}. Handle it first.`, severity: 'info', related, ...edits };
}

const truthinessFinding = (file: FileFacts, call: Call): Finding => ({
  range: call.range,
  message: `Unhandled RPC failure: a node that is down gives \`{:badrpc, reason}\`, which is truthy and counts as success here. ${callsRemotePredicate(call) ? 'Compare with `true`.' : 'Take a failure for `nil`.'}`,
  ...offering(() => truthinessSuggestions(file, call)),
});

const isOperatorAccessOrLoop = (by: Expr): boolean =>
  by.kind === 'binary' ? /^(?:[-+*/<>]|<=|>=|\+\+|--|<>)$/.test(by.operator) : isOneOf(by.kind, 'field', 'access', 'for', 'arrow');

/** Whether `by` raises on a tuple operand. Comparisons never raise, and functions such as `put` accept any value. */
const raisesOnTuple = (by: Expr): boolean =>
  by.kind === 'call'
    ? expectsNonTuple(by) && !/^(?:put|put_new|insert_at|wrap|flatten|member\?|get)$/.test(by.name)
    : isOperatorAccessOrLoop(by) && !(by.kind === 'binary' && /^[<>]=?$/.test(by.operator));

/** Finds where `results` from `{results, bad_nodes}` is destructured or aggregated, in a function that never mentions `:badrpc`. */
function findUncheckedMulticallUse(file: FileFacts, call: Call): Expr | undefined {
  const match = parentOf(file, call);
  const [results, bad] = match?.kind === 'match' ? tupleItems(match.pattern) : [];
  if (!bad || results?.kind !== 'variable' || namesBadrpc(functionClauseOf(file, call) ?? file, file)) return undefined;
  return usesOfPattern(file, results).find((use) => {
    const by = parentOf(file, use);
    if (by?.kind === 'match') return by.value === use && by.pattern.kind === 'list';
    return (
      by?.kind === 'call' && (/^(?:hd|first)$/.test(by.name) || (by.module === 'Enum' && /^(?:sum|max|min|concat|join)$/.test(by.name)))
    );
  });
}

/** Whether this use may check for the failure. One such use silences the finding for all others. */
function mayCheckFailure({ kind, by, at, shape }: Outcome): boolean {
  if (kind !== 'operand' || shape !== badrpcResult.shape) return kind === 'named';
  if (by.kind === 'call') return inspectingCallPattern.test(by.name) && !(by.name === 'send' && by.args[0] === at);
  return by.kind === 'binary' && /^(?:[=!]=|===|!==|in|not in)$/.test(by.operator);
}

const isSuccess = (e: Expr | undefined): boolean => /^(?:ok|true)$/.test(atomOrTagOf(e) ?? '');

/** Whether the failure is turned into a success: by `{:ok, result}`, or by `_ -> :ok` in a `case` with no other success clause. */
function reportsSuccess(file: FileFacts, { by, branch }: Outcome): boolean {
  if (by.kind !== 'case' || !branch) return by.kind === 'tuple' && isSuccess(by);
  const others = by.clauses.filter(({ body }) => body !== branch.body).flatMap(({ patterns, body }) => [...patterns, ...resultsOf(body)]);
  return resultsOf(branch.body).every(isSuccess) && !others.some(isSuccess) && isResultUsed(file, by);
}

/** Returns the finding for one use of the result. A crash is only `info`: it is noticed, and the next call may succeed. */
function findingForOutcome(file: FileFacts, call: Call, outcome: Outcome, { project }: Context): Finding | undefined {
  const { kind, at, by, shape, branch } = outcome;
  if (shape !== badrpcResult.shape || kind === 'named') return undefined;
  const severity = 'info' as const;
  const source = { message: 'The result comes from this call.', range: call.callee };
  const atCall = (rest: string): Finding => ({ range: call.range, severity, message: `${failureMessagePrefix}, ${rest}` });
  if (kind === 'unmatched' && by.kind === 'match') return atCall('and this match crashes. Handle it unless the crash is intended.');
  if (kind === 'unmatched') return atCall('which matches no clause and crashes the caller. Add a clause.');
  if (branch && 'pattern' in by && takesReasonForValue(by.pattern))
    return { range: by.pattern.range, message: ignoredTagMessage, related: [source] };
  if (reportsSuccess(file, outcome)) {
    const handler = outcomesAcrossFiles(codeAround(file, project), file, call, badrpcResult).find((fate) => fate.kind === 'named');
    const silencedBy = handler && { ...handler, message: 'A caller takes `:badrpc` in this clause.' };
    return { ...atCall('which is passed on as a success. Match on it first.'), silencedBy };
  }
  if (kind !== 'operand' || functionClauseOf(file, at) !== functionClauseOf(file, call)) return undefined;
  const isCollected = by.kind === 'for' && !by.steps.includes(at);
  if (isCollected || !(by.kind === 'call' ? expectsNonTuple(by) : isOperatorAccessOrLoop(by))) return undefined;
  const message = `${failureMessagePrefix}, which is used here as a valid result. Match on it first.`;
  if (by.kind === 'call' && by.piped && by.args[0] === at) return { range: by.callee, severity, message, related: [source] };
  return { range: at.range, severity, message, related: call.range.start < at.range.start ? [source] : [] };
}

const failureMessagePrefix = 'Unhandled RPC failure: if the node is down or the call fails, the result is `{:badrpc, reason}`';

const ignoredTagMessage =
  'Unhandled RPC failure: this pattern also matches `{:badrpc, reason}` and binds the failure reason as the value. Match on the failure first.';

/** Matches `{_, value}`, which ignores the tag. */
function takesReasonForValue(pattern: Expr): boolean {
  const [tag, value] = tupleItems(pattern, 2);
  return isUnderscored(tag) && value?.kind === 'variable' && !value.name.startsWith('_');
}

/** Whether the call is to a standard function that expects a collection, string or number, and so crashes on a tuple. */
function expectsNonTuple(call: Call): boolean {
  if (call.module === undefined) return false;
  return (
    /^(?:Enum|Stream|Map|Keyword|List|String|Integer|MapSet|:lists|:maps)$/.test(call.module) ||
    (call.module === 'Kernel' && /^(?:length|hd|tl|map_size|div|rem|round|trunc)$/.test(call.name))
  );
}
