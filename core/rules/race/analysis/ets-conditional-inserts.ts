/** Finds ETS inserts that run because an earlier lookup did not find the row. */

import { sameOrAbsent } from '../../../analysis/stores/lost-updates';
import { branchesOf, definitionOf, resultsOf, sameValue } from '../../../analysis/values/data-flow';
import { notFoundBranches } from '../../../analysis/values/not-found-branches';
import { ancestorsOf, callsTo, collect, enclosing, type FileFacts } from '../../../elixir/facts';
import { atomOrTagOf, type Call, calledName, callsBelow, conditionOf, type Expr, tupleItems } from '../../../elixir/ir';
import { hasAnyEffect } from '../../../libraries/functions';

/** A lookup (`asked`), and the insert in its "not found" branch. */
export interface ConditionalInsert {
  readonly asked: Call;
  readonly insert: Call;
  readonly table: Expr;
  readonly key: Expr;
  /** The branch that runs if the row is missing. */
  readonly absent: Expr;
  /** `choice` is the `if` or `case` that contains `absent`, and `present` is its other branch. */
  readonly choice: Expr | undefined;
  readonly present: Expr | undefined;
}

export const conditionalInserts = (file: FileFacts): readonly ConditionalInsert[] =>
  collect(callsTo(file, [':ets.member/2', ':ets.lookup/2']), (asked) => {
    const [table, key] = asked.args;
    const absent = notFoundBranches(file, { call: asked, absent: asked.name === 'member' ? 'false' : 'empty' }).at(-1);
    if (!table || !key || !absent) return [];
    const isOfRow = ({ args: [into, row] }: Call): boolean =>
      sameOrAbsent(file, into, table) && sameOrAbsent(file, tupleItems(row && definitionOf(file, row))[0], key);
    const isRun = (call: Call): boolean => enclosing(file, call, 'fn') === enclosing(file, absent, 'fn');
    const insert = callsBelow(absent).find((call) => calledName(call) === ':ets.insert' && isRun(call) && isOfRow(call));
    const choice = [...ancestorsOf(file, absent)].find((e) => conditionOf(e) && branchesOf(e).includes(absent));
    return insert ? { asked, insert, table, key, absent, choice, present: choice && branchesOf(choice).find((e) => e !== absent) } : [];
  });

const workStartingFunctions =
  /^(?:Kernel\.(?:spawn\w*|send)|(?:Dynamic|Task\.)?Supervisor\.(?:start_child|async\w*)|\w+Supervisor\.start_child|Task\.(?:start\w*|async\w*)|(?:GenServer|Agent)\.(?:start\w*|cast)|Process\.send\w*|Port\.open|:gen_tcp\.connect|:gen_udp\.open|:ets\.new)$/;

const startsWork = (call: Call): boolean =>
  hasAnyEffect(call, 'starts child', 'inserts job') ||
  workStartingFunctions.test(calledName(call)) ||
  /(?:^|\.)Repo\.insert!?$/.test(calledName(call));

/** Returns the consequence of two callers both finding the row missing, or undefined if no harm is recognized. */
export function harmOf(
  file: FileFacts,
  { insert, table, absent, present }: ConditionalInsert,
): 'started twice' | 'counts lost' | 'counter replaced' | 'two winners' | undefined {
  const others = callsBelow(absent).filter((e) => e !== insert);
  if (others.some(startsWork)) return 'started twice';
  if (others.some((call) => /^:(?:atomics|counters)$/.test(call.module ?? '') && call.name === 'new')) return 'counter replaced';
  if (!present) return undefined;
  const update = callsBelow(present).find(
    (e) => /^:ets\.update_(?:counter|element)$/.test(calledName(e)) && e.args[0] && sameValue(file, e.args[0], table),
  );
  if (update) return update.name === 'update_counter' ? 'counts lost' : undefined;
  const [won, lost] = [resultsOf(absent), resultsOf(present)];
  return won.every((e) => e === insert || isSuccessResult(e)) && lost.every(isFailureResult) ? 'two winners' : undefined;
}

export const returnsSuccessAndFailure = (code: Expr): boolean => [isSuccessResult, isFailureResult].every((is) => resultsOf(code).some(is));

function isSuccessResult(e: Expr): boolean {
  return /^(?:true|ok)$/.test(atomOrTagOf(e) ?? '');
}

function isFailureResult(e: Expr): boolean {
  return /^(?:false|error)$/.test(atomOrTagOf(e) ?? '');
}
