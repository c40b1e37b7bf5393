/** Finds where the fields of structs, maps and process state are set, and which expressions are patterns instead. */

import { addToGroup, collect, exprsIn, type FileFacts, type ModuleDef, moduleOf, onceFor, parentOf } from '../../elixir/facts';
import { children, type Expr, pairsOf } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { bareFunctionNames, functionsWithEffect } from '../../libraries/functions';
import type { Code } from './project-code';

/**
 * Returns the values that the module around `within` assigns to any field of this name: `%{s | f: v}`, `Map.put`, struct literals,
 * `assign`.
 */
export function fieldWritesAround(file: FileFacts, within: Expr, name: string): readonly Expr[] {
  const module = moduleOf(file, within);
  return module ? fieldWritesIn(file, module, name) : [];
}

/** Like `fieldWritesAround`, for a given module. */
export function fieldWritesIn(file: FileFacts, module: ModuleDef, name: string): readonly Expr[] {
  return writesByFieldName(module, file).get(name) ?? [];
}

/** The modules of the project that set a field of this name. */
export const modulesWritingField = (code: Code, name: string) =>
  code.gather([name], fieldsSetIn).filter(({ fields }) => fields.includes(name));

const fieldsSetIn = (file: FileFacts) =>
  file.modules.map((module) => ({ module: module.name, fields: [...collectWrites(file, module).keys()] }));

const writesByFieldName = onceFor((module: ModuleDef, file: FileFacts) => collectWrites(file, module));
const fieldSetters: ReadonlySet<string> = new Set([
  'Map.put',
  'Map.replace',
  'Map.replace!',
  'Map.put_new',
  'Keyword.put',
  ...functionsWithEffect('sets field'),
]);

const importedSetterNames = bareFunctionNames(functionsWithEffect('sets field'));

function collectWrites(file: FileFacts, module: ModuleDef): Map<string, Expr[]> {
  const found = new Map<string, Expr[]>();
  const add = (name: string, value: Expr): void => addToGroup(found, name, value);
  const addPairs = (e: Expr | undefined): void => {
    for (const { key, value } of pairsOf(e)) if (key.kind === 'atom') add(key.value, value);
  };
  const patterns = patternIds(file);
  for (const e of exprsIn(file, module)) {
    if ((e.kind !== 'map' && e.kind !== 'call') || patterns.has(e.id)) continue;
    if (e.kind === 'map') addPairs(e);
    if (e.kind !== 'call') continue;
    const [, key, value] = e.args;
    const callName = `${e.module}.${e.name}`;
    const assigns = e.local && importedSetterNames.includes(e.name);
    if ((fieldSetters.has(callName) || assigns) && key?.kind === 'atom' && value) add(key.value, value);
    else if (assigns && key?.kind === 'list') addPairs(key);
    if (callName === 'Kernel.put_in' && e.args.length === 2) {
      const target = e.args[0];
      if (target?.kind === 'field' && key) add(target.name, key);
    }
    if ((callName === 'Kernel.struct' || callName === 'Kernel.struct!') && key?.kind === 'list') addPairs(key);
  }
  return found;
}

/** Ids of every expression that is a pattern or part of one. */
export const patternIds = onceFor((file: FileFacts): ReadonlySet<number> => {
  const pending = collect(file.exprs, (e) => {
    if (e.kind === 'match' || e.kind === 'arrow') return e.pattern;
    return e.kind === 'clause' && parentOf(file, e)?.kind !== 'cond' ? e.patterns : [];
  });
  const ids = new Set<number>();
  for (const e of pending) {
    countSteps();
    // A pinned variable is a read, not a pattern.
    if (!ids.has(e.id) && e.kind !== 'unary') for (const part of children(e)) pending.push(part);
    ids.add(e.id);
  }
  return ids;
});
