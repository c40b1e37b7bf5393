/** What becomes of a value that was read: whether a decision depends on it, or it is only reported. */

import { ancestorsOf, collect, type FileFacts, type FunctionDef, functionClauseOf, isInGuard, parentOf } from '../../elixir/facts';
import { type Call, callsBelow, descendants, type Expr } from '../../elixir/ir';
import { step } from '../../elixir/step-budget';
import type { Place, Range } from '../../text/positions';
import { type CallSite, calleesOf, callersOfFunction, depth, placeOf } from '../calls/call-graph';
import { perFunction } from '../summaries/descriptions';
import type { Code } from '../summaries/project-code';
import { plain, type Summary } from '../summaries/summary';
import { bindingAt, usesOf } from '../values/bindings';
import { resultsOf } from '../values/data-flow';
import { hasWord } from '../values/name-words';

export interface Fate {
  /** It is compared or tested, and more than a number or a log line depends on that. */
  decides?: Place;
  /** It is logged, or emitted as a metric. */
  reported?: Place;
  /** It is put into a page or a response. */
  shown?: Place;
  /** It gets to code that is not followed. */
  escapes?: true;
}

/** The same within one function. */
interface Flow extends Fate {
  isReturned?: true;
  readonly passed: { readonly calls: string; readonly arity: number; readonly index: number; readonly start: number }[];
}

/** The fate of what a call returns, in its callers and in what it is handed to. The calls in `writes` store it again. */
export function fateOf(code: Code, read: CallSite, writes: readonly CallSite[]): Fate {
  const fate: Fate = {};
  const written = new Set(writes.map((write) => `${write.function.path} ${placeOf(write).range.start}`));
  const seen = new Set<Flow>();
  const resultAt = (site: CallSite) =>
    code.gatherIn(site.function.path, resultFlowsIn).find(({ start }) => start === placeOf(site).range.start)?.flow;
  const follow = (flow: Flow | undefined, fn: Summary, hops: number, isHandedIn = false): void => {
    step();
    if (!flow || hops < 0) fate.escapes = true;
    if (!flow || hops < 0 || seen.has(flow)) return;
    seen.add(flow);
    const { passed, isReturned, ...own } = flow;
    Object.assign(fate, own, { ...fate });
    for (const { calls, arity, index, start } of passed) {
      if (written.has(`${fn.path} ${start}`)) continue;
      const callees = calleesOf(code, { calls, arity, within: fn.module });
      if (callees.length === 0) fate.escapes = true;
      for (const callee of callees) {
        const flows = code.gatherIn(callee.path, parameterFlowsIn).find((each) => isOf(callee, each));
        follow(flows?.data[index], callee, hops - 1, true);
      }
      follow(code.gatherIn(fn.path, resultFlowsIn).find((each) => each.start === start)?.flow, fn, hops, isHandedIn);
    }
    // What a function returns of its argument is followed where it is called.
    if (!isReturned || isHandedIn) return;
    if (fn.behaviour !== undefined && fn.name === 'handle_call') fate.escapes = true;
    for (const caller of callersOfFunction(code, fn)) follow(resultAt(caller), caller.function, hops - 1);
  };
  follow(resultAt(read), read.function, depth + 1);
  return fate;
}

const isOf = (
  fn: Summary,
  { module, name, arity }: { readonly module: string | undefined; readonly name: string; readonly arity: number },
) => fn.module === module && fn.name === name && fn.arity === arity;

/** Where the project decides by a field of that name, of whichever row. */
export const decisionByField = (code: Code, field: string): Place | undefined =>
  code.gather([field], decidingFieldsIn).find(({ name }) => name === field)?.at;

const decidingFieldsIn = (file: FileFacts) =>
  collect(file.exprs, (e) => {
    const name =
      e.kind === 'field' ? e.name : e.kind === 'pair' && e.key.kind === 'atom' && bindingAt(file, e.value) ? e.key.value : undefined;
    const at = name === undefined ? undefined : flowFrom(file, e.kind === 'pair' ? usesIn(file, e.value) : [e], true).decides;
    return name !== undefined && at ? [{ name, at }] : [];
  });

const resultFlowsIn = (file: FileFacts) =>
  collect(file.exprs, (e) => (e.kind === 'call' && !isPlain(e) ? [{ start: e.callee.start, flow: flowFrom(file, [e]) }] : []));

const parameterFlowsIn = (file: FileFacts) =>
  perFunction(file, ({ arity, clauses }: FunctionDef) =>
    Array.from({ length: arity }, (_, index): Flow => {
      const patterns = clauses.flatMap(({ clause }) => clause.patterns[index] ?? []);
      const literal = patterns.find(testsValue);
      const flow = flowFrom(
        file,
        patterns.flatMap((pattern) => usesIn(file, pattern)),
      );
      return literal ? { ...flow, decides: placeIn(file, literal.range) } : flow;
    }),
  );

const isPlain = ({ module }: Call): boolean => module !== undefined && (plain.has(module) || /^:(?:math|lists|maps|erlang)$/.test(module));

const placeIn = ({ path }: FileFacts, { start, end }: Range): Place => ({ path, range: { start, end } });

const usesIn = (file: FileFacts, pattern: Expr): readonly Expr[] =>
  [...descendants(pattern)].flatMap((e) => {
    const binding = bindingAt(file, e);
    return binding ? usesOf(file, binding) : [];
  });

/** `0 ->`, `[{_, 0}] ->`, `true ->`. */
const testsValue = (pattern: Expr): boolean =>
  [...descendants(pattern)].some((e) => e.kind === 'integer' || (e.kind === 'atom' && /^(?:true|false)$/.test(e.value)));

const reports = ({ module = '', name }: Call): boolean =>
  /^(?:Logger|IO|:logger|:telemetry)$/.test(module) || hasWord(`${module} ${name}`, /^(?:gauge|histogram|statsd|statix|prometheus)$/);

const shows = ({ name }: Call): boolean => /^(?:json|text|html|render|assign|send_resp|push)$/.test(name);

/** More expressions than these are not followed. */
const maxReached = 200;

/** A field that is tested for `nil` or matched decides nothing about its number. */
function flowFrom(file: FileFacts, start: readonly Expr[], isOfField = false): Flow {
  const flow: Flow = { passed: [] };
  const reached = new Set(start);
  const decidedBy = (test: Expr): readonly Expr[] => {
    const branch = harmlessBranchOn(file, test);
    if (!branch) flow.decides ??= placeIn(file, test.range);
    return branch ? [branch] : [];
  };
  const matched = (patterns: readonly Expr[]): readonly Expr[] => {
    const literal = isOfField ? undefined : patterns.find(testsValue);
    if (literal) flow.decides ??= placeIn(file, literal.range);
    return patterns.flatMap((pattern) => usesIn(file, pattern));
  };
  const after = (e: Expr): readonly Expr[] => {
    const parent = parentOf(file, e);
    if (!parent || parent === functionClauseOf(file, e)?.clause) {
      flow.isReturned = true;
      return [];
    }
    switch (parent.kind) {
      case 'match':
        return [...matched([parent.pattern]), parent];
      case 'arrow':
        return matched([parent.pattern]);
      case 'case':
        return parent.subject === e ? matched(parent.clauses.flatMap(({ patterns }) => patterns)) : [parent];
      case 'block':
        return parent.body.at(-1) === e ? [parent] : [];
      case 'if':
        return parent.condition !== e ? [parent] : isOfField ? [] : decidedBy(e);
      case 'clause':
        return parent.body === e ? [parent] : [];
      case 'binary':
        // `limit - row.used` is what is left, wherever that is compared.
        if (isOfField && parent.operator === '-' && parent.right === e) flow.decides ??= placeIn(file, parent.range);
        if (!/^(?:[<>]=?|[=!]==?|in)$/.test(parent.operator)) return [parent];
        return [parent.left, parent.right].some((side) => side.kind === 'atom' && side.value === 'nil') ? [] : decidedBy(parent);
      case 'call':
        return afterCall(parent, e);
      case 'apply':
        flow.escapes = true;
        return [];
      default:
        return [parent];
    }
  };
  const afterCall = (call: Call, e: Expr): readonly Expr[] => {
    if (call.name.startsWith('is_')) return [];
    if (/^(?:compare|lt\?|gt\?|gte\?|lte\?|negative\?|positive\?)$/.test(call.name)) return decidedBy(call);
    if (reports(call)) flow.reported ??= placeIn(file, call.callee);
    else if (shows(call)) flow.shown ??= placeIn(file, call.callee);
    else if (call.name === 'send') flow.escapes = true;
    // `Enum.map(rows, fn {_, count} -> … end)`
    else if (isPlain(call))
      return [
        call,
        ...call.args.flatMap((arg) => (arg.kind === 'fn' && arg !== e ? matched(arg.clauses.flatMap(({ patterns }) => patterns)) : [])),
      ];
    else {
      const calls = call.module === undefined ? call.name : `${call.module}.${call.name}`;
      flow.passed.push({ calls, arity: call.args.length, index: call.args.indexOf(e), start: call.callee.start });
    }
    return [];
  };
  for (const e of reached) {
    if (reached.size > maxReached) return { ...flow, escapes: true };
    for (const next of after(e)) reached.add(next);
  }
  return flow;
}

/** The `if` that a test is for, where its branches only compute a number or report: `if count > 0, do: total / count, else: 0`. */
function harmlessBranchOn(file: FileFacts, test: Expr): Expr | undefined {
  const branch = isInGuard(file, test) ? undefined : [...ancestorsOf(file, test)].find(({ kind }) => kind !== 'binary' && kind !== 'unary');
  if (branch?.kind !== 'if' || branch.condition.range.end < test.range.end) return undefined;
  const sides = [branch.consequent, branch.alternative].flatMap((side) => side ?? []);
  const isValue = (e: Expr): boolean => (e.kind === 'atom' ? e.value === 'nil' : e.kind !== 'tuple');
  const isHarmless = (call: Call): boolean => reports(call) || (isPlain(call) && !/^(?:raise|throw|exit|send|halt)/.test(call.name));
  return sides.flatMap(resultsOf).every(isValue) && sides.flatMap(callsBelow).every(isHarmless) ? branch : undefined;
}
