/** Processes that a supervisor starts on demand: the children of `start_child`. */

import { registerDerive } from '../analysis/sources/file-queries';
import type { Code } from '../analysis/summaries/project-code';
import { parameterIndexOf } from '../analysis/values/bindings';
import { definitionOf, resultsOf, resultsOfFunction } from '../analysis/values/data-flow';
import { constantOf } from '../analysis/values/evaluation/evaluate';
import { callsTo, type FileFacts, findFunction, functionClauseOf, type ModuleDef, moduleOf, onceFor } from '../elixir/facts';
import { type Call, calledName, type Expr, keywordValue, tupleItems } from '../elixir/ir';
import { functionsWithEffect, restartsOnOtherNode } from '../libraries/functions';
import type { Place, Range } from '../text/positions';
import { specPartsOf } from './children';

/** A dynamically started child, located at the `start_child` call or at the call to a wrapper that receives the spec. */
export interface StartedChild extends Place {
  /** Full name of the module that is started. */
  readonly module: string;
  /** The source range of the argument for the child's `start_link`. */
  readonly argument?: Range;
  /** The spec's restart strategy, such as `temporary`. Absent if the module's own `child_spec` decides. */
  readonly restart?: string;
  /** The function that starts the child, as `Module.function`. */
  readonly by: string;
  /** The supervisor name passed to `start_child`, if it is a constant. */
  readonly supervisor?: string | undefined;
  /** Whether the supervisor restarts the child on another node when the child's node goes down. */
  readonly isTakenOver: boolean;
}

const startChildFunctions = functionsWithEffect('starts child').map((name) => `${name}/2`);

/** Returns the children that the project starts with `start_child`. */
export const startedOnDemand = onceFor((code: Code): readonly StartedChild[] =>
  code.gather(['start_child'], startChildCallsIn).flatMap(({ by, children, parameter, ...under }) => {
    if (parameter === undefined) return children.map((child) => ({ ...child, ...under }));
    // The spec is a parameter of a wrapper around `start_child`, so take it from the wrapper's callers.
    const passed = code.gatherCalling(by, passedChildrenIn).filter(({ to, at, child }) => to === by && at === parameter && child.by !== by);
    return passed.map(({ child }) => ({ ...child, ...under }));
  }),
);

const startChildCallsIn = (file: FileFacts) =>
  callsTo(file, startChildFunctions).map((call) => {
    const spec = definitionOf(file, call.args[1] as Expr);
    const children = resultsOf(spec).flatMap((result) => childStartedAtCall(file, call, result));
    return {
      by: functionAround(file, call),
      isTakenOver: restartsOnOtherNode(call.module ?? ''),
      supervisor: constantOf(file, call.args[0]),
      children,
      parameter: parameterIndexOf(file, spec),
    };
  });
registerDerive(startChildCallsIn);

/** Returns each call argument in the file that looks like a child spec, with its callee (`to`) and argument index (`at`). */
const passedChildrenIn = (file: FileFacts) =>
  [...file.calls].flatMap(([to, calls]) =>
    calls.flatMap((call) =>
      call.args.flatMap((arg, at) => childStartedAtCall(file, call, definitionOf(file, arg)).map((child) => ({ to, at, child }))),
    ),
  );

function childStartedAtCall(file: FileFacts, call: Call, spec: Expr): readonly Omit<StartedChild, 'isTakenOver'>[] {
  const child = parseChildSpec(file, spec);
  return child ? [{ ...child, path: file.path, range: call.callee, by: functionAround(file, call) }] : [];
}

const functionAround = (file: FileFacts, e: Expr): string => `${moduleOf(file, e)?.name}.${functionClauseOf(file, e)?.def.name}`;

/** Parses a child spec: `Module`, `{Module, argument}`, a map, or a `child_spec` call. */
export function parseChildSpec(file: FileFacts, spec: Expr): Pick<StartedChild, 'module' | 'argument' | 'restart'> | undefined {
  if (spec.kind === 'call' && calledName(spec) === 'Supervisor.child_spec' && spec.args[0]) {
    const child = parseChildSpec(file, definitionOf(file, spec.args[0]));
    return child && { ...child, ...restartOptionOf(spec.args[1]) };
  }
  const { module, argument } = specPartsOf(spec, file) ?? {};
  if (!module || (spec.kind === 'call' && spec.name !== 'child_spec') || tupleItems(spec).length > 2) return undefined;
  if (spec.kind !== 'map') return { module, ...(argument && { argument: argument.range }) };
  const first = argument?.kind === 'list' ? argument.items[0] : undefined;
  return {
    module,
    ...(first && { argument: first.range }),
    ...(keywordValue(spec, 'restart') ? restartOptionOf(spec) : { restart: 'permanent' }),
  };
}

/** Reads the `restart:` option of a child spec or of `use GenServer`. */
export function restartOptionOf(options: Expr | undefined): { readonly restart?: string } {
  const restart = keywordValue(options, 'restart');
  return restart?.kind === 'atom' ? { restart: restart.value } : {};
}

export function restartModeOf(module: ModuleDef): string | undefined {
  const spec = findFunction(module, 'child_spec', 1);
  const written = spec ? resultsOfFunction(spec) : module.uses.flatMap(({ options }) => options ?? []);
  return written.map((options) => restartOptionOf(options).restart).find((restart) => restart !== undefined);
}
