/** Ecto: lets the database add to a field, with `update_all` and `inc:`. */

import { described } from '../../../analysis/summaries/descriptions';
import { sameValue } from '../../../analysis/values/data-flow';
import { isResultUsed, statementOf } from '../../../analysis/values/result-branches';
import { exprsIn, type FileFacts, type FunctionClause, functionClauseOf, groupBy, onceFor, textOf } from '../../../elixir/facts';
import { type Expr, hasPart, pairsOf } from '../../../elixir/ir';
import { codeOf, elixir, losesComment, prefixOf, replaceCode, suggest } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { isRepo } from '../analysis/commits';
import type { FieldUpdate } from '../analysis/row-updates';
import { schemaOf, schemasDefinedIn } from '../analysis/schemas';
import { queryMacro, schemaOfRow } from './ecto-query';

const fieldsIn = onceFor((clause: FunctionClause, file: FileFacts) =>
  groupBy(exprsIn(file, clause), (e) => (e.kind === 'field' ? textOf(file, e.range) : undefined)),
);

/** Only for a bare `change/2` of the one field. Validations, and a check of the old value, need the row locked. */
export function rowIncrementSuggestions(
  file: FileFacts,
  project: ProjectFacts | undefined,
  { update, field, value, read }: FieldUpdate,
): readonly Suggestion[] {
  const [changeset, options] = update.args;
  const [row, changes] = changeset?.kind === 'call' && changeset.name === 'change' ? changeset.args : [];
  const clause = functionClauseOf(file, update);
  const [pair, other] = pairsOf(changes);
  if (!row || !clause || options || other || !value || pair?.value !== value || !isRepo(update) || statementOf(file, update) !== update)
    return [];
  const isDecimal = value.kind === 'call' && value.module === 'Decimal' && /^(?:add|sub)$/.test(value.name);
  const [old, by] = isDecimal ? value.args : value.kind === 'binary' && /^[-+]$/.test(value.operator) ? [value.left, value.right] : [];
  const isOld = (e: Expr) => e.kind === 'field' && e.name === field && sameValue(file, e.subject, row);
  if (
    !old ||
    !by ||
    !isOld(old) ||
    (fieldsIn(clause, file).get(textOf(file, old.range))?.length ?? 0) > 1 ||
    losesComment(file, update.range)
  )
    return [];
  if (hasPart(row, 'call')) return [];

  const amount = codeOf(file, by.range);
  const subtracts = value.kind === 'binary' ? value.operator === '-' : value.kind === 'call' && value.name === 'sub';
  const signed = !subtracts ? amount : isDecimal ? `Decimal.negate(${amount})` : by.kind === 'binary' ? `-(${amount})` : `-${amount}`;
  const key = described(file, project?.code, read && schemaOf(file, read.args[0]), schemasDefinedIn)?.key?.name ?? 'id';
  const name = codeOf(file, row.range);
  const isUsed = isResultUsed(file, update);
  const macro = queryMacro(file, update, 'from');
  const fresh = freshName(file, update, field);
  const counted = elixir`
    {1, ${isUsed ? `[${fresh}]` : '_'}} =
      ${macro.name}(r in ${schemaOfRow(file, row)}, where: r.${key} == ^${name}.${key}${isUsed ? `, select: r.${field}` : ''})
      |> ${prefixOf(file, update)}update_all(inc: [${field}: ${signed}])`;
  const updated = `%{${name} | ${field}: ${fresh}}`;
  const code = isUsed ? `${counted}\n\n${update.name === 'update' ? `{:ok, ${updated}}` : updated}` : counted;
  const title = { title: 'Increment in the database with update_all and inc:', caveat: 'It does not set `updated_at`.' };
  return suggest(title, ...macro.edits, replaceCode(file, update.range, code));
}
