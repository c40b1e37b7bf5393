/** Matches rows that were loaded earlier, such as a voucher in the assigns, with the deletes and inserts that outdate them. */

import { exprsRunAcrossFiles } from '../../../analysis/calls/callees';
import type { ExprInFile } from '../../../analysis/calls/references';
import { queryOf } from '../../../analysis/stores/queries';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingCreatedBy, bindingOf } from '../../../analysis/values/bindings';
import { dependenciesOf, inputsOf } from '../../../analysis/values/data-flow';
import { parameterAt } from '../../../analysis/values/flow/backward';
import { type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Expr, keywordValue } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import { isMulti } from '../../../libraries/ecto';
import { isRepoCall } from './commits';
import { fieldOf } from './row-checks';
import { argumentsOf, assignedIn } from './row-history';

/** Stands for rows where a flag has a field. `Shop.Entry`, `entry` and `entries` have the same key. */
const rowsKey = (name: string): string => `rows ${name.replace(/^.*\.|_|[eisy]{1,6}$/g, '').toLowerCase()}`;

/** The key of such rows where only their deletion counts. */
export const deletedKey = (key: string): string => `${key} deleted`;

export const isDeletedKey = (key: string): boolean => key.endsWith(' deleted');

export const isRowsKey = (key: string): boolean => key.startsWith('rows ');

/** The assigns and parameters behind a value, and the schemas that they were loaded from. */
export function loadedRowsBehind(code: Code, value: ExprInFile): readonly string[] {
  const names: string[] = [];
  const reached = new Map([value]);
  for (const [e, file] of reached) {
    countSteps();
    const isAssign = inputsOf(file, e).some((from) => from.kind === 'field' && from.name === 'assigns');
    const assign = isAssign ? fieldOf(file, e) : undefined;
    const passedAt = parameterHolding(file, e);
    const [index, def] = [passedAt ?? parameterAt(file, e)?.index, functionClauseOf(file, e)?.def];
    if (index !== undefined && def) for (const [given, home] of argumentsOf(code, file, def, index)) reached.set(given, home);
    if (assign) names.push(assign, ...assignedIn(file, assign).flatMap((given) => schemasReadBy(code, file, given)));
    else if (e.kind === 'variable' && passedAt !== undefined) names.push(e.name, queryOf(file, e, code).schema ?? e.name);
    // The result of a query is not its arguments, and a foreign key selects other rows than the one that it refers to.
    else if (!(e.kind === 'call' && isRepoCall(e)) && !comparesForeignKey(e)) for (const from of inputsOf(file, e)) reached.set(from, file);
  }
  return names.map(rowsKey);
}

/** The index of the parameter whose pattern binds the variable. A value under a string key is a request's parameter, and no row. */
function parameterHolding(file: FileFacts, variable: Expr): number | undefined {
  const binding = bindingOf(file, variable) ?? bindingCreatedBy(file, variable);
  if (binding?.source.from !== 'parameter') return undefined;
  const holder = parentOf(file, binding.at);
  return holder?.kind === 'pair' && holder.key.kind === 'string' ? undefined : binding.source.index;
}

/** Recognizes `claim.member_id == ^id` in a query. */
const comparesForeignKey = (e: Expr): boolean =>
  e.kind === 'binary' && e.right.kind === 'unary' && e.left.kind === 'field' && e.left.name.endsWith('_id');

const schemasReadBy = (code: Code, file: FileFacts, value: Expr): readonly string[] =>
  exprsRunAcrossFiles(
    code,
    [...dependenciesOf(file, value)].map((e) => [e, file]),
  ).flatMap(([e, home]) => (e.kind === 'call' && isRepoCall(e) && queryOf(home, e.args[0], code).schema) || []);

/** The rows that an Ecto call deletes or inserts, and the associations that hold such rows. */
export function rowsChangedAt(code: Code, [e, file]: ExprInFile): readonly string[] {
  if (e.kind !== 'call' && e.kind !== 'capture') return [];
  const isEcto = isMulti(e) || (e.kind === 'call' ? isRepoCall(e) : e.module?.endsWith('Repo'));
  const subject = e.kind === 'call' ? e.args[isMulti(e) ? 2 : 0] : inputsOf(file, parentOf(file, e) ?? e)[0];
  if (e.kind === 'call' && /^(?:build|put|cast)_assoc$/.test(e.name) && e.args[1]?.kind === 'atom') return [e.args[1].value];
  if (!isEcto || !subject || !/^(?:delete|insert)/.test(e.name)) return [];
  const { schema } = queryOf(file, subject, code);
  const holders = code.gather(['schema'], associationsIn).flatMap(({ field, targets }) => (targets.includes(schema ?? '') ? field : []));
  const rows = [...holders, ...(schema ? [rowsKey(schema)] : [])];
  if (e.name.startsWith('insert')) return rows;
  return [...rows, ...loadedRowsBehind(code, [subject, file])].flatMap((key) => [key, deletedKey(key)]);
}

const associationsIn = (file: FileFacts) =>
  file.exprs.flatMap((e) => {
    if (e.kind !== 'call' || !/^(?:has_one|has_many|many_to_many)$/.test(e.name) || e.args[0]?.kind !== 'atom') return [];
    const targets = [e.args[1], keywordValue(e.args[2], 'join_through')].flatMap((each) => (each?.kind === 'alias' ? each.name : []));
    return { field: e.args[0].value, targets };
  });
