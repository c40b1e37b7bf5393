/** Decides whether a plug or a hook may let a step through only once. It would have to test a record that the same request writes. */

import { functionClauseOf, moduleOf } from '../../elixir/facts';
import { descendants, type Expr, isAtom, labelOf, tagOf } from '../../elixir/ir';
import { isMulti } from '../../libraries/ecto';
import { jobSchema } from '../../libraries/oban';
import { type Gate, gatesBefore } from '../calls/gates';
import type { ExprInFile } from '../calls/references';
import { isRepoCall, usesSameStore } from '../stores/store-calls';
import type { Code } from '../summaries/project-code';
import { branchesAround, resultsOf } from '../values/data-flow';
import { type CallEffect, type Run, runOf } from './call-effects';
import { associationsIn, type Schemas, schemasOfPlainInsert } from './plain-inserts';

/** `effects` are those of the step at `sites`, which adds to `fields`. */
export function mayAdmitOnce(code: Code, sites: readonly ExprInFile[], effects: readonly CallEffect[], fields: readonly string[]): boolean {
  const update = sites[0]?.[0];
  const modules = new Map(sites.map(([e, file]) => [moduleOf(file, e), file]));
  const ownClauses = new Set<Expr | undefined>(sites.map(([e, file]) => functionClauseOf(file, e)?.clause));
  const inserted = effects.filter(({ kind }) => kind === 'inserts').flatMap(({ at }) => schemasInsertedAt(code, at));
  const mayTestRecord = (gate: Gate): boolean => {
    if (gate === 'unknown') return true;
    if (gate.some(([clause]) => ownClauses.has(clause))) return false;
    const start = gate.flatMap(([clause, file]) => [...descendants(clause)].map((e): ExprInFile => [e, file]));
    const run = runOf(code, start, isInRefusal);
    if (run.effects.some(({ kind }) => kind !== 'reads') && !onlyLoadsUser(run)) return true;
    if (run.effects.some(({ at: [e] }) => usesSameStore(e, update))) return true;
    if (run.exprs.some(([e]) => [...fields, 'updated_at'].includes(labelOf(e)))) return true;
    return inserted.length > 0 && mayReadOneOf(code, run, inserted);
  };
  return [...modules].some(([module, file]) => module && gatesBefore(code, { file, module }).some(mayTestRecord));
}

const isHalt = (e: Expr): boolean => (e.kind === 'call' && e.name === 'halt') || tagOf(e) === 'halt';

/** Whether the call is in a branch that halts. What a refused request writes, such as the page to return to, records no step. */
function isInRefusal([e, file]: ExprInFile): boolean {
  const arms = [...branchesAround(file, e)].map(({ within }) => within);
  const bodies = [...arms, functionClauseOf(file, e)?.clause].flatMap((arm) => (arm?.kind === 'clause' ? arm.body : (arm ?? [])));
  return bodies.some((body) => resultsOf(body).every(isHalt));
}

/** Whether the gate only finds the user of a session, as the plug of `phx.gen.auth` does. That one also renews the session's token. */
function onlyLoadsUser({ exprs }: Run): boolean {
  const calls = exprs.flatMap(([e]) => (e.kind === 'call' ? e : []));
  const assigned = calls.filter(({ name }) => /^(?:assign|merge_assigns|put_private)/.test(name)).map(({ args: [, key] }) => key);
  const assignsUser = assigned.length > 0 && assigned.every((key) => key?.kind === 'atom' && key.value.startsWith('current_'));
  return assignsUser && calls.some(({ name }) => name === 'get_session') && !exprs.some(([e]) => isHalt(e));
}

const schemasInsertedAt = (code: Code, [e, file]: ExprInFile): Schemas =>
  e.kind === 'call' && (isRepoCall(e) || isMulti(e)) ? (schemasOfPlainInsert(code, file, e) ?? [undefined]) : [jobSchema];

/** Whether the gate may read a table of `schemas`, also through an association. A gate that names no schema reads an unknown table. */
function mayReadOneOf(code: Code, run: Run, schemas: Schemas): boolean {
  if (!run.effects.some(({ at: [e] }) => e.kind === 'call' && isRepoCall(e))) return false;
  const exprs = run.exprs.map(([e]) => e);
  const named = exprs.flatMap((e) => (e.kind === 'alias' ? e.name : e.kind === 'call' ? (e.module ?? []) : []));
  const associated = code.gather(['schema'], associationsIn).filter(({ name }) => exprs.some((e) => isAtom(e, name)));
  const isRead = (name: string | undefined): boolean =>
    name === undefined || named.includes(name) || associated.some(({ schema }) => schema === name);
  return !named.some((name) => code.moduleNamed(name)?.schema) || schemas.some(isRead);
}
