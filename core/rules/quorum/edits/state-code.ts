/** Copies of code for a callback in which `state` is the only variable. */

import { bindingOf } from '../../../analysis/values/bindings';
import { definitionOf } from '../../../analysis/values/data-flow';
import type { FileFacts } from '../../../elixir/facts';
import { descendants, type Expr, hasPart } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { codeOf } from '../../../lint/edits/code';
import { contains, type TextEdit } from '../../../text/positions';
import { causesOf } from '../analysis/takeovers';

/** The statements as they read where `state` is the only variable; undefined if they need another. A log line that does is left out. */
export function withStateOnly(file: FileFacts, statements: readonly Expr[]): readonly string[] | undefined {
  const copies = statements.flatMap((statement) => {
    const edits: TextEdit[] = [];
    for (const e of descendants(statement)) {
      const binding = bindingOf(file, e);
      if (!binding || statements.some(({ range }) => contains(range, binding.at.range))) continue;
      const code = fromState(file, e);
      if (!code) return statement.kind === 'call' && statement.module === 'Logger' ? [] : [undefined];
      edits.push(replace(e.range, code));
    }
    return codeOf(file, statement.range, edits);
  });
  return copies.every((copy) => copy !== undefined) ? copies : undefined;
}

/** The code of `e` after `edit`, with the definition of each variable in its place; undefined if one is neither that nor the state. */
export function inlined(file: FileFacts, e: Expr, edit?: TextEdit, hops = 3): string | undefined {
  const edits: TextEdit[] = [];
  for (const part of descendants(e)) {
    const binding = bindingOf(file, part);
    if (!binding || contains(e.range, binding.at.range)) continue;
    const value = definitionOf(file, part, 1);
    const code = value !== part && hops > 0 ? inlined(file, value, edit, hops - 1) : fromState(file, part);
    if (code === undefined) return undefined;
    edits.push(replace(part.range, part !== e && (value.kind === 'binary' || code.includes('\n')) ? `(${code})` : code));
  }
  if (!edit || !contains(e.range, edit.range)) return codeOf(file, e.range, edits);
  // The edit repeats the code that it wraps.
  const within = edits.filter(({ range }) => contains(edit.range, range));
  const wrapped = edit.newText.replace(codeOf(file, edit.range), () => codeOf(file, edit.range, within));
  return codeOf(file, e.range, [...edits.filter((other) => !within.includes(other)), replace(edit.range, wrapped)]);
}

/** Code for the value of a variable that is the state, a part of it, or computed without a variable. */
export function fromState(file: FileFacts, variable: Expr, hops = 3): string | undefined {
  const { name, source } = bindingOf(file, variable) ?? {};
  if (name === 'state') return name;
  const value = definitionOf(file, variable, 1);
  if (value !== variable) return hasPart(value, 'variable') || value.kind === 'binary' ? undefined : codeOf(file, value.range);
  if (source?.from !== 'parameter' || hops === 0) return undefined;
  const { def } = source.clause;
  const passed = causesOf(file, variable).map((call) => (call.kind === 'call' ? call.args[source.index] : undefined));
  const whole = def.name.startsWith('handle_')
    ? source.index === def.arity - 1 && 'state'
    : passed[0]?.kind === 'variable' && fromState(file, passed[0], hops - 1);
  return source.path.reduce<string | undefined>(
    (code, part) =>
      code && (part.step === 'key' ? `${code}.${part.key}` : part.step === 'tuple' ? `elem(${code}, ${part.index})` : undefined),
    whole || undefined,
  );
}
