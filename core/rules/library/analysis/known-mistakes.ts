/** Calls of functions that do not exist, for which a rule of their own has better advice. */

import { codeAround } from '../../../analysis/summaries/project-code';
import { definitionOf } from '../../../analysis/values/data-flow';
import { callsTo, type FileFacts } from '../../../elixir/facts';
import { type Call, type Expr, tagOf } from '../../../elixir/ir';
import { crdtModules, typeNames } from '../../../libraries/delta-crdt';
import { functionsOf } from '../../../libraries/hover';
import { machineTags, withoutSystem } from '../../../libraries/ra';
import { isBefore, type ProjectContext } from '../../../project/project';

export const isMachineConfig = (file: FileFacts, e: Expr | undefined): boolean =>
  machineTags.includes(tagOf(e && definitionOf(file, e)) ?? '');

/** Calls of `:ra` that lack the system, where the project's version asks for it; of an unknown version, what neither 2.x nor 3.x has. */
export function callsWithoutSystem(
  file: FileFacts,
  { project }: ProjectContext,
): readonly { readonly call: Call; readonly since: number }[] {
  return withoutSystem.flatMap(({ calls, since, machine, serverIds }) => {
    if (isBefore(project, 'ra', `${since}`) ?? since > 2) return [];
    return callsTo(file, functionsOf(':ra', calls))
      .filter(({ args }) => machine === undefined || isMachineConfig(file, args[machine]))
      .filter(({ args }) => !serverIds || args.every((arg) => definitionOf(file, arg).kind === 'tuple'))
      .map((call) => ({ call, since }));
  });
}

/** Whether a name stands for a CRDT type that neither the library nor the project has. */
export function isUnknownCrdtType(file: FileFacts, context: ProjectContext, name: string): boolean {
  if (crdtModules.has(name) || isBefore(context.project, 'delta_crdt', '0.5.0') || codeAround(file, context.project).moduleNamed(name))
    return false;
  return name.startsWith('DeltaCrdt.') || (!name.includes('.') && typeNames.test(name));
}

/** Whether the call is one of a CRDT that does not exist: of a type that there is not, of the type as if it were a process, `mutate/2`. */
export function isUnknownCrdtCall(file: FileFacts, call: Call, context: ProjectContext): boolean {
  const { module, name } = call;
  if (module === undefined || isBefore(context.project, 'delta_crdt', '0.5.0')) return false;
  if (module === 'DeltaCrdt') return name === 'mutate' && call.args.length === 2;
  if (module === 'DeltaCrdt.AWLWWMap')
    return /^(?:start|start_link|child_spec|put|get|mutate|delete|update|merge|to_map|value)$/.test(name);
  return module.startsWith('DeltaCrdt.') && isUnknownCrdtType(file, context, module);
}
