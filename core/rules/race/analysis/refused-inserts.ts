/** Determines what happens when a unique index refuses an insert. */

import { callSitesIn, runsArgumentAs, stepAt } from '../../../analysis/calls/call-graph';
import { bodiesCalledBy } from '../../../analysis/calls/callees';
import { findOnSomeCallPath } from '../../../analysis/solver/call-paths';
import { defineFlow } from '../../../analysis/solver/flow';
import type { Code } from '../../../analysis/summaries/project-code';
import { withPath } from '../../../analysis/values/flow/parts';
import { callsIn, type FileFacts } from '../../../elixir/facts';
import { type Call, calledName, type Expr } from '../../../elixir/ir';
import { noteDepth } from '../../../incremental/caps';
import { changesetModule, changesetSteps, structBuilders } from '../../../libraries/ecto';
import { isRepoCall } from './commits';
import { repoInsertPattern } from './repo-conditional-inserts';

/**
 * Whether the changeset is known from its struct to the insert, and declares no unique constraint. Ecto then raises. `insert` is a Repo
 * call, or a helper that makes one.
 */
export function lacksUniqueConstraint(code: Code, file: FileFacts, insert: Call): boolean {
  if (bodiesCalledBy(code, file, insert).some(([body]) => body.kind === 'block' && body.body.length > maxHelperStatements)) {
    noteDepth(`it follows a changeset only through helpers of up to ${maxHelperStatements} statements`);
    return false;
  }
  const { sources, ends, isPartial } = changesetFlow.into(file, insert, code, [insertsPath]);
  return sources.length > 0 && sources.every(({ found }) => found === 'struct') && ends.size === 0 && !isPartial;
}

/** A helper is traced again for each of its callers. */
const maxHelperStatements = 50;

/** The path that asks for the changesets which a call inserts, instead of its result. */
const insertsPath = 'inserts';

const isStruct = (e: Expr): boolean => (e.kind === 'map' && e.struct !== undefined) || structBuilders.test(calledName(e));

const changesetFlow = defineFlow<'struct' | 'constraint'>('inserted changesets', {
  crosses: ['result', 'caller'],
  frames: 8,
  enters: (code, name, [part]) => part !== insertsPath || code.mayReach(name, repoInsertPattern, 1),
  from: (_file, e, path) =>
    path.length === 0 && (isStruct(e) ? 'struct' : e.kind === 'call' && e.name === 'unique_constraint' && 'constraint'),
  through(_file, e, [part]) {
    if (e.kind !== 'call') return undefined;
    if (part === insertsPath) return isRepoCall(e) ? withPath(/^insert!?$/.test(e.name) ? [e.args[0]] : [], []) : undefined;
    // An imported function has no module in a file with `use`.
    return (e.module === changesetModule || (e.local && !e.module)) && changesetSteps.includes(e.name)
      ? withPath([e.args[0]], [])
      : undefined;
  },
  inside: (file, { clauses }, path) =>
    withPath(
      clauses.flatMap((own) => (path[0] === insertsPath ? callsIn(file, own) : own.clause.body)),
      path,
    ),
});

/**
 * Whether the call may run in a transaction, here or in a caller. PostgreSQL refuses every later statement of it after an error. A
 * transaction inside a `rescue` does not count: it has ended when the error is handled.
 */
export const mayAbortTransaction = (code: Code, file: FileFacts, insert: Call): boolean =>
  callSitesIn(file, insert).some((own) =>
    findOnSomeCallPath(code, own, (site) => {
      const { under } = stepAt(site);
      const outside = site === own && under.includes('rescue') ? under.slice(0, under.lastIndexOf('rescue')) : under;
      return outside.some((name) => runsArgumentAs(code, name, 'transaction')) || undefined;
    }),
  );
