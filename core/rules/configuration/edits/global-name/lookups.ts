/** Replaces `Registry.lookup/2` with `:global.whereis_name/1`. */

import { isStatement } from '../../../../analysis/values/result-branches';
import { parentOf } from '../../../../elixir/facts';
import {
  bothOrders,
  type Call,
  type Clause,
  type Expr,
  isAtom,
  isEmptyList,
  isUnderscored,
  tupleItems,
  type Variable,
} from '../../../../elixir/ir';
import { freshName } from '../../../../lint/edits/names';
import { isOneOf } from '../../../../text/one-of';
import type { At } from './obstacle';
import { type CodeAt, type Rewrite, rewrite } from './rewrite';

/** A `case`, a match and a comparison with `[]` get their natural form. Any other use gets the list that it had. */
export function lookupRewrites(lookup: At<Call>): readonly Rewrite[] {
  const { file, e } = lookup;
  const whereis = (codeAt: CodeAt): string => `:global.whereis_name({${e.args.map(codeAt).join(', ')}})`;
  const parent = parentOf(file, e);
  const isCompared = parent?.kind === 'binary' && isOneOf(parent.operator, '==', '!=', '===', '!==');
  const [, empty] = (isCompared && bothOrders(parent).find(([, other]) => isEmptyList(other))) || [];
  if (empty) return [rewrite(lookup, whereis), rewrite({ file, e: empty }, () => ':undefined')];
  const matched = parent?.kind === 'match' && isStatement(file, parent) ? pidIn(parent.pattern) : undefined;
  if (parent && matched && !isUnderscored(matched))
    return [rewrite({ file, e: parent }, (codeAt) => `${matched.name} = ${whereis(codeAt)}\ntrue = is_pid(${matched.name})`)];
  const heads = parent?.kind === 'case' && parent.subject === e ? parent.clauses.map((clause) => headOf(lookup, clause)) : [undefined];
  if (heads.every((head) => head !== undefined)) return [rewrite(lookup, whereis), ...heads];
  return [rewrite(lookup, (codeAt) => `for(pid <- [${whereis(codeAt)}], is_pid(pid), do: {pid, nil})`)];
}

function headOf({ file }: At, { patterns, guard }: Clause): Rewrite | undefined {
  const e = patterns[0] as Expr;
  if (guard) return undefined;
  if (isEmptyList(e)) return rewrite({ file, e }, () => ':undefined');
  if (isUnderscored(e)) return rewrite({ file, e }, (codeAt) => codeAt(e));
  const pid = pidIn(e);
  const name = pid && (isUnderscored(pid) ? freshName(file, e, 'pid') : pid.name);
  return name === undefined ? undefined : rewrite({ file, e }, () => `${name} when is_pid(${name})`);
}

/** Returns the variable for the pid, if the pattern matches every result with a process and binds nothing else. */
function pidIn(pattern: Expr): Variable | undefined {
  const [entry, other] = pattern.kind === 'list' && (!pattern.tail || isUnderscored(pattern.tail)) ? pattern.items : [];
  const [pid, value] = isUnderscored(entry) ? [entry, entry] : tupleItems(entry, 2);
  return !other && pid?.kind === 'variable' && (isUnderscored(value) || isAtom(value, 'nil')) ? pid : undefined;
}
