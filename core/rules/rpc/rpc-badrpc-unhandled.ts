import { runnersOf } from '../../analysis/calls/call-graph';
import { usesOfPattern } from '../../analysis/values/bindings';
import { mayMatch, namesTag } from '../../analysis/values/pattern-matching';
import { isTruthTest, type Use, usesOfValue } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import { type Call, type Expr, isUnderscored, tupleItems } from '../../elixir/ir';
import { functionsWhere } from '../../libraries/functions';
import type { Finding, Rule } from '../../lint/rule';
import { isLocal, isWrapper } from '../../project/usage/remote';
import { misuseOf, namesBadrpc } from './analysis/collected-results';
import {
  badrpcClauseSuggestions,
  checkedCallSuggestions,
  failedResultsSuggestions,
  isPredicate,
  skippedFailureSuggestions,
  truthSuggestions,
} from './edits/badrpc';

const calls = functionsWhere(({ badrpc }) => badrpc);
const triggers = [...calls, ':rpc.multicall'];
/** Looking at the answer before using it, or handing it to something that will. */
const looks = /^(?:is_\w+|inspect|match\?|to_string|then|tap|elem|send|reply)$/;

export default {
  id: 'rpc-badrpc-unhandled',
  summary: 'The result of `:rpc.call` is used without handling `{:badrpc, reason}`.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { calls: triggers },

  *check(file, context) {
    for (const call of callsTo(file, calls)) {
      if (isLocal(file, call) || isWrapper(file, call, context) || runnersOf(file, call).includes('rescue')) continue;
      const uses = usesOfValue(file, call);
      if (uses.some((use) => looksAt(use))) continue;
      if (isTruthTest(file, call)) {
        yield takenForTrue(file, call);
        continue;
      }
      if (uses.every((use) => use.kind === 'returned' || (use.kind === 'operand' && use.by.kind === 'for' && use.by.body === use.at))) {
        yield* misusedLater(file, call);
        continue;
      }
      for (const use of uses) {
        const finding = unhandled(call, use);
        if (finding) {
          const branching = use.kind === 'matched' && use.at.kind === 'case' ? use.at : undefined;
          yield {
            ...finding,
            suggestions: () =>
              branching
                ? badrpcClauseSuggestions(file, call, branching, context.project)
                : checkedCallSuggestions(file, call, context.project),
          };
          break;
        }
      }
    }
    for (const call of callsTo(file, [':rpc.multicall'])) {
      const use = resultUse(file, call);
      if (!use) continue;
      yield {
        range: call.callee,
        severity: 'info',
        message:
          'Unhandled `{:badrpc, reason}` in multicall results: a remote crash is returned among the replies and used as a value here. Check each reply for it.',
        related: [{ message: 'The result is used as a value here.', range: use.range }],
        suggestions: () => failedResultsSuggestions(file, use),
      };
    }
  },
} satisfies Rule;

/** The result is misused further on: as an element of a collection, or by a caller in the file. */
function misusedLater(file: FileFacts, call: Call): readonly Finding[] {
  const misuse = misuseOf(file, call, takesApart);
  if (!misuse) return [];
  const { effect, by } = misuse;
  const related = [{ message: 'The result is used as a value here.', range: by.kind === 'call' ? by.callee : by.range }];
  if (effect === 'is truthy') return [{ ...takenForTrue(file, call), related }];
  const outcome = effect === 'raises' ? 'and a later use of it raises' : 'which `Enum.max` ranks above any number';
  const suggestions = () => skippedFailureSuggestions(file, call, misuse);
  return [{ range: call.range, message: `${failed}, ${outcome}. Handle it first.`, severity: 'info', related, suggestions }];
}

const takenForTrue = (file: FileFacts, call: Call): Finding => ({
  range: call.range,
  message: `Unhandled RPC failure: a node that is down gives \`{:badrpc, reason}\`, which is truthy and counts as success here. ${isPredicate(call) ? 'Compare with `true`.' : 'Take a failure for `nil`.'}`,
  suggestions: () => truthSuggestions(file, call),
});

const hasOperands = (by: Expr): boolean =>
  by.kind === 'binary' ? /^(?:[-+*/<>]|<=|>=|\+\+|--|<>)$/.test(by.operator) : /^(?:field|access|for|arrow)$/.test(by.kind);

/** A comparison raises for no value, and a collection may store any. */
const takesApart = (by: Expr): boolean =>
  by.kind === 'call'
    ? iterates(by) && !/^(?:put|put_new|insert_at|wrap|flatten|member\?|get)$/.test(by.name)
    : hasOperands(by) && !(by.kind === 'binary' && /^[<>]=?$/.test(by.operator));

/** Where the first element of `{results, bad_nodes}` is taken apart or added up, in a function that never mentions `:badrpc`. */
function resultUse(file: FileFacts, call: Call): Expr | undefined {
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

/** One use that looks for the failure guards the others. */
function looksAt(use: Use): boolean {
  if (use.kind === 'matched') {
    const open = use.clauses !== undefined && use.patterns.some((p) => mayMatch(p, ['badrpc', undefined]));
    return open || use.patterns.some((p) => namesTag(p, 'badrpc'));
  }
  if (use.kind !== 'operand') return false;
  if (use.by.kind === 'call' && use.by.name === 'send' && use.by.args[0] === use.at) return false;
  if (use.by.kind === 'call') return looks.test(use.by.name);
  return use.by.kind === 'binary' && /^(?:[=!]=|===|!==|in|not in)$/.test(use.by.operator);
}

/** What crashes is only information: it is loud, and the next call may be answered. */
function unhandled(call: Call, use: Use): Finding | undefined {
  const severity = 'info' as const;
  const source = { message: 'The result comes from this call.', range: call.callee };
  if (use.kind === 'matched') {
    const blind = use.clauses ? undefined : use.patterns.find(takesReasonForValue);
    if (blind) return { range: blind.range, message: blindMatch, related: [source] };
    if (use.patterns.some((p) => mayMatch(p, ['badrpc', undefined]))) return undefined;
    if (use.clauses)
      return { range: call.range, severity, message: `${failed}, which matches no clause and crashes the caller. Add a clause.` };
    if (use.at.kind !== 'match') return undefined;
    return { range: call.range, severity, message: `${failed}, and this match crashes. Handle it unless the crash is intended.` };
  }
  if (use.kind !== 'operand') return undefined;
  const { by } = use;
  const message = `${failed}, which is used here as a valid result. Match on it first.`;
  const related = use.at !== call && call.range.start < use.at.range.start ? [source] : [];
  if (hasOperands(by)) return { range: use.at.range, severity, message, related };
  if (by.kind !== 'call' || !iterates(by)) return undefined;
  return by.piped && by.args[0] === use.at
    ? { range: by.callee, severity, message, related: [source] }
    : { range: use.at.range, severity, message, related };
}

const failed = 'Unhandled RPC failure: if the node is down or the call fails, the result is `{:badrpc, reason}`';

const blindMatch =
  'Unhandled RPC failure: this pattern also matches `{:badrpc, reason}` and binds the failure reason as the value. Match on the failure first.';

/** `{_, value}`: the tag is not looked at. */
function takesReasonForValue(pattern: Expr): boolean {
  const [tag, value] = tupleItems(pattern, 2);
  return isUnderscored(tag) && value?.kind === 'variable' && !value.name.startsWith('_');
}

/** Functions of the standard library that take a list, map or number and crash on a tuple. */
function iterates(call: Call): boolean {
  if (call.module === undefined) return false;
  return (
    /^(?:Enum|Stream|Map|Keyword|List|String|Integer|MapSet|:lists|:maps)$/.test(call.module) ||
    (call.module === 'Kernel' && /^(?:length|hd|tl|map_size|div|rem|round|trunc)$/.test(call.name))
  );
}
