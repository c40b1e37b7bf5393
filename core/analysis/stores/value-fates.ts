/** Traces how a value read from a store is used: whether a decision depends on it, or it is only reported. */

import { ancestorsOf, collect, type FileFacts, functionClauseOf, isInGuard } from '../../elixir/facts';
import { type Call, callsBelow, descendants, type Expr, isAtom } from '../../elixir/ir';
import type { Place, Range } from '../../text/positions';
import { type CallSite, placeOf } from '../calls/call-graph';
import { defineForwardFlow } from '../solver/flow-onward';
import type { Code } from '../summaries/project-code';
import { utilityModules } from '../summaries/summary';
import { bindingCreatedBy } from '../values/bindings';
import { resultsOf } from '../values/data-flow';
import { type ForwardFlow, patternVariableUses, type TracedUse, traceForward } from '../values/flow/forward';
import type { ValuePart } from '../values/flow/parts';
import { hasWord } from '../values/name-words';

export interface ValueUsage {
  /** Where the value is compared or controls a branch, unless that branch only computes a value or logs. */
  decides?: Place;
  /** Where the value is logged or emitted as a metric. */
  reported?: Place;
  /** Where the value is put into a page or a response. */
  shown?: Place;
  /** Set if the value reaches code that is not followed. */
  escapes?: true;
}

const traceUsage = defineForwardFlow<ValueUsage>('fates', { to: usageAt });

/** Returns how the result of `read` is used, across callers and callees. Ignores the calls in `writes`, which store it back. */
export function usageOfResult(code: Code, read: CallSite, writes: readonly CallSite[]): ValueUsage {
  const { sinks, isOpen } = traceUsage(code, placeOf(read), writes.map(placeOf));
  return Object.assign(isOpen ? { escapes: true as const } : {}, ...[...sinks].reverse());
}

/** Returns a place where a decision depends on a field with this name, in any struct or map. */
export const decisionByField = (code: Code, field: string): Place | undefined =>
  code.gather([field], decidingFieldsIn).find(({ name }) => name === field)?.at;

const decidingFieldsIn = (file: FileFacts) =>
  collect(file.exprs, (e) => {
    const name =
      e.kind === 'field' ? e.name : e.kind === 'pair' && e.key.kind === 'atom' && bindingCreatedBy(file, e.value) ? e.key.value : undefined;
    if (name === undefined) return [];
    const { sinks } = traceForward(file, fieldUsageFlow, e.kind === 'pair' ? patternVariableUses(file, e.value) : [[e, []]], [undefined]);
    return sinks.flatMap(({ found: { decides } }) => (decides ? { name, at: decides } : [])).slice(0, 1);
  });

/** Like `usageAt`, but a truthiness test or a pattern match is not a decision on the field's numeric value. */
const fieldUsageFlow: ForwardFlow<ValueUsage> = {
  to(file, use) {
    const { kind, by, e } = use;
    if (kind === 'test' || kind === 'pattern') return kind === 'test' ? [] : patternVariableUses(file, by);
    // `limit - row.used` is probably a remaining quota, so the subtraction itself counts as a decision.
    return by.kind === 'binary' && by.operator === '-' && by.right === e ? { decides: placeIn(file, by.range) } : usageAt(file, use);
  },
};

const isUtilityCall = ({ module }: Call): boolean =>
  module !== undefined && (utilityModules.has(module) || /^:(?:math|lists|maps|erlang)$/.test(module));

const placeIn = ({ path }: FileFacts, { start, end }: Range): Place => ({ path, range: { start, end } });

/** Whether the pattern matches a specific integer or boolean: `0 ->`, `[{_, 0}] ->`, `true ->`. */
const testsValue = (pattern: Expr): boolean =>
  [...descendants(pattern)].some((e) => e.kind === 'integer' || (e.kind === 'atom' && /^(?:true|false)$/.test(e.value)));

const isLogOrMetricCall = ({ module = '', name }: Call): boolean =>
  /^(?:Logger|IO|:logger|:telemetry)$/.test(module) || hasWord(`${module} ${name}`, /^(?:gauge|histogram|statsd|statix|prometheus)$/);

const isResponseCall = ({ name }: Call): boolean => /^(?:json|text|html|render|assign|send_resp|push)$/.test(name);

function usageAt(file: FileFacts, { kind, by, e }: TracedUse): ValueUsage | readonly ValuePart[] | undefined {
  const decidedBy = (test: Expr): ValueUsage | readonly ValuePart[] => {
    const branch = harmlessBranchOn(file, test);
    return branch ? [[branch, []]] : { decides: placeIn(file, test.range) };
  };
  if (kind === 'test') return by.kind === 'if' ? decidedBy(e) : [];
  if (kind === 'pattern') return testsValue(by) ? { decides: placeIn(file, by.range) } : patternVariableUses(file, by);
  if (kind === 'returned') return functionClauseOf(file, by)?.def.callback?.endsWith('.handle_call/3') ? { escapes: true } : undefined;
  if (by.kind === 'binary' && /^(?:[<>]=?|[=!]==?|in)$/.test(by.operator))
    return isAtom(by.left, 'nil') || isAtom(by.right, 'nil') ? [] : decidedBy(by);
  if (by.kind !== 'call') return by.kind === 'apply' ? undefined : [[by, []]];
  if (by.name.startsWith('is_')) return [];
  if (/^(?:compare|lt\?|gt\?|gte\?|lte\?|negative\?|positive\?)$/.test(by.name)) return decidedBy(by);
  if (isLogOrMetricCall(by) || isResponseCall(by)) return { [isLogOrMetricCall(by) ? 'reported' : 'shown']: placeIn(file, by.callee) };
  if (by.name === 'send' || !isUtilityCall(by)) return undefined;
  // Follow the result, and the parameters of callbacks: `Enum.map(rows, fn {_, count} -> … end)`.
  return [
    [by, []],
    ...by.args
      .flatMap((arg) => (arg.kind === 'fn' && arg !== e ? arg.clauses.flatMap(({ patterns }) => patterns) : []))
      .map((each): ValuePart => [each, []]),
  ];
}

/**
 * Returns the `if` whose condition contains `test`, if its branches only compute a value or log:
 * `if count > 0, do: total / count, else: 0`.
 */
function harmlessBranchOn(file: FileFacts, test: Expr): Expr | undefined {
  const branch = isInGuard(file, test) ? undefined : [...ancestorsOf(file, test)].find(({ kind }) => kind !== 'binary' && kind !== 'unary');
  if (branch?.kind !== 'if' || branch.condition.range.end < test.range.end) return undefined;
  const sides = [branch.consequent, branch.alternative].flatMap((side) => side ?? []);
  const isValue = (e: Expr): boolean => (e.kind === 'atom' ? e.value === 'nil' : e.kind !== 'tuple');
  const isHarmless = (call: Call): boolean =>
    isLogOrMetricCall(call) || (isUtilityCall(call) && !/^(?:raise|throw|exit|send|halt)/.test(call.name));
  return sides.flatMap(resultsOf).every(isValue) && sides.flatMap(callsBelow).every(isHarmless) ? branch : undefined;
}
