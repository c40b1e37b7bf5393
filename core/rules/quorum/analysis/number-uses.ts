/** Classifies the uses of a number. An edit may add one to it only if all uses stay correct. */

import { comparisonPartsOf, halfThresholdOf, isQuorumName, namedQuorumsIn } from '../../../analysis/nodes/quorum';
import type { ComparisonParts } from '../../../analysis/nodes/quorum-comparison';
import { type QuorumCount, quorumCountOf } from '../../../analysis/nodes/quorum-count';
import { parameterizedFind } from '../../../analysis/solver/flow';
import { lastPart } from '../../../analysis/sources/project-sources';
import { patternIds } from '../../../analysis/summaries/field-writes';
import type { Code } from '../../../analysis/summaries/project-code';
import { calledFunction } from '../../../analysis/values/data-flow';
import { arithmeticOperationOf } from '../../../analysis/values/evaluation/functions';
import { parameterPatternsAt } from '../../../analysis/values/flow/backward';
import { type ForwardFlow, patternVariableUses, traceForward } from '../../../analysis/values/flow/forward';
import { type ValuePart, withPath } from '../../../analysis/values/flow/parts';
import { isLogged } from '../../../analysis/values/logging';
import { type FileFacts, findFunction, findModule, fullNameOf, functionClauseOf, groupBy, onceFor } from '../../../elixir/facts';
import { calledName, children, type Expr } from '../../../elixir/ir';
import { noteDepth } from '../../../incremental/caps';
import type { ProjectFacts } from '../../../project/project';
import type { Place } from '../../../text/positions';

/**
 * How a number is used:
 * - `reached`, `exceeded`, `equalled`: a count must be at least, above, or equal to the number.
 * - `halved`, `added to`: as an operand of that arithmetic.
 * - `index`: as a zero-based index.
 * - `other`: any use that is not understood.
 */
export type NumberUse = 'reached' | 'exceeded' | 'equalled' | 'halved' | 'added to' | 'index' | 'other';

export interface TracedNumberUse {
  readonly kind: NumberUse;
  /** Undefined if the trace was given up. */
  readonly at?: Place;
  /** Set for `reached` and `exceeded`. */
  readonly comparison?: Pick<ComparisonParts, 'operator' | 'operatorRange'> & { readonly count: QuorumCount };
}

/** Where the number leaves the code that one trace follows. A value under a key may reach any read of that key. */
type Exit =
  | { readonly kind: 'key' | 'result'; readonly name: string }
  | { readonly kind: 'argument'; readonly module: string; readonly name: string; readonly arity: number; readonly index: number };

type Step = TracedNumberUse | Exit;

const maxExits = 20;
/** Bounds the work for each comparison, which is judged together with all other uses of its threshold. */
const maxUses = 24;
const lostTrace: TracedNumberUse = { kind: 'other' };

/** Returns the number's uses, including those in other files. Logs and error values are ignored. */
export function tracedUsesOfNumber(file: FileFacts, number: Expr, project: ProjectFacts | undefined): readonly TracedNumberUse[] {
  const steps = [...stepsOfNumber(number, file)];
  const followed = new Set<string>();
  for (const step of steps) {
    if (!('name' in step) || followed.has(JSON.stringify(step))) continue;
    followed.add(JSON.stringify(step));
    if (followed.size > maxExits) noteDepth(`it follows a number into only ${maxExits} other functions`);
    steps.push(...(followed.size > maxExits ? [lostTrace] : stepsBeyond(file, step, project?.code)));
  }
  const uses = steps.flatMap((step) => ('name' in step ? [] : step));
  return [...new Map(uses.map((use) => [JSON.stringify([use.kind, use.at]), use])).values()];
}

/** Returns the kinds of the number's uses other than `except`. */
export const usesOfNumber = (file: FileFacts, number: Expr, project: ProjectFacts | undefined, except?: Expr): readonly NumberUse[] =>
  tracedUsesOfNumber(file, number, project).flatMap((use) => (except && isUseAt(file, use, except) ? [] : use.kind));

export const isUseAt = (file: FileFacts, { at }: TracedNumberUse, { range }: Expr): boolean =>
  at?.path === file.path && at.range.start === range.start && at.range.end === range.end;

function stepsBeyond(file: FileFacts, exit: Exit, code: Code | undefined): readonly Step[] {
  const find = parameterizedFind('uses of a number', exit, segmentsIn);
  const gathered =
    exit.kind === 'argument'
      ? code?.gatherAt(exit.module, find)
      : exit.kind === 'key'
        ? code?.gather([exit.name], find)
        : code?.gatherCalling(exit.name, find);
  const namesThisFile = (path: string) => file.modules.some(({ name }) => code?.filesNaming(name).some((other) => other.path === path));
  const others = ((gathered ?? []) as ReturnType<typeof segmentsIn>).filter(
    ({ path, hasOwn }) => path !== file.path && (!hasOwn || namesThisFile(path)),
  );
  const segments = [...segmentsIn(file, exit), ...others];
  return segments.length === 0 && exit.kind === 'argument' ? [lostTrace] : segments.flatMap(({ steps }) => steps);
}

/** Continues a trace in one file. `hasOwn` says that the file computes another quorum under the same key. */
function segmentsIn(file: FileFacts, exit: Exit) {
  const entries = entriesOf(file, exit);
  if (entries.length === 0) return [];
  return [{ path: file.path, hasOwn: quorumsByName(file).has(exit.name) && exit.kind === 'key', steps: stepsOfEntries(entries, file) }];
}

const quorumsByName = onceFor((file: FileFacts) => groupBy(namedQuorumsIn(file), ({ name }) => name));

function entriesOf(file: FileFacts, exit: Exit): readonly Expr[] {
  if (exit.kind === 'argument') {
    const module = findModule(file, exit.module);
    const def = module && findFunction(module, exit.name, exit.arity);
    return def ? parameterPatternsAt(def, exit.index, exit.arity).flatMap((pattern) => pattern ?? []) : [];
  }
  // `subject.majority` is a call if the subject is a module or a record.
  const calls = exit.kind === 'result' ? file.calls.get(exit.name) : undefined;
  const name = lastPart(exit.name);
  return calls ?? (((exit.kind === 'key' || isQuorumName(name)) && readsByNameIn(file).get(`.${name}`)) || []);
}

const stepsOfEntries = onceFor((entries: readonly Expr[], file: FileFacts): readonly Step[] => {
  const parts = entries.flatMap((e): readonly ValuePart[] => (e.kind === 'pair' ? patternVariableUses(file, e.value) : [[e, []]]));
  const { sinks, isCut } = traceForward(file, numberFlow, parts);
  if (sinks.length > maxUses) noteDepth(`it does not follow a number with more than ${maxUses} uses`);
  return isCut || sinks.length > maxUses ? [lostTrace] : sinks.map(({ found }) => found);
});

/** Memoized, because all comparisons with one named quorum need the same trace. */
const stepsOfNumber = onceFor((number: Expr, file: FileFacts) => stepsOfEntries([number], file));

const numberFlow: ForwardFlow<Step> = {
  // Stop at non-local calls. The default flow would lose the index of `Enum.at/2`, since it is not part of the result.
  stopAt: (file, by, { e, path }) =>
    by.kind === 'call' &&
    path.length === 0 &&
    !calledFunction(file, by) &&
    !(/^(?:Map|Keyword)\.(?:put|get)$/.test(calledName(by)) && by.args[2] === e),
  to(file, { kind, by, e, path }) {
    if (by.kind === 'string' || isLogged(file, e) || path.some((selector) => selector.endsWith(':error'))) return [];
    if (by.kind === 'attribute-write') return withPath(readsByNameIn(file).get(`@${by.name}`) ?? [], path);
    const key = path.at(-1);
    const isOption = kind === 'operand' && e.kind === 'list';
    if (key?.startsWith('.') && !isOption) return { kind: 'key', name: key.slice(1) };
    const at = { path: file.path, range: { start: by.range.start, end: by.range.end } };
    if (kind === 'returned') {
      const def = functionClauseOf(file, by)?.def;
      return def?.callback ? { kind: 'other', at } : def ? { kind: 'result', name: fullNameOf(def) } : [];
    }
    if (calledName(by) === (key === 'result' ? 'Kernel.then' : 'Kernel.max')) return [[by, []]];
    if (kind !== 'operand' || key !== undefined) return { kind: 'other', at };
    const use = operandUse(file, by, e);
    if (use === 'other' && by.kind === 'call' && by.module && by.module !== 'Kernel')
      return { kind: 'argument', module: by.module, name: by.name, arity: by.args.length, index: by.args.indexOf(e) };
    const sides = use === 'reached' || use === 'exceeded' ? comparisonPartsOf(by) : undefined;
    if (!sides) return { kind: use, at };
    const { operator, operatorRange, left, right } = sides;
    const count = quorumCountOf(file, { expr: by, count: right === e ? left : right, refuses: operator.startsWith('<') === (right === e) });
    return { kind: use, at, comparison: { operator, operatorRange, count } };
  },
};

const readsByNameIn = onceFor((file: FileFacts) => groupBy(file.exprs, (e) => nameReadBy(file, e)));

/** Returns `@name` if `e` reads an attribute, or `.name` if it looks up or matches a key. */
function nameReadBy(file: FileFacts, e: Expr): string | undefined {
  if (e.kind === 'attribute') return `@${e.name}`;
  if (e.kind === 'field') return `.${e.name}`;
  const isLookup = e.kind === 'access' || /\.(?:get|fetch!?)$/.test(calledName(e));
  const key = e.kind === 'pair' && patternIds(file).has(e.id) ? e.key : isLookup ? children(e)[1] : undefined;
  return key?.kind === 'atom' ? `.${key.value}` : undefined;
}

function operandUse(file: FileFacts, by: Expr, number: Expr): NumberUse {
  const operator = by.kind === 'binary' ? by.operator : by.kind === 'call' && by.module === 'Kernel' ? by.name : '';
  const operands = children(by);
  if (operands[1] === number && /^(?:Enum\.(?:at|fetch!?|drop|slice)|List\.pop_at|Kernel\.elem)$/.test(calledName(by))) return 'index';
  if (operator === '+') return 'added to';
  if (!/^(?:[<>]=?|[!=]==?)$/.test(operator)) return halfThresholdOf(file, by) ? 'halved' : 'other';
  // A comparison with a literal is not a quorum test: `size == 0` checks whether there are other nodes.
  if (operands.some(({ kind }) => kind === 'integer')) return 'other';
  // A count that is scaled or reduced is not in the unit of the number.
  if (operands.some((e) => e !== number && (arithmeticOperationOf(e)?.name ?? '+') !== '+')) return 'other';
  if (/^[!=]/.test(operator)) return 'equalled';
  return /^(?:>=|<)$/.test(operator) === (operands[1] === number) ? 'reached' : 'exceeded';
}
