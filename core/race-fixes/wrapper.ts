/**
 * Handles a function whose clause heads match on a stale row: its clauses become private, and a new wrapper reloads the row and calls them.
 */

import { lastPart } from '../analysis/sources/project-sources';
import { snakeCaseOf } from '../analysis/values/name-words';
import { wholeValueVariables } from '../analysis/values/pattern-matching';
import { declarationsIn } from '../elixir/declarations';
import { type FileFacts, type FunctionClause, type FunctionDef, textOf } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { insertAt, replace } from '../lint/edits/basic';
import { assignmentCode, codeOf, codeRangeOf, indented, insertAbove, replaceCode } from '../lint/edits/code';
import { freshName } from '../lint/edits/names';
import { resultKindsOf } from '../rules/race/edits/locking/results';
import { allExprsOf, type TransactionContext, type TransactionEdits, transactionCode } from '../rules/race/edits/locking/transaction';
import { indentationAt, type TextEdit } from '../text/positions';
import { structOf } from './rows';

/**
 * Returns the edits that add the wrapper. `preludeFor` gets the names of the parameters at `indexes`, and returns the statements that
 * reload them.
 */
export function wrapClauses(
  setting: TransactionContext,
  def: FunctionDef,
  indexes: readonly number[],
  preludeFor: (names: readonly string[]) => readonly string[],
): TransactionEdits | undefined {
  const { scene, file, acts } = setting;
  const heads = [...new Set(file.owners.values())].filter((each) => each.def === def);
  const [first, last] = [heads[0], heads.at(-1)] as [FunctionClause, FunctionClause];
  // Give up on callbacks, and on attributes between the clauses: both must stay with the public function.
  const between = { start: first.clause.range.end, end: last.clause.range.start };
  if (def.callback || declarationsIn(file, between, '@impl', '@doc', '@spec').length > 0) return undefined;
  const inner = freshName(file, first.clause, `do_${def.name}`);
  const names = parameterNames(heads);
  const bodies = def.clauses.map(({ clause }) => clause.body);
  const call = `${inner}(${names.join(', ')})`;
  const results = bodies.flatMap((body) => resultKindsOf(scene, file, body));
  const locked = [...preludeFor(indexes.map((index) => names[index] ?? '')), call].join('\n');
  const transaction = transactionCode(setting, bodies, locked, results);
  if (!transaction) return undefined;
  const body = transaction.wrapsResult ? `${assignmentCode('{:ok, result}', transaction.code)}\n\nresult` : transaction.code;

  const patternsAt = (index: number) => def.clauses.map(({ clause }) => clause.patterns[index] as Expr);
  const takesOthers = indexes.some((index) => patternsAt(index).some((pattern) => !matchesOnlyMaps(pattern)));
  const withDefault = (code: string, index: number) => {
    const value = first.defaults.get(index);
    return value ? `${code} \\\\ ${codeOf(file, value.range)}` : code;
  };
  const typed = names.map((name, index) => {
    const struct = indexes.includes(index) ? patternsAt(index).map(structOf).find(Boolean) : undefined;
    return struct ? `%${textOf(file, struct.range)}{} = ${name}` : indexes.includes(index) && takesOthers ? `%_{} = ${name}` : name;
  });
  const head = (parameters: readonly string[]) => `${def.kind} ${def.name}(${parameters.join(', ')})`;
  const wrapper = [
    ...(takesOthers && first.defaults.size > 0 ? [head(names.map(withDefault))] : []),
    `${head(takesOthers ? typed : typed.map(withDefault))} do\n  ${indented(body, '  ')}\nend`,
    ...(takesOthers ? [`${head(names)}, do: ${call}`] : []),
  ].join('\n\n');

  const { range } = first.clause;
  const added = def.clauses.includes(first) ? insertAbove(file, range.start, `${wrapper}\n`) : replaceCode(file, range, wrapper);
  return {
    edits: [added, ...def.clauses.flatMap((clause) => makeClausePrivate(file, clause, inner)), ...transaction.edits],
    movesEffect: bodies.some(acts),
    held: allExprsOf(bodies),
    caveat: transaction.caveat,
  };
}

/** Whether the pattern matches only maps or structs. Any other pattern may accept `nil`, which has no row to lock. */
const matchesOnlyMaps = (pattern: Expr): boolean =>
  pattern.kind === 'map' || (pattern.kind === 'match' && [pattern.pattern, pattern.value].some(matchesOnlyMaps));

function parameterNames(heads: readonly FunctionClause[]): readonly string[] {
  const names: string[] = [];
  for (const index of heads[0]?.clause.patterns.keys() ?? []) {
    const patterns = heads.map(({ clause }) => clause.patterns[index]);
    const written = patterns.flatMap((pattern) => wholeValueVariables(pattern).map(({ name }) => name.replace(/^_+/, '')));
    const structs = patterns.flatMap((pattern) => structOf(pattern) ?? []).map(({ name }) => snakeCaseOf(lastPart(name)));
    names.push([...written, ...structs].find((name) => name !== '' && !names.includes(name)) ?? `arg${index + 1}`);
  }
  return names;
}

/**
 * Turns a clause into `defp name`, without defaults. Continuation lines of the head move right by one, since `defp` is longer than `def`.
 */
function makeClausePrivate(file: FileFacts, { def, clause, nameRange, defaults }: FunctionClause, name: string): readonly TextEdit[] {
  const { start } = clause.range;
  const end = codeRangeOf(clause.body.kind === 'try' ? clause.body.body : clause.body).start;
  const aligned = new RegExp(`\\n {${indentationAt(file.text, start).length + 4}}`, 'g');
  const lines = def.kind === 'def' ? [...file.text.slice(start, end).matchAll(aligned)] : [];
  return [
    replace({ start, end: nameRange.end }, `defp ${name}`),
    ...lines.map(({ index }) => insertAt(start + index + 1, ' ')),
    ...[...defaults].map(([index, value]) => replace({ start: clause.patterns[index]?.range.end ?? 0, end: value.range.end }, '')),
  ];
}
