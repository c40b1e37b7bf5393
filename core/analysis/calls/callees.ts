/** Finds the IR of the functions that code calls. This parses other files, so it is used only for building edits. */

import { type FileFacts, findFunction, findModule } from '../../elixir/facts';
import type { Call, Capture } from '../../elixir/ir';
import type { Code } from '../summaries/project-code';
import { bodiesOf } from '../values/data-flow';
import type { ExprInFile } from './references';

/** Returns a module of the project with its file. A module in `from` takes precedence. */
export function moduleWithFile(code: Code, from: FileFacts, name: string | undefined) {
  const path = name === undefined || findModule(from, name) ? undefined : code.functionsOf(name)[0]?.path;
  const file = (path !== undefined && code.factsAt(path)) || from;
  const module = name === undefined ? undefined : findModule(file, name);
  return module && { file, module };
}

/** The clause bodies of the project function that a call runs. Empty if the project does not define it. */
export function bodiesCalledBy(code: Code, file: FileFacts, call: Call | Capture): readonly ExprInFile[] {
  const home = moduleWithFile(code, file, call.module);
  const def = home && findFunction(home.module, call.name, call.kind === 'call' ? call.args.length : call.arity);
  return home ? bodiesOf(def).map((body) => [body, home.file]) : [];
}

/** Where an expression is read: its file, and the call that supplies the parameters of its function. */
export interface Frame {
  readonly file: FileFacts;
  readonly caller?: { readonly call: Call; readonly frame: Frame };
}
