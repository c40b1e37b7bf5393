/** Decides whether a plug or a hook may let a request through only once. It would have to test a record that the same request writes. */

import { functionClauseOf, moduleOf } from '../../elixir/facts';
import { descendants, type Expr, isAtom, labelOf, tagOf } from '../../elixir/ir';
import { type Gate, gatesBefore } from '../calls/gates';
import type { ExprInFile } from '../calls/references';
import { isRepoCall, isStoreCall, usesSameStore } from '../stores/store-calls';
import type { Code } from '../summaries/project-code';
import { branchesAround, resultsOf } from '../values/data-flow';
import { type CallEffect, type Run, runOf } from './call-effects';
import { associationsIn, type Schemas, schemasInsertedAt } from './plain-inserts';

/** Returns such a gate, if possible one that is seen to keep or read a record. `effects` are those of the request at `sites`, which adds to `fields`. */
export function gateAdmittingOnce(
  code: Code,
  sites: readonly ExprInFile[],
  effects: readonly CallEffect[],
  fields: readonly string[],
  isOfAllRoutes: boolean,
): (Gate & { readonly keepsRecord: boolean }) | undefined {
  const update = sites[0]?.[0];
  const modules = new Map(sites.map(([e, file]) => [moduleOf(file, e), file]));
  const ownClauses = new Set<Expr | undefined>(sites.map(([e, file]) => functionClauseOf(file, e)?.clause));
  const inserted = effects.filter(({ kind }) => kind === 'inserts').flatMap(({ at }) => schemasInsertedAt(code, at));
  const doubtOf = ({ clauses }: Gate): 'record' | 'unknown call' | undefined => {
    if (!clauses || clauses.some(([clause]) => ownClauses.has(clause))) return undefined;
    const start = clauses.flatMap(([clause, file]) => [...descendants(clause)].map((e): ExprInFile => [e, file]));
    const run = runOf(code, start, isInRefusal);
    const writes = onlyLoadsUser(run) ? [] : run.effects.filter(({ kind }) => kind !== 'reads');
    const keepsRecord =
      writes.some(({ kind, at: [e] }) => kind !== 'unknown' || isStoreCall(e)) ||
      run.effects.some(({ at: [e] }) => usesSameStore(e, update)) ||
      run.exprs.some(([e]) => [...fields, 'updated_at'].includes(labelOf(e))) ||
      (inserted.length > 0 && mayReadOneOf(code, run, inserted));
    return keepsRecord ? 'record' : writes.length > 0 ? 'unknown call' : undefined;
  };
  const actions = sites.flatMap(([e, file]) => functionClauseOf(file, e)?.def.name ?? []);
  const gates = [...modules].flatMap(([module, file]) => (module ? gatesBefore(code, { file, module }, isOfAllRoutes ? [] : actions) : []));
  const doubts = gates.map(doubtOf);
  const gate = gates[doubts.indexOf('record')] ?? gates[doubts.indexOf('unknown call')] ?? gates.find(({ clauses }) => !clauses);
  return gate && { ...gate, keepsRecord: doubts.includes('record') };
}

const isHalt = (e: Expr): boolean => (e.kind === 'call' && e.name === 'halt') || tagOf(e) === 'halt';

/** Whether the call is in a branch that halts. What a refused request writes, such as the page to return to, is no such record. */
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
