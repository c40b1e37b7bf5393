/** Lets a rule compute its own per-module or per-function data that summaries lack, and look it up from other files. */

import { type FileFacts, type FunctionDef, findModule, functionsIn, type ModuleDef } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { splitName } from '../../libraries/functions';
import { sourceOf } from '../sources/project-sources';
import type { Code, Find } from './project-code';

export interface Callee {
  readonly module: string | undefined;
  readonly name: string;
  readonly arity: number;
}

export const calleeOf = ({ module, name, args }: Call): Callee => ({ module, name, arity: args.length });

export interface DefinitionData<Data> extends Callee {
  readonly minArity: number;
  readonly data: Data;
}

export function perModule<Data>(file: FileFacts, describe: (module: ModuleDef) => Data): readonly DefinitionData<Data>[] {
  return file.modules.map((module) => ({ module: module.name, name: '', arity: 0, minArity: 0, data: describe(module) }));
}

export function perFunction<Data>(file: FileFacts, describe: (def: FunctionDef) => Data): readonly DefinitionData<Data>[] {
  return functionsIn(file).map((def) => ({
    module: def.module.name,
    name: def.name,
    arity: def.arity,
    minArity: def.minArity,
    data: describe(def),
  }));
}

/** Returns the data that `find` computed for a module or function. A module in `from` takes precedence over another with the same name. */
export function lookUpDefinitionData<Data>(
  from: FileFacts,
  code: Code | undefined,
  what: Callee | string | undefined,
  find: Find<DefinitionData<Data>>,
): Data | undefined {
  const { module, name, arity } = typeof what === 'object' ? what : { module: what, name: '', arity: 0 };
  if (module === undefined) return undefined;
  const all = findModule(from, module) ? sourceOf(from).derived(find) : code?.gatherAt(module, find);
  return all?.find((each) => each.name === name && each.module === module && each.minArity <= arity && arity <= each.arity)?.data;
}

/** Runs `find` on the files that may define the module, and returns the items whose name is `Module.function`. */
export function gatherNamed<Item extends { readonly name: string }>(code: Code, name: string, find: Find<Item>): readonly Item[] {
  return code.gatherAt(splitName(name).module, find).filter((each) => each.name === name);
}
