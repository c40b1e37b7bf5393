import { isInTask } from '../../analysis/processes/entry-points';
import { evaluate, numberOf } from '../../analysis/values/evaluation/evaluate';
import { keyOf, type Value } from '../../analysis/values/evaluation/value';
import { comesOnlyFrom } from '../../analysis/values/origins';
import { mayMatch, type Shape } from '../../analysis/values/pattern-matching';
import { ancestorsOf, callsTo, type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Call, tagOf } from '../../elixir/ir';
import { spliceArguments, suggestTemplate } from '../../lint/edits/code';
import { placeholderValue } from '../../lint/edits/settings';
import type { Rule } from '../../lint/rule';

export default {
  id: 'nested-call-same-timeout',
  summary: 'A nested call in `handle_call` has the same timeout as the outer call, so its timeout is caught too late.',
  category: 'availability',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit adds a timeout only to a plain call, without a comment in it.',
  triggers: { calls: ['GenServer.call'], words: ['timeout'], pattern: /:timeout\b/ },

  *check(file, { project }) {
    const calls = callsTo(file, ['GenServer.call']);
    for (const call of calls) {
      const outer = functionClauseOf(file, call);
      if (outer?.def.callback !== 'GenServer.handle_call/3' || timeoutMsOf(file, call) < 5_000 || !catchesTimeout(file, call)) continue;
      if (isInTask(file, call) || hasUnknownConfiguredTimeout(file, call)) continue;
      const callers = calls.filter(
        (c) => c !== call && c.args[1] && mayMatch(outer.clause.patterns[0], shapeOf(evaluate(file, c.args[1]))),
      );
      if (callers.length === 0 || callers.some((caller) => timeoutMsOf(file, caller) !== 5_000)) continue;
      yield {
        range: call.callee,
        message:
          'Nested call with the same 5 s timeout as the outer call: the caller exits before this timeout is caught. Give the inner call a shorter timeout.',
        related: callers.slice(0, 1).map((caller) => ({ message: 'This outer call times out first.', range: caller.callee })),
        suggestions: () => {
          const { code, request } = placeholderValue(file, project, 'inner_call_timeout', 'a timeout below 5,000 milliseconds');
          return suggestTemplate({ title: 'Time out before the caller does', caveat: request }, spliceArguments(file, call, 2, 1, [code]));
        },
      };
    }
  },
} satisfies Rule;

const timeoutMsOf = (file: FileFacts, { args }: Call): number => (args[2] ? (numberOf(file, args[2]) ?? Number.NaN) : 5_000);

/** Whether the timeout is a setting whose value is not known. */
const hasUnknownConfiguredTimeout = (file: FileFacts, call: Call): boolean =>
  Number.isNaN(timeoutMsOf(file, call)) && call.args.slice(2).some((timeout) => comesOnlyFrom(file, timeout, 'setting'));

/** Whether a `catch` around the call names the timeout. */
const catchesTimeout = (file: FileFacts, call: Call): boolean =>
  [...ancestorsOf(file, call)].some((e) => e.kind === 'try' && e.catch.some(({ patterns }) => tagOf(patterns[1]) === 'timeout'));

/** Converts a value to a `Shape`. An unknown part becomes `''`, which matches no atom or tuple in a pattern. */
const shapeOf = (value: Value): Shape => (value.kind === 'tuple' ? value.items.map(shapeOf) : (keyOf(value) ?? ''));
