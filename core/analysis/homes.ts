/** The IR of what a file names: in that file, or else in another one of the project. */

import { type FileFacts, type FunctionDef, findFunction, findModule, type ModuleDef } from '../elixir/facts';
import type { Call } from '../elixir/ir';
import type { Code } from './code';

export interface ModuleHome {
  readonly file: FileFacts;
  readonly module: ModuleDef;
}

export interface FunctionHome {
  readonly file: FileFacts;
  readonly def: FunctionDef;
}

/** The module of that name, be it only for tests. */
export function moduleHome(from: FileFacts, name: string | undefined, code: Code | undefined): ModuleHome | undefined {
  const file = findModule(from, name) ? from : code?.homeOf(name);
  const module = file && findModule(file, name);
  return file && module && { file, module };
}

/** The function that a call runs. */
export function functionHome(from: FileFacts, call: Call, code: Code | undefined): FunctionHome | undefined {
  const home = moduleHome(from, call.module, code);
  const def = home && findFunction(home.module, call.name, call.args.length);
  return home && def && { file: home.file, def };
}
