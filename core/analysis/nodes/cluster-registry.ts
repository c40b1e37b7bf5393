/** Recognises the module that *Register it once in the cluster* adds to a project. It makes the keys of a `Registry` cluster-wide. */

import { type FileFacts, findFunction, type ModuleDef, ownCallsTo } from '../../elixir/facts';
import { splitName } from '../../libraries/functions';
import type { Code } from '../summaries/project-code';

/** An analysis of one file has only the name to go by. */
export const hasClusterRegistryName = (module = ''): boolean => module.endsWith('ClusterRegistry');

export const isClusterRegistry = (file: FileFacts, module: ModuleDef | undefined): boolean =>
  module !== undefined &&
  hasClusterRegistryName(module.name) &&
  [findFunction(module, 'whereis_name', 1), findFunction(module, 'start_child', 2)].every(Boolean) &&
  ownCallsTo(file, [':global.register_name/3'], module).length > 0;

const clusterRegistriesIn = (file: FileFacts): readonly { readonly module: string; readonly path: string }[] =>
  file.modules.flatMap((module) => (isClusterRegistry(file, module) ? { module: module.name, path: file.path } : []));

export const clusterRegistriesOf = (code: Code) =>
  code.gather(['ClusterRegistry', 'whereis_name', 'start_child', 'register_name'], clusterRegistriesIn);

/** Returns the function that a call of the module stands for, such as `Registry.lookup`. Returns any other name unchanged. */
export function namesakeOf(calls: string): string {
  const { module, name } = splitName(calls);
  if (!hasClusterRegistryName(module)) return calls;
  return `${name === 'alive?' ? 'Process' : /_child(?:ren)?$/.test(name) ? 'DynamicSupervisor' : 'Registry'}.${name}`;
}
