import { bindingCreatedBy, bindingsUsedIn } from '../../analysis/values/bindings';
import { precedes } from '../../analysis/values/data-flow';
import { nameInPattern, wholeValueVariables } from '../../analysis/values/pattern-matching';
import { type CodeUnit, exprsIn, type FileFacts, functionClauseOf, type ModuleDef, moduleOf, onceFor } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { contains, type TextEdit } from '../../text/positions';
import { insertAt, replace } from './basic';

const functionNamesIn = onceFor((scope: ModuleDef | FileFacts, file: FileFacts) => {
  const called = exprsIn(file, scope).flatMap((e) => (e.kind === 'call' && e.local ? [e.name] : []));
  return new Set([...called, ...('functions' in scope ? scope.functions.map(({ name }) => name) : [])]);
});

const variableNamesIn = onceFor(
  (scope: CodeUnit | FileFacts, file: FileFacts) => new Set(exprsIn(file, scope).flatMap((e) => (e.kind === 'variable' ? [e.name] : []))),
);

/** Returns `wanted`, numbered if a function or variable around `near` already has that name: `quorum?`, then `quorum2?`. */
export function freshName(file: FileFacts, near: Expr, wanted: string): string {
  const [module, clause] = [moduleOf(file, near), functionClauseOf(file, near)];
  const taken = [functionNamesIn(module ?? file, file), variableNamesIn(clause ?? file, file)];
  let name = wanted;
  for (let count = 2; taken.some((names) => names.has(name)); count++) name = wanted.replace(/[?!]?$/, (mark) => `${count}${mark}`);
  return name;
}

/**
 * Returns a variable bound to the pattern's whole value. If there is none, `edits` add one: `_state` becomes `state`, and `%{}` becomes
 * `%{} = state`.
 */
export function variableOfPattern(file: FileFacts, pattern: Expr, wanted: string): { name: string; edits: readonly TextEdit[] } {
  const own = nameInPattern(pattern);
  if (own) return { name: own, edits: [] };
  const [name, [unused]] = [freshName(file, pattern, wanted), wholeValueVariables(pattern)];
  return { name, edits: [unused ? replace(unused.range, name) : insertAt(pattern.range.end, ` = ${name}`)] };
}

/** Whether a variable of `e` is bound again between the offset `from` and `target`, to which an edit moves `e`. */
export function isReboundBefore(file: FileFacts, target: Expr, e: Expr, from = e.range.end): boolean {
  const names = bindingsUsedIn(file, e).flatMap(({ name, at }) => (contains(e.range, at.range) ? [] : name));
  return exprsIn(file, functionClauseOf(file, target) ?? file).some(
    (other) => other.range.start >= from && names.includes(bindingCreatedBy(file, other)?.name ?? '') && precedes(file, other, target),
  );
}
