/** Adds `config` calls to a file of settings. */
import type { FileFacts } from '../../elixir/facts';
import { bothOrders, type Expr, isAtom, statementsOf } from '../../elixir/ir';
import type { TextEdit } from '../../text/positions';

const isProductionTest = (e: Expr): boolean =>
  e.kind === 'binary' &&
  e.operator === '==' &&
  bothOrders(e).some(([a, b]) => a.kind === 'call' && a.name === 'config_env' && isAtom(b, 'prod'));

/** The offset of the `end` of an `if config_env() == :prod` that has no `else`. */
export function productionEndIn({ script, text }: FileFacts): number | undefined {
  const branch = statementsOf(script).find((e) => e.kind === 'if' && !e.unless && isProductionTest(e.condition));
  return branch?.kind === 'if' && !branch.alternative && text.endsWith('end', branch.range.end)
    ? branch.range.end - 'end'.length
    : undefined;
}

/** The offset of `import_config` and its comments, which must stay last so that imported settings override the others. Or else the end. */
export function settingsEndIn({ script, text, comments }: FileFacts): number {
  const start = statementsOf(script).find((e) => e.kind === 'call' && e.name === 'import_config')?.range.start;
  const isAbove = (at: number, { start, end }: TextEdit['range']) => text[start - 1] === '\n' && /^\r?\n$/.test(text.slice(end, at));
  return start === undefined ? text.length : comments.reduceRight((at, { range }) => (isAbove(at, range) ? range.start : at), start);
}

/** Inserts code before one of those offsets, between empty lines. */
export function insertSettings(text: string, offset: number, code: string): TextEdit {
  const start = text.slice(0, offset).trimEnd().length;
  const after = offset === text.length ? text.slice(start).replace(/\s+/, '\n') : text.startsWith('end', offset) ? '\n' : '\n\n';
  return { range: { start, end: offset }, newText: `${start > 0 ? '\n\n' : ''}${code}${after}` };
}
