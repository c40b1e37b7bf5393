/** ETS: the fix that makes a check and an insert one `:ets.insert_new/2`. */

import { usesVariableBoundIn } from '../../../analysis/values/bindings';
import { clockOf } from '../../../analysis/values/known-functions';
import { type FileFacts, textOf } from '../../../elixir/facts';
import { type Block, type Clause, descendants, type Expr, type If, isAtom } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { wholeLines } from '../../../lint/edits/lists';
import type { Fix } from '../../../lint/rule';
import { contains, type TextEdit } from '../../../text/positions';
import type { ConditionalInsert } from '../analysis/ets-conditional-inserts';

/** The insert takes the place of the question, where it is the first thing that its branch does. */
export function insertFirst(file: FileFacts, { asked, insert, branch }: ConditionalInsert): Fix | undefined {
  const [table, row] = insert.args;
  const { absent } = branch;
  if (!table || !row || absent.kind !== 'block' || absent.body[0] !== insert || absent.body.length < 2 || asked.piped || insert.piped)
    return undefined;
  const line = wholeLines(file.text, insert.range);
  if (!line || !isPlain(row) || !isPlain(table) || usesVariableBoundIn(file, row, branch.at.range)) return undefined;
  const insertNew = `:ets.insert_new(${textOf(file, table.range)}, ${textOf(file, row.range)})`;
  const question =
    branch.kind === 'if'
      ? ifQuestion(file, branch.at, absent, insertNew, replace(line, ''))
      : caseQuestion(branch.clauses, asked, insertNew, replace(line, ''));
  return question && { title: 'Check and insert atomically with :ets.insert_new', edits: question };
}

/** Whether it does no harm to make the value also when the row is there. */
export function isPlain(value: Expr): boolean {
  return [...descendants(value)].every(
    (e) => e.kind !== 'call' || clockOf(e) !== undefined || (e.module === 'Kernel' && e.name === 'self'),
  );
}

/** The branch for the absent row runs when the row was inserted, and comes first. */
function ifQuestion(file: FileFacts, at: If, absent: Block, insertNew: string, withoutInsert: TextEdit): readonly TextEdit[] | undefined {
  const question = replace({ start: at.range.start, end: at.condition.range.end }, `if ${insertNew}`);
  // Of `unless` the branches are swapped.
  const first = at.unless ? at.alternative : at.consequent;
  if (first === absent) return [question, withoutInsert];
  const rest = absent.body[1];
  if (!first || !rest || file.comments.some(({ range }) => contains(at.range, range))) return undefined;
  const restText = textOf(file, { start: rest.range.start, end: absent.range.end });
  return [question, replace(first.range, restText), replace(absent.range, textOf(file, first.range))];
}

/** `true` for the absent row, `false` for the other; only where there are just these two clauses. */
function caseQuestion(
  clauses: readonly Clause[],
  asked: Expr,
  insertNew: string,
  withoutInsert: TextEdit,
): readonly TextEdit[] | undefined {
  const [first, second, ...more] = clauses;
  const [a, b] = [first?.patterns[0], second?.patterns[0]];
  if (!a || !b || more.length > 0 || a.kind !== 'atom' || b.kind !== 'atom' || first?.guard || second?.guard) return undefined;
  const turned = (pattern: Expr): TextEdit => replace(pattern.range, isAtom(pattern, 'false') ? 'true' : 'false');
  return [replace(asked.range, insertNew), turned(a), turned(b), withoutInsert];
}
