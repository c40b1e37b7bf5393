import { namesTag } from '../../analysis/values/pattern-matching';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { usesOfValue } from '../../project/usage/remote';
import { erpcSuggestions } from './edits/badrpc';

export default {
  id: 'erpc-badrpc-clause',
  summary: 'The result of `:erpc.call` is matched against `{:badrpc, _}`, but `:erpc` raises on failure.',
  category: 'correctness',
  severity: 'error',
  hasSuggestions: true,
  triggers: { calls: [':erpc.call'] },

  *check(file) {
    for (const call of callsTo(file, [':erpc.call'])) {
      for (const pattern of patternsOf(file, call)) {
        if (!namesTag(pattern, 'badrpc')) continue;
        yield {
          range: pattern.range,
          message:
            'Dead clause: `:erpc.call` raises instead of returning `{:badrpc, _}`, so an unreachable node crashes the caller. Catch `:error, {:erpc, reason}`.',
          related: [{ message: 'This call raises on failure.', range: call.callee }],
          suggestions: () => erpcSuggestions(file, call, pattern),
        };
      }
    }
  },
} satisfies Rule;

function patternsOf(file: FileFacts, call: Call): readonly Expr[] {
  return usesOfValue(file, call).flatMap((use) => (use.kind === 'matched' ? use.patterns : []));
}
