/** Rewrites that change only spaces and comments, so that a file's IR stays the same. */
import type { FileFacts } from '../../core/elixir/facts';
import { calledName, children, type Expr, labelOf, statementsOf } from '../../core/elixir/ir';
import { insertAt, replace } from '../../core/lint/edits/basic';
import type { Range, TextEdit } from '../../core/text/positions';

/** Describes a file's code without positions, so that files with the same IR have the same description. */
export function structureOf({ byId, declarations, owners, broken }: FileFacts): string {
  const describe = (e: Expr) => [e.kind, 'operator' in e ? e.operator : calledName(e) || labelOf(e), ...children(e).map(({ id }) => id)];
  const functions = [...owners.values()].map(({ def }) => [def.kind, def.name]);
  return [broken, ...functions, ...declarations.map(({ keyword, subject }) => [keyword, subject]), ...byId.map(describe)].join('\n');
}

/** Returns the ranges on both sides of an infix operator. */
function sidesOf(e: Expr): readonly (Range | undefined)[] {
  if (e.kind === 'binary') return [e.left.range, e.right.range];
  if (e.kind === 'match' || e.kind === 'arrow') return [e.pattern.range, e.value.range];
  if (e.kind === 'pair') return [e.key.range, e.value.range];
  return e.kind === 'call' && e.piped ? [e.args[0]?.range, e.callee] : [];
}

function withoutOperatorSpaces({ byId, text }: FileFacts): readonly TextEdit[] {
  const edits = byId.map(sidesOf).flatMap(([left, right]) => {
    if (!left || !right) return [];
    const range = { start: left.end, end: right.start };
    // A space stays where the operator would merge with its neighbour, as in `a - -1`.
    const canJoin = /^[\w)\]}"]\)* [-+*/<>=!&|]+ \(*[\w([{"@%:]$/.test(text.slice(range.start - 1, range.end + 1));
    const gap = text.slice(range.start, range.end);
    return canJoin && !gap.startsWith(' !') ? replace(range, gap.replaceAll(' ', '')) : [];
  });
  return [...new Map(edits.map((edit) => [edit.range.start, edit])).values()];
}

/** Puts the code in a comment at the top of the file, and at the start of each function whose body has its own lines. */
function withCodeInComments({ owners, text }: FileFacts, code: string): readonly TextEdit[] {
  const lines = code.split('\n').filter((line) => line !== '' && !line.includes('netsplit:'));
  const bodies = [...owners.values()].flatMap(({ clause, oneLine }) => (oneLine ? [] : (statementsOf(clause.body)[0]?.range.start ?? [])));
  return [...new Set([0, ...bodies])].flatMap((start) => {
    const margin = text.slice(text.lastIndexOf('\n', start) + 1, start);
    return margin.trim() === '' ? insertAt(start, lines.map((line) => `# ${line}\n${margin}`).join('')) : [];
  });
}

export const respellings: Record<string, (file: FileFacts, corrected: string) => readonly TextEdit[]> = {
  'operators without spaces': withoutOperatorSpaces,
  'the corrected code in a comment': withCodeInComments,
};
