/** Finds the IR of a function's callers. This parses other files, so it is used only for building edits. */

import { callsTo, type FileFacts, type FunctionDef, fullNameOf } from '../../elixir/facts';
import type { Call, Capture, Expr } from '../../elixir/ir';
import type { Code } from '../summaries/project-code';
import { capturesOf } from '../values/data-flow';
import { callersOfFunction } from './call-graph';

export type ExprInFile = readonly [e: Expr, file: FileFacts];

/** The calls and captures of a function in production code, also through an import. */
export function referencesTo(code: Code, home: FileFacts, def: FunctionDef): readonly ExprInFile[] {
  const name = fullNameOf(def);
  const callers = code.functionsNamed(name).flatMap((fn) => callersOfFunction(code, fn).map((site) => site.function.path));
  const files = [...new Set([home.path, ...callers])].flatMap((path) => (path === home.path ? home : (code.factsAt(path) ?? [])));
  return files.flatMap((file) =>
    [...callsTo(file, [name, `?.${def.name}`]), ...capturesOf(file, def)]
      .filter((e) => acceptsArityOf(def, e))
      .map((e): ExprInFile => [e, file]),
  );
}

export function acceptsArityOf(def: FunctionDef, e: Call | Capture): boolean {
  const arity = e.kind === 'call' ? e.args.length : e.arity;
  return def.minArity <= arity && arity <= def.arity;
}
