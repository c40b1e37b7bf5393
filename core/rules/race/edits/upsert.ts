/** Suggestions for an Ecto check-then-insert race: an upsert that returns the stored row, or a retry on a unique constraint error. */

import { callSiteOf } from '../../../analysis/calls/call-graph';
import { mayRunInside } from '../../../analysis/solver/call-paths';
import { isPureCall } from '../../../analysis/stores/backing';
import { schemaOf } from '../../../analysis/stores/queries';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { codeAround } from '../../../analysis/summaries/project-code';
import {
  branchesOf,
  calledFunction,
  definitionOf,
  onlyCallOf,
  precedes,
  resultsOf,
  resultsOfFunction,
} from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { endsFunction, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { ancestorsOf, type FileFacts, functionClauseOf, textOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, calledName, callsBelow, keywordPair, pairsOf } from '../../../elixir/ir';
import { withConflicts } from '../../../lint/conflicts';
import { codeOf, modulePrefixOf, replaceCode, spliceArguments, suggestFix } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { conflictAt } from '../../../lint/edits/places';
import { effectsIn, retryCallCode } from '../../../lint/edits/retries';
import { caseCode } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { isDependencyOlderThan, type ProjectFacts } from '../../../project/project';
import { contains } from '../../../text/positions';
import type { ConditionalInsert } from '../analysis/repo-conditional-inserts';
import { scopeAround } from './locking/scope';
import { originOfCall, relyingOnEcto } from './repo-functions';

export const atomListCode = (columns: readonly string[]): string => `[${columns.map((column) => `:${column}`).join(', ')}]`;

/** Replacing a column with itself makes the database return the stored row, which `on_conflict: :nothing` does not. */
export function upsertOptions(columns: readonly string[], target = atomListCode(columns)): readonly string[] {
  return [`on_conflict: {:replace, ${atomListCode(columns.slice(0, 1))}}`, `conflict_target: ${target}`, 'returning: true'];
}

/** Returns the Repo's insert, and the edit that turns it into an upsert. Not possible on MySQL, which has neither a conflict target nor `RETURNING`. */
function upsertOf(file: FileFacts, project: ProjectFacts | undefined, { insert: given, schema, columns = [] }: ConditionalInsert) {
  const helper = isRepoCall(given) ? undefined : calledFunction(file, given);
  const [insert, other] = helper ? resultsOfFunction(helper) : [given];
  if (insert?.kind !== 'call' || !isRepoCall(insert) || project?.dependencies.has('myxql')) return undefined;
  if (other || (helper && schemaOf(file, insert.args[0]) !== schema) || !/^insert!?$/.test(insert.name)) return undefined;
  // Ecto 2 has no `{:replace, fields}`.
  if (isDependencyOlderThan(project, 'ecto', '3')) return undefined;
  // Other callers of the helper may count on its error.
  if (helper && !onlyCallOf(file, helper)) return undefined;
  const options = insert.args[1];
  if (options && options.kind !== 'list') return undefined;
  const own = ['on_conflict', 'conflict_target', 'returning'].map((key) => keywordPair(options, key));
  const added = [...pairsOf(options).flatMap((pair) => (own.includes(pair) ? [] : codeOf(file, pair.range))), ...upsertOptions(columns)];
  const separator = options && textOf(file, options.range).includes('\n') ? ',\n' : ', ';
  return { insert, edit: spliceArguments(file, insert, 1, 1, [added.join(separator)]) };
}

/**
 * Suggests an upsert, after which the losing request continues as if it had inserted the row. If the "found" and "not found" branches
 * behave differently, suggests a retry instead.
 */
export function upsertOrRetrySuggestions(
  file: FileFacts,
  project: ProjectFacts | undefined,
  found: ConditionalInsert,
  isIndexed: boolean,
): readonly Suggestion[] {
  const [code, { asked, insert, columns }] = [codeAround(file, project), found];
  if (!columns?.[0]) return [];
  const caveat = isIndexed ? undefined : `Check that there is a unique index on exactly \`${columns.join('`, `')}\`.`;
  const branch = [...ancestorsOf(file, insert)]
    .filter((e) => branchesOf(e).length > 0 && (contains(e.range, asked.range) || e.range.start > asked.range.start))
    .at(-1);
  const others = branch ? branchesOf(branch).filter(({ range }) => !contains(range, insert.range)) : [];
  const scene = scopeAround(file, project);
  const mayBeEcto = (call: Call) => originOfCall(scene, file, call) !== 'other';
  const loads = (call: Call) => /^(?:preload|reload!?)$/.test(call.name) && (mayBeEcto(call) || call.module === 'Ecto.Query');
  const acts = (call: Call): boolean => !isPureCall(code, call) && !loads(call) && !clockOf(call);
  const later = branch ? callsBelow(branch).filter((call) => precedes(file, insert, call)) : [];
  const refuses = others.flatMap(resultsOf).some((e) => /^(?:error|false)$/.test(atomOrTagOf(e) ?? '') || calledName(e) === 'Kernel.raise');
  if (!refuses && ![...others.flatMap(callsBelow), ...later].some(acts)) {
    const upsert = upsertOf(file, project, found);
    if (!upsert) return [];
    const advice = 'The request that loses the race gets the stored row, and its own values are dropped. Check that callers accept that.';
    const upserting = suggestFix({ title: 'Upsert, and return the stored row', caveat }, upsert.edit);
    return withConflicts([conflictAt(file, upsert.insert, advice)], relyingOnEcto(scene, file, [upsert.insert], upserting));
  }

  const clause = functionClauseOf(file, insert);
  const [retry, [row, options], site] = [clause && retryCallCode(file, clause), insert.args, callSiteOf(file, insert)];
  if (!clause || !retry || !row || options || !site || !isRepoCall(insert)) return [];
  if (statementOf(file, insert) !== insert || later[0] || !endsFunction(file, insert) || statementsAfter(file, insert)[0]) return [];
  // A failed insert aborts the transaction around it.
  if (mayRunInside(code, site, 'transaction')) return [];
  const isRepeated = (call: Call) =>
    call !== asked && precedes(file, call, insert) && !contains(insert.range, call.range) && !mayBeEcto(call);
  if (effectsIn(clause, code, file).some(isRepeated)) return [];
  const steps = [
    codeOf(file, row.range),
    ...(definitionOf(file, row).kind === 'map' ? ['Ecto.Changeset.change()'] : []),
    `Ecto.Changeset.unique_constraint(${atomListCode(columns)})`,
    `${modulePrefixOf(file, insert)}insert()`,
  ];
  const unwrapped = '{:ok, row} -> row\n{:error, changeset} -> raise Ecto.InvalidChangesetError, action: :insert, changeset: changeset';
  const retrying = caseCode(steps.join('\n|> '), freshName(file, insert, 'inserted'), [
    '# Another request inserted the row first.',
    `{:error, %{errors: [${columns[0]}: {_, [{:constraint, :unique} | _]}]}} -> ${retry}`,
    insert.name === 'insert' ? 'result -> result' : unwrapped,
  ]);
  const label = { title: 'Start over if another request inserted the row first', caveat };
  const advice = 'The request that loses the race runs this function again. Check that its lookup then finds the row, or it never ends.';
  const startingOver = suggestFix(label, replaceCode(file, insert.range, retrying));
  return withConflicts([conflictAt(file, asked, advice)], relyingOnEcto(scene, file, [insert], startingOver));
}
