/** Adds functions, clauses and directives to a module. */

import { localCallsOf } from '../../analysis/values/data-flow';
import { clauseMatching, type Shape } from '../../analysis/values/pattern-matching';
import { declarationsIn, hasSpec } from '../../elixir/declarations';
import {
  type FileFacts,
  type FunctionClause,
  type FunctionDef,
  findFunction,
  functionClauseOf,
  type ModuleDef,
  textOf,
} from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { contains, indentationAt, type TextEdit } from '../../text/positions';
import { insertAt } from './basic';
import { insertAbove, insertAfter, withCommentsAbove } from './code';

/** Adds a function at the end of the module that contains `near`. Returns undefined if `near` is not in a function. */
export function addFunction(file: FileFacts, near: Expr, code: string): TextEdit | undefined {
  const own = functionClauseOf(file, near);
  if (!own) return undefined;
  const column = indentationAt(file.text, own.clause.range.start);
  // Consider only functions with the same indentation: one inside `if Mix.env() == :test do` is not always compiled.
  const siblings = own.def.module.functions
    .flatMap(({ clauses }) => clauses.map(({ clause }) => clause.range))
    .filter(({ start }) => indentationAt(file.text, start) === column);
  const last = siblings.reduce((a, b) => (b.end > a.end ? b : a), own.clause.range);
  return insertAfter(file, last, `\n${code}`);
}

/** Adds a clause after the last one of a function. */
export function addFunctionClause(file: FileFacts, def: FunctionDef, code: string): TextEdit | undefined {
  const last = def.clauses.at(-1);
  return last && insertAfter(file, last.clause.range, last.oneLine && !code.includes('\n') ? code : `\n${code}`);
}

/**
 * Whether a parameter can be appended by editing only this head. The function must not be a callback, or have other clauses, defaults,
 * callers in the file or a `@spec`.
 */
export function canAppendParameter(file: FileFacts, { def, defaults }: FunctionClause): boolean {
  const isPlain = !def.callback && def.clauses.length === 1 && defaults.size === 0;
  return isPlain && localCallsOf(file, def).length === 0 && !hasSpec(file, def);
}

/** Returns the edit that adds `require Logger`, or no edits if it is already there or `module` is undefined. */
export const requireLogger = (file: FileFacts, module: ModuleDef | undefined): readonly TextEdit[] =>
  addDirective(file, module, 'require Logger');

/**
 * Returns the edit that adds a `require` or `import` to the top of a module, or no edits if it is already there or `module` is undefined.
 */
export function addDirective(file: FileFacts, module: ModuleDef | undefined, directive: string): readonly TextEdit[] {
  if (!module) return [];
  const firstFunction = Math.min(module.range.end, ...module.functions.map(({ nameRange }) => nameRange.start));
  const head = declarationsIn(file, { start: module.range.start, end: firstFunction }, 'use', 'import', 'require', 'alias', '@moduledoc');
  const nested = [...module.body, ...file.modules.filter(({ range }) => range.start > module.range.start)];
  const own = head.filter(({ range }) => !nested.some((each) => contains(each.range, range)));
  if (own.some(({ range }) => textOf(file, range) === directive)) return [];
  // A snippet, as in documentation, may have functions without a `defmodule`.
  if (module.name === '') return [insertAbove(file, module.range.start, `${directive}\n`)];
  const indentation = `${indentationAt(file.text, module.range.start)}  `;
  const last = own.at(-1);
  const { end } = last?.range ?? module.nameRange;
  const at = end + file.text.slice(end).search(/\r?\n|$/);
  const gap = last && !directive.startsWith(`${last.keyword} `) ? '\n' : '';
  return [insertAt(at, `${gap}\n${indentation}${directive}${last ? '' : '\n'}`)];
}

/**
 * Adds a clause for a message to a callback of a `GenServer`, before the first clause that would match it. A new `handle_info/2` replaces the
 * default, which logs unexpected messages, so it gets a clause that does the same.
 */
export function addCallbackClause(
  file: FileFacts,
  module: ModuleDef,
  name: 'handle_call' | 'handle_cast' | 'handle_info' | 'terminate',
  message: Shape,
  code: string,
): readonly TextEdit[] {
  const def = findFunction(module, name, name === 'handle_call' ? 3 : 2);
  const taker = clauseMatching(def, message);
  const previous = def && (taker ? def.clauses[def.clauses.indexOf(taker) - 1] : def.clauses.at(-1));
  if (previous) return [insertAfter(file, previous.clause.range, previous.oneLine && !code.includes('\n') ? code : `\n${code}`)];
  if (taker) {
    // Insert below `@impl`, which must stay first, but above the comments that describe the existing clause.
    const at = withCommentsAbove(file, taker.clause.range, /^\s*$/).start;
    return [insertAbove(file, at, taker.oneLine && !code.includes('\n') ? code : `${code}\n`)];
  }
  const callbacks = module.functions.filter(({ callback }) => callback !== undefined);
  const last = (callbacks.length > 0 ? callbacks : module.functions).at(-1)?.clauses.at(-1);
  if (!last) return [];
  const impl = declarationsIn(file, module.range, '@impl').find(({ subject }) => subject === 'true' || subject === 'GenServer');
  const added = impl ? `\n@impl ${impl.subject}\n${code}` : `\n${code}`;
  if (name !== 'handle_info') return [insertAfter(file, last.clause.range, added)];
  const others =
    'def handle_info(message, state) do\n  Logger.warning("Unexpected message: #{inspect(message)}")\n  {:noreply, state}\nend';
  return [...requireLogger(file, module), insertAfter(file, last.clause.range, `${added}\n\n${others}`)];
}
