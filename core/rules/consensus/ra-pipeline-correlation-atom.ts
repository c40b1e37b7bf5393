import { patternIds } from '../../analysis/summaries/field-writes';
import { bindingOf, boundTo, usesOf } from '../../analysis/values/bindings';
import { definitionOf } from '../../analysis/values/data-flow';
import { isSameCode } from '../../analysis/values/same-code';
import { callsTo, type FileFacts, parentOf } from '../../elixir/facts';
import { type Call, type Expr, isAtom } from '../../elixir/ir';
import { insertAt, replace } from '../../lint/edits/basic';
import { suggestFix } from '../../lint/edits/code';
import { leavesUnusedVariable } from '../../lint/edits/leftovers';
import type { Rule, Suggestion } from '../../lint/rule';
import { isDependencyOlderThan } from '../../project/project';
import { isOneOf } from '../../text/one-of';

export default {
  id: 'ra-pipeline-correlation-atom',
  summary: 'The correlation id of a pipelined `:ra` command is neither an integer nor a reference, so the command is dropped.',
  category: 'correctness',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'Other code uses or waits for this id, and would not match a reference.',
  triggers: { calls: [':ra.pipeline_command/3', ':ra.pipeline_command/4'] },

  *check(file, context) {
    if (isDependencyOlderThan(context.project, 'ra', '2.4')) return;
    for (const call of callsTo(file, [':ra.pipeline_command/3', ':ra.pipeline_command/4'])) {
      const [, , correlation] = call.args;
      if (!correlation || !isInvalidCorrelationId(definitionOf(file, correlation))) continue;
      yield {
        range: correlation.range,
        message:
          'Invalid correlation id: `:ra` drops the command and sends no `:ra_event`, although the call returns `:ok`. Pass `make_ref()` or an integer.',
        suggestions: () => [...suggestionsFor(file, call, correlation)],
      };
    }
  },
} satisfies Rule;

function isInvalidCorrelationId(value: Expr): boolean {
  if (value.kind === 'atom') return value.value !== 'no_correlation';
  return isOneOf(value.kind, 'alias', 'string', 'charlist', 'tuple', 'list', 'map', 'float');
}

function* suggestionsFor(file: FileFacts, call: Call, correlation: Expr): Iterable<Suggestion> {
  if (call.args.length === 3 && (isAtom(correlation, 'low') || isAtom(correlation, 'normal')))
    yield* suggestFix('Pass it as the priority, without a correlation', insertAt(correlation.range.start, ':no_correlation, '));
  // For a variable, replace the value bound to it, so that code that stores the correlation id gets the reference too.
  const value = (correlation.kind === 'variable' && boundTo(file, correlation)) || correlation;
  const binding = bindingOf(file, correlation);
  const isKey = (use: Expr): boolean => {
    const parent = parentOf(file, use);
    return use === correlation || (parent?.kind === 'call' && /^Map(?:Set)?$/.test(parent.module ?? '') && parent.args[1] === use);
  };
  // A pattern that waits for the old value would never match the reference.
  const isRepeated = file.exprs.some((e) => e !== value && e.kind === value.kind && patternIds(file).has(e.id) && isSameCode(e, value));
  if (!isRepeated && (!binding || usesOf(file, binding).every(isKey)) && !leavesUnusedVariable(file, value))
    yield* suggestFix({ title: 'Pass a reference', caveat: 'Keep it to match the `:ra_event`.' }, replace(value.range, 'make_ref()'));
}
