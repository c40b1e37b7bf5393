/** Determines what happens when a unique index refuses an insert. */

import { callSitesIn, runsArgumentAs, stepAt } from '../../../analysis/calls/call-graph';
import { bodiesCalledBy } from '../../../analysis/calls/callees';
import { findOnSomeCallPath } from '../../../analysis/solver/call-paths';
import { defineFlow } from '../../../analysis/solver/flow';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import type { Code } from '../../../analysis/summaries/project-code';
import { argumentPassedBy, calledFunction } from '../../../analysis/values/data-flow';
import { parameterAt } from '../../../analysis/values/flow/backward';
import { type Selectors, withPath } from '../../../analysis/values/flow/parts';
import type { FileFacts } from '../../../elixir/facts';
import { type Call, calledName, callsBelow, type Expr } from '../../../elixir/ir';
import { noteDepth } from '../../../incremental/caps';
import { changesetModule, changesetSteps, structBuilders } from '../../../libraries/ecto';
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
  const inserts = insertsBy(code, file, insert, []);
  return inserts.length > 0 && inserts.every(({ file, call, callers }) => isUnconstrained(code, file, call.args[0], [], callers));
}

/** A helper is traced again for each of its callers. */
const maxHelperStatements = 50;
const maxHelperDepth = 2;

interface CallInFile {
  readonly file: FileFacts;
  readonly call: Call;
}

interface RepoInsert extends CallInFile {
  /** The calls of helpers that lead to the insert, innermost first. */
  readonly callers: readonly CallInFile[];
}

function insertsBy(code: Code, file: FileFacts, call: Call, callers: readonly CallInFile[]): readonly RepoInsert[] {
  if (isRepoCall(call)) return /^insert!?$/.test(call.name) ? [{ file, call, callers }] : [];
  if (callers.length === maxHelperDepth) return [];
  if (!calledFunction(file, call) && !code.mayReach(`${call.module}.${call.name}`, repoInsertPattern, 1)) return [];
  return bodiesCalledBy(code, file, call).flatMap(([body, home]) =>
    callsBelow(body).flatMap((inner) => insertsBy(code, home, inner, [{ file, call }, ...callers])),
  );
}

/** Whether `path` of `e` comes only from structs, past no constraint. A helper's parameter has the value of the first of `callers`. */
function isUnconstrained(code: Code, file: FileFacts, e: Expr | undefined, path: Selectors, callers: readonly CallInFile[]): boolean {
  if (!e) return false;
  const [caller, ...outer] = callers;
  const { sources, ends, isPartial } = changesetFlow.into(file, e, code, path, (_file, each, part, isEntered) => {
    const parameter = !isEntered && parameterAt(file, each);
    if (!caller || !parameter) return originOf(each, part);
    const argument = argumentPassedBy(caller.call, parameter.owner.def, parameter.index);
    return isUnconstrained(code, caller.file, argument, part, outer) ? 'struct' : 'maybe constrained';
  });
  return sources.length > 0 && sources.every(({ found }) => found === 'struct') && ends.size === 0 && !isPartial;
}

const isStruct = (e: Expr): boolean => (e.kind === 'map' && e.struct !== undefined) || structBuilders.test(calledName(e));

type Origin = 'struct' | 'maybe constrained';

const originOf = (e: Expr, path: Selectors): Origin | false =>
  path.length === 0 && (isStruct(e) ? 'struct' : e.kind === 'call' && e.name === 'unique_constraint' && 'maybe constrained');

const changesetFlow = defineFlow<Origin>('inserted changesets', {
  crosses: ['result', 'caller'],
  frames: 8,
  from: (_file, e, path) => originOf(e, path),
  through: (_file, e) =>
    // An imported function has no module in a file with `use`.
    e.kind === 'call' && (e.module === changesetModule || (e.local && !e.module)) && changesetSteps.includes(e.name)
      ? withPath([e.args[0]], [])
      : undefined,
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
