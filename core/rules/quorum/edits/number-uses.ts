/** Classifies the uses of a number. An edit may add one to it only if all uses stay correct. */

import { halfThresholdOf } from '../../../analysis/nodes/quorum';
import { defineForwardFlow } from '../../../analysis/solver/flow-onward';
import { patternIds } from '../../../analysis/summaries/field-writes';
import { calledFunction } from '../../../analysis/values/data-flow';
import { type ForwardFlow, type ForwardTrace, patternVariableUses, traceForward } from '../../../analysis/values/flow/forward';
import { type ValuePart, withPath } from '../../../analysis/values/flow/parts';
import { isLogged } from '../../../analysis/values/logging';
import { type FileFacts, fullNameOf, functionClauseOf, groupBy, onceFor, parentOf } from '../../../elixir/facts';
import { calledName, children, type Expr } from '../../../elixir/ir';
import type { ProjectFacts } from '../../../project/project';

/**
 * How a number is used:
 * - `reached`, `exceeded`, `equalled`: a count must be at least, above, or equal to the number.
 * - `halved`, `added to`: as an operand of that arithmetic.
 * - `index`: as a zero-based index.
 * - `other`: any use that is not understood.
 */
export type NumberUse = 'reached' | 'exceeded' | 'equalled' | 'halved' | 'added to' | 'index' | 'other';

/** Returns the number's uses other than `except`, including those in other files. Logs and error values are ignored. */
export function usesOfNumber(file: FileFacts, number: Expr, project: ProjectFacts | undefined, except?: Expr): readonly NumberUse[] {
  const pair = parentOf(file, number);
  const key = pair?.kind === 'pair' && pair.key.kind === 'atom' ? pair.key.value : undefined;
  const fields = (key && project?.code.gather([`.${key}`], usesOfFieldsIn)) || [];
  const elsewhere = fields.flatMap(({ path, name, uses }) => (path !== file.path && name === key ? uses : []));
  return [...usesInTrace(numberTraceOf(number, file), except), ...elsewhere].flatMap((use) => {
    if (typeof use === 'string') return use;
    const calls = project?.code.callsTo(use.returnedBy).filter(({ path }) => path !== file.path) ?? [];
    const reached = calls.flatMap((call) => (project ? usesOfResult(project.code, call) : []));
    return reached.flatMap(({ sinks, isOpen }) => (isOpen ? 'other' : sinks.map((sink) => (typeof sink === 'string' ? sink : 'other'))));
  });
}

type LocalUse = NumberUse | { readonly returnedBy: string };

/** Traces where a number flows. Memoized, because all comparisons with one named quorum need the same trace. */
const numberTraceOf = onceFor((number: Expr, file: FileFacts): ForwardTrace<LocalUse> => traceForward(file, numberFlow, [[number, []]]));

const usesInTrace = ({ sinks, isCut }: ForwardTrace<LocalUse>, except?: Expr): readonly LocalUse[] =>
  isCut ? ['other'] : sinks.flatMap(({ found, at }) => (at.by === except ? [] : found));

const usesOfFieldsIn = (file: FileFacts) =>
  [...groupBy(file.exprs, (e) => e.kind === 'field' && e.name)].map(([name, reads]) => ({
    path: file.path,
    name,
    uses: usesInTrace(traceForward(file, numberFlow, withPath(reads, []))),
  }));

const numberFlow: ForwardFlow<LocalUse> = {
  // Stop at non-local calls. The default flow would lose the index of `Enum.at/2`, since it is not part of the result.
  stopAt: (file, by, { e, path }) =>
    by.kind === 'call' &&
    path.length === 0 &&
    !calledFunction(file, by) &&
    !(/^(?:Map|Keyword)\.(?:put|get)$/.test(calledName(by)) && by.args[2] === e),
  to(file, { kind, by, e, path }) {
    if (by.kind === 'string' || isLogged(file, e) || path.some((selector) => selector.endsWith(':error'))) return [];
    if (by.kind === 'attribute-write') return withPath(readsByNameIn(file).get(`@${by.name}`) ?? [], path);
    // A value under a key may reach another function in the state or a message, so continue at every read of that key.
    const key = path.at(-1);
    const isOption = kind === 'operand' && e.kind === 'list';
    if (key?.startsWith('.') && !isOption) return readsOfKey(readsByNameIn(file).get(key) ?? [], file);
    if (kind === 'returned') {
      const def = functionClauseOf(file, by)?.def;
      return def?.callback ? 'other' : def ? { returnedBy: fullNameOf(def) } : [];
    }
    if (calledName(by) === (key === 'result' ? 'Kernel.then' : 'Kernel.max')) return [[by, []]];
    return kind === 'operand' && key === undefined ? operandUse(file, by, e) : 'other';
  },
};

const usesOfResult = defineForwardFlow('uses of a number', numberFlow);

const readsOfKey = onceFor((reads: readonly Expr[], file: FileFacts): readonly ValuePart[] =>
  reads.flatMap((e): readonly ValuePart[] => (e.kind === 'pair' ? patternVariableUses(file, e.value) : [[e, []]])),
);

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
  if (/^[!=]/.test(operator)) return 'equalled';
  return /^(?:>=|<)$/.test(operator) === (operands[1] === number) ? 'reached' : 'exceeded';
}
