/** Combines replacements that may be nested, such as a name inside a start that is itself wrapped. */

import { type FileFacts, groupBy } from '../../../../elixir/facts';
import type { Expr } from '../../../../elixir/ir';
import { replace } from '../../../../lint/edits/basic';
import { codeOf, replaceCode } from '../../../../lint/edits/code';
import { withUnusedNamesRemoved } from '../../../../lint/edits/orphans';
import type { SuggestedEdit } from '../../../../lint/rule';
import { contains, type Range, type TextEdit } from '../../../../text/positions';
import type { At } from '../../analysis/rooms/tie';

/** Returns the source of an expression, with the replacements inside it applied. */
export type CodeAt = (e: Pick<Expr, 'range'>) => string;

export interface Rewrite {
  readonly file: FileFacts;
  readonly range: Range;
  edit(codeAt: CodeAt): TextEdit;
}

export const rewrite = ({ file, e: { range } }: At, code: (codeAt: CodeAt) => string): Rewrite => ({
  file,
  range,
  edit: (codeAt) => replaceCode(file, range, code(codeAt)),
});

export const plainRewrite = (file: FileFacts, edit: TextEdit): Rewrite => ({ file, range: edit.range, edit: () => edit });

export const rewriteText = (file: FileFacts, range: Range, text: string): Rewrite => plainRewrite(file, replace(range, text));

export function editsOf(rewrites: readonly Rewrite[]): readonly SuggestedEdit[] {
  return [...groupBy(rewrites, ({ file }) => file.path)].flatMap(([path, all]) => {
    let edits: readonly TextEdit[] = [];
    const within = (range: Range) => edits.filter((edit) => contains(range, edit.range));
    for (const { file, range, edit } of [...all].sort((a, b) => sizeOf(a.range) - sizeOf(b.range))) {
      const outer = edit((e) => codeOf(file, e.range, within(e.range)));
      edits = [...edits.filter((inner) => !contains(range, inner.range)), outer];
    }
    return (withUnusedNamesRemoved(all[0].file, edits) ?? edits).map((edit) => ({ ...edit, path }));
  });
}

const sizeOf = ({ start, end }: Range): number => end - start;
