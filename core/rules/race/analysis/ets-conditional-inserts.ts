/** ETS: rows that are inserted because they were not there a moment ago. */

import { definitionOf, resultsOf, sameValue } from '../../../analysis/values/data-flow';
import { callsTo, enclosing, type FileFacts, stepsUpFrom } from '../../../elixir/facts';
import {
  atomOrTagOf,
  type Call,
  type Clause,
  calledName,
  callsBelow,
  descendants,
  type Expr,
  type If,
  isAtom,
  isEmptyList,
  tupleItems,
} from '../../../elixir/ir';
import { doesAny } from '../../../libraries/functions';

/** A question for a row, and the insert in the branch for its absence. */
export interface ConditionalInsert {
  readonly asked: Call;
  readonly insert: Call;
  readonly table: Expr;
  readonly key: Expr;
  readonly branch: Branch;
}

export type Branch =
  | { readonly kind: 'if'; readonly at: If; readonly absent: Expr; readonly present: Expr | undefined }
  | {
      readonly kind: 'case';
      readonly at: Expr;
      readonly absent: Expr;
      readonly present: Expr | undefined;
      readonly clauses: readonly Clause[];
    };

/** Every insert under a branch that was taken because the row is not there. */
export function conditionalInserts(file: FileFacts): readonly ConditionalInsert[] {
  const inserts = callsTo(file, [':ets.insert/2']);
  if (inserts.length === 0) return [];
  return callsTo(file, [':ets.member/2', ':ets.lookup/2']).flatMap((asked): ConditionalInsert[] => {
    const [table, key] = asked.args;
    const branch = branchOn(file, asked);
    if (!table || !key || !branch) return [];
    const within = new Set([...descendants(branch.absent)].map((e) => e.id));
    const runsInBranch = (call: Call): boolean => within.has(call.id) && !within.has(enclosing(file, call, 'fn')?.id ?? -1);
    const insert = inserts.find((call) => runsInBranch(call) && isOfRow(file, call, table, key));
    return insert ? [{ asked, insert, table, key, branch }] : [];
  });
}

function isOfRow(file: FileFacts, insert: Call, table: Expr, key: Expr): boolean {
  const [into, given] = insert.args;
  const row = given && definitionOf(file, given);
  const [first] = tupleItems(row);
  return into !== undefined && first !== undefined && sameValue(file, into, table) && sameValue(file, first, key);
}

/** The branches on the answer, where they tell absence from presence. */
function branchOn(file: FileFacts, asked: Call): Branch | undefined {
  let negated = false;
  for (const [at, below] of stepsUpFrom(file, asked)) {
    if (at.kind === 'unary' && /^(?:not|!)$/.test(at.operator)) negated = !negated;
    else if (at.kind === 'binary' && /^[!=]==?$/.test(at.operator) && asked.name === 'lookup' && isEmptyList(at.right))
      negated = at.operator.startsWith('=') !== negated;
    else if (at.kind === 'call' && at.module === 'Enum' && at.name === 'empty?') negated = !negated;
    else if (at.kind === 'if' && at.condition === below) {
      // A list that is looked up is truthy, also when it is empty.
      if (asked.name === 'lookup' && below === asked) return undefined;
      const [present, absent] = negated ? [at.alternative, at.consequent] : [at.consequent, at.alternative];
      return absent && { kind: 'if', at, absent, present };
    } else if (at.kind === 'case' && at.subject === asked) {
      const isAbsent = ({ patterns: [p] }: Clause): boolean => (asked.name === 'member' ? isAtom(p, 'false') : isEmptyList(p));
      const absent = at.clauses.find(isAbsent);
      const present = at.clauses.find((clause) => clause !== absent);
      return absent && { kind: 'case', at, absent: absent.body, present: present?.body, clauses: at.clauses };
    } else return undefined;
  }
  return undefined;
}

const starting =
  /^(?:Kernel\.(?:spawn\w*|send)|(?:Dynamic|Task\.)?Supervisor\.(?:start_child|async\w*)|\w+Supervisor\.start_child|Task\.(?:start\w*|async\w*)|(?:GenServer|Agent)\.(?:start\w*|cast)|Process\.send\w*|Port\.open|:gen_tcp\.connect|:gen_udp\.open|:ets\.new)$/;

const startsWork = (call: Call): boolean =>
  doesAny(call, 'starts child', 'inserts job') || starting.test(calledName(call)) || /(?:^|\.)Repo\.insert!?$/.test(calledName(call));

/** What goes wrong when two callers both find the row absent; undefined where the second insert changes nothing of importance. */
export function harmOf(
  file: FileFacts,
  { insert, table, branch }: ConditionalInsert,
): 'started twice' | 'counts lost' | 'counter replaced' | 'two winners' | undefined {
  const others = callsBelow(branch.absent).filter((e) => e !== insert);
  if (others.some(startsWork)) return 'started twice';
  if (others.some((call) => /^:(?:atomics|counters)$/.test(call.module ?? '') && call.name === 'new')) return 'counter replaced';
  if (!branch.present) return undefined;
  const update = callsBelow(branch.present).find(
    (e) => /^:ets\.update_(?:counter|element)$/.test(calledName(e)) && e.args[0] && sameValue(file, e.args[0], table),
  );
  if (update) return update.name === 'update_counter' ? 'counts lost' : undefined;
  const [won, lost] = [resultsOf(branch.absent), resultsOf(branch.present)];
  return won.every((e) => e === insert || isYes(e)) && lost.every(isNo) ? 'two winners' : undefined;
}

export const tellsWinner = (code: Expr): boolean => [isYes, isNo].every((is) => resultsOf(code).some(is));

function isYes(e: Expr): boolean {
  return /^(?:true|ok)$/.test(atomOrTagOf(e) ?? '');
}

function isNo(e: Expr): boolean {
  return /^(?:false|error)$/.test(atomOrTagOf(e) ?? '');
}
