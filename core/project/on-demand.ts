/** Processes that a supervisor starts on demand: the children of `start_child`. */

import type { Code } from '../analysis/summaries/project-code';
import { parameterOf } from '../analysis/values/bindings';
import { definitionOf, resultsOf } from '../analysis/values/data-flow';
import { constantOf } from '../analysis/values/evaluation/evaluate';
import { callsTo, type FileFacts, functionClauseOf, moduleOf, onceFor } from '../elixir/facts';
import { type Call, type Expr, keywordValue, tupleItems } from '../elixir/ir';
import { functionsThat, takesOver } from '../libraries/functions';
import type { Place, Range } from '../text/positions';

/** It stands at the call of `start_child`, or of the function around it that is given the specification. */
export interface StartedChild extends Place {
  /** Full name of the module that is started. */
  readonly module: string;
  /** Where it is written what `start_link` is given. */
  readonly argument?: Range;
  /** Of the specification, unless it leaves that to the module: `temporary`. */
  readonly restart?: string;
  /** The function that starts it: `Module.function`. */
  readonly by: string;
  /** The name that `start_child` is given, if it is a constant. */
  readonly supervisor?: string | undefined;
  /** Whether its supervisor starts it again on another node. */
  readonly isTakenOver: boolean;
}

const starts = functionsThat('starts child').map((name) => `${name}/2`);

/** What is started on demand. */
export const startedOnDemand = onceFor((code: Code): readonly StartedChild[] =>
  code.gather(['start_child'], startsIn).flatMap(({ by, children, parameter, ...under }) => {
    if (parameter === undefined) return children.map((child) => ({ ...child, ...under }));
    // A function of a supervisor of the project's own, which is given the specification.
    const passed = code.gatherCalling(by, passedChildrenIn).filter(({ to, at, child }) => to === by && at === parameter && child.by !== by);
    return passed.map(({ child }) => ({ ...child, ...under }));
  }),
);

const startsIn = (file: FileFacts) =>
  callsTo(file, starts).map((call) => {
    const spec = definitionOf(file, call.args[1] as Expr);
    const children = resultsOf(spec).flatMap((result) => childAt(file, call, result));
    return {
      by: functionAround(file, call),
      isTakenOver: takesOver(call.module ?? ''),
      supervisor: constantOf(file, call.args[0]),
      children,
      parameter: parameterOf(file, spec),
    };
  });

/** The arguments that may be child specifications. */
const passedChildrenIn = (file: FileFacts) =>
  [...file.calls].flatMap(([to, calls]) =>
    calls.flatMap((call) =>
      call.args.flatMap((arg, at) => childAt(file, call, definitionOf(file, arg)).map((child) => ({ to, at, child }))),
    ),
  );

function childAt(file: FileFacts, call: Call, spec: Expr): readonly Omit<StartedChild, 'isTakenOver'>[] {
  const child = childOf(file, spec);
  return child ? [{ ...child, path: file.path, range: call.callee, by: functionAround(file, call) }] : [];
}

const functionAround = (file: FileFacts, e: Expr): string => `${moduleOf(file, e)?.name}.${functionClauseOf(file, e)?.def.name}`;

/** What a child specification starts: `Module`, `{Module, argument}`, a map, or one that is made of another. */
export function childOf(file: FileFacts, spec: Expr): Pick<StartedChild, 'module' | 'argument' | 'restart'> | undefined {
  if (spec.kind === 'alias') return { module: spec.name };
  if (spec.kind === 'tuple') {
    const [module, argument] = tupleItems(spec, 2);
    return module?.kind === 'alias' && argument ? { module: module.name, argument: argument.range } : undefined;
  }
  if (spec.kind === 'map') {
    const [module, , given] = tupleItems(keywordValue(spec, 'start'));
    const argument = given?.kind === 'list' ? given.items[0] : undefined;
    const restart = keywordValue(spec, 'restart') ? restartIn(spec) : { restart: 'permanent' };
    return module?.kind === 'alias' ? { module: module.name, ...(argument && { argument: argument.range }), ...restart } : undefined;
  }
  const [first, second] = spec.kind === 'call' ? spec.args : [];
  if (spec.kind !== 'call' || !first) return undefined;
  if (spec.module === 'Supervisor' && spec.name === 'child_spec') {
    const child = childOf(file, definitionOf(file, first));
    return child && { ...child, ...restartIn(second) };
  }
  if (spec.name === 'child_spec' && spec.module !== undefined) return { module: spec.module, argument: first.range };
  return undefined;
}

/** `restart: :temporary` of a specification or of what `use GenServer` is given. */
export function restartIn(options: Expr | undefined): { readonly restart?: string } {
  const restart = keywordValue(options, 'restart');
  return restart?.kind === 'atom' ? { restart: restart.value } : {};
}
