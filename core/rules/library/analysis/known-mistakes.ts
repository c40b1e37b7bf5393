/** Detects calls to nonexistent functions for which a dedicated rule gives better advice than `unknown-library-function`. */

import { codeAround } from '../../../analysis/summaries/project-code';
import { definitionOf } from '../../../analysis/values/data-flow';
import { callsTo, type FileFacts } from '../../../elixir/facts';
import { type Call, type Expr, tagOf } from '../../../elixir/ir';
import { crdtModules, typeNames } from '../../../libraries/delta-crdt';
import { qualifiedFunctionNames } from '../../../libraries/hover';
import { machineTags, withoutSystem } from '../../../libraries/ra';
import { isDependencyOlderThan, type ProjectContext } from '../../../project/project';

export const isMachineConfig = (file: FileFacts, e: Expr | undefined): boolean =>
  machineTags.includes(tagOf(e && definitionOf(file, e)) ?? '');

/**
 * Returns the `:ra` calls that lack the system argument required by the project's version. If the version is unknown, only those invalid in
 * both 2.x and 3.x.
 */
export function callsWithoutSystem(
  file: FileFacts,
  { project }: ProjectContext,
): readonly { readonly call: Call; readonly since: number }[] {
  return withoutSystem.flatMap(({ calls, since, machine, serverIds }) => {
    if (isDependencyOlderThan(project, 'ra', `${since}`) ?? since > 2) return [];
    return callsTo(file, qualifiedFunctionNames(':ra', calls))
      .filter(({ args }) => machine === undefined || isMachineConfig(file, args[machine]))
      .filter(({ args }) => !serverIds || args.every((arg) => definitionOf(file, arg).kind === 'tuple'))
      .map((call) => ({ call, since }));
  });
}

/** Whether the name looks like a CRDT type but is defined by neither `delta_crdt` nor the project. */
export function isUnknownCrdtType(file: FileFacts, context: ProjectContext, name: string): boolean {
  if (
    crdtModules.has(name) ||
    isDependencyOlderThan(context.project, 'delta_crdt', '0.5.0') ||
    codeAround(file, context.project).moduleNamed(name)
  )
    return false;
  return name.startsWith('DeltaCrdt.') || (!name.includes('.') && typeNames.test(name));
}

/** Whether the call uses a nonexistent `delta_crdt` API: an unknown type, `AWLWWMap` called as if it were the process, or `mutate/2`. */
export function isUnknownCrdtCall(file: FileFacts, call: Call, context: ProjectContext): boolean {
  const { module, name } = call;
  if (module === undefined || isDependencyOlderThan(context.project, 'delta_crdt', '0.5.0')) return false;
  if (module === 'DeltaCrdt') return name === 'mutate' && call.args.length === 2;
  if (module === 'DeltaCrdt.AWLWWMap')
    return /^(?:start|start_link|child_spec|put|get|mutate|delete|update|merge|to_map|value)$/.test(name);
  return module.startsWith('DeltaCrdt.') && isUnknownCrdtType(file, context, module);
}
