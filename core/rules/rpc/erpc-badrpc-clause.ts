import { patternHasTag } from '../../analysis/values/pattern-matching';
import { patternsMatching } from '../../analysis/values/result-branches';
import { callsTo } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';
import { erpcSuggestions } from './edits/badrpc';

export default {
  id: 'erpc-badrpc-clause',
  summary: 'The result of `:erpc.call` is matched against `{:badrpc, _}`, but `:erpc` raises on failure.',
  category: 'correctness',
  severity: 'error',
  hasSuggestions: true,
  whyNoEdit: 'The edit covers only a plain `:erpc.call`, or a `case` on it with one clause for `{:badrpc, reason}`.',
  triggers: { calls: [':erpc.call'] },

  *check(file) {
    for (const call of callsTo(file, [':erpc.call'])) {
      for (const pattern of patternsMatching(file, call)) {
        if (!patternHasTag(pattern, 'badrpc')) continue;
        yield {
          range: pattern.range,
          message:
            'Dead clause: `:erpc.call` raises instead of returning `{:badrpc, _}`, so an unreachable node crashes the caller. Catch the error, or use `:rpc.call`.',
          related: [{ message: 'This call raises on failure.', range: call.callee }],
          suggestions: () => erpcSuggestions(file, call, pattern),
        };
      }
    }
  },
} satisfies Rule;
