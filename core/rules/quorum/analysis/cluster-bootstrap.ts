/** Finds code that forms a new cluster when it sees no other node. */

import { stepsMatchedBefore } from '../../../analysis/values/control-dependence';
import { branchesAround, dependenciesOf, precedes } from '../../../analysis/values/data-flow';
import { mayComeFrom } from '../../../analysis/values/origins';
import { callsTo, type FileFacts, type FunctionClause, functionClauseOf, onceFor } from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Expr, isAtom, isEmptyList } from '../../../elixir/ir';
import { hasAnyEffect } from '../../../libraries/functions';
import { clusterStarts } from '../../../libraries/ra';
import { isThisNode } from './claims';
import { timersFor } from './takeovers';

/** A branch that forms a cluster because no other node is visible. */
export interface Bootstrap {
  /** The check for other nodes: an `if` condition, or the value that a `case` or `with` matches. */
  readonly asked: Expr;
  /** The call that forms the cluster. */
  readonly forms: Call;
  /** The sleep or timer that delays the check for other nodes, if any. */
  readonly waits: Call | undefined;
}

/** Returns the file's cluster bootstraps in source order. */
export function bootstrapsIn(file: FileFacts): readonly Bootstrap[] {
  const found = [...file.calls.values()].flat().flatMap((forms) => {
    const asked = formsCluster(forms) && noPeersConditionAround(file, forms);
    return asked ? { asked, forms, waits: waitBefore(file, asked) } : [];
  });
  return found.sort((a, b) => a.asked.range.start - b.asked.range.start || a.forms.id - b.forms.id);
}

function formsCluster(call: Call): boolean {
  const name = `${call.module}.${call.name}`;
  if (clusterStarts.includes(name) || hasAnyEffect(call, 'creates store')) return true;
  // `RaftedValue.start_link/2` forms a cluster when it gets this option.
  return call.args.some((arg) => atomOrTagOf(arg) === 'create_new_consensus_group');
}

/** Returns the innermost condition around the call whose outcome means that no other node is visible. */
function noPeersConditionAround(file: FileFacts, call: Call): Expr | undefined {
  const steps = stepsMatchedBefore(file, call);
  if (steps.some(({ pattern, value }) => isAtom(pattern, 'true') && isSeedNodeCheck(file, value))) return undefined;
  for (const { branch, within } of branchesAround(file, call)) {
    if (branch.kind === 'if' && within === branch.consequent && isSeedNodeCheck(file, branch.condition)) return undefined;
    if (branch.kind === 'if' && impliesNoPeers(file, branch.condition, within === branch.consequent)) return branch.condition;
    if (branch.kind === 'case' && within.kind === 'clause' && matchImpliesNoPeers(file, branch.subject, within.patterns[0]))
      return branch.subject;
  }
  return steps.find(({ pattern, value }) => matchImpliesNoPeers(file, value, pattern))?.value;
}

const matchImpliesNoPeers = (file: FileFacts, value: Expr, pattern: Expr | undefined): boolean =>
  isEmptyList(pattern)
    ? dependsOnVisibleNodes(file, value)
    : pattern?.kind === 'atom' && impliesNoPeers(file, value, pattern.value === 'true');

/** Whether the condition evaluating to `holds` means that no node is visible, or that none answers. */
function impliesNoPeers(file: FileFacts, e: Expr, holds: boolean): boolean {
  if (e.kind === 'unary' && /^(?:not|!)$/.test(e.operator)) return impliesNoPeers(file, e.operand, !holds);
  if (e.kind === 'binary' && /^[!=]==?$/.test(e.operator)) {
    const positive = e.operator.startsWith('=') === holds;
    return positive && isEmptyListOrZero(e.right) && dependsOnVisibleNodes(file, e.left);
  }
  if (e.kind !== 'call' || !e.args[0]) return false;
  if (e.module === 'Enum' && e.name === 'empty?') return holds && dependsOnVisibleNodes(file, e.args[0]);
  return e.module === 'Enum' && e.name === 'any?' && !holds && dependsOnVisibleNodes(file, e.args[0]);
}

/** Matches `node() == seed` with a seed that is not picked from the visible nodes. Only one node can then form the cluster. */
function isSeedNodeCheck(file: FileFacts, e: Expr): boolean {
  if (e.kind !== 'binary' || !/^===?$/.test(e.operator)) return false;
  return (isThisNode(file, e.left) || isThisNode(file, e.right)) && !dependsOnVisibleNodes(file, e);
}

export const isEmptyListOrZero = (e: Expr): boolean => isEmptyList(e) || (e.kind === 'integer' && e.value === 0);

/** Whether a value is computed from the visible nodes. */
const dependsOnVisibleNodes = (file: FileFacts, e: Expr): boolean =>
  [...dependenciesOf(file, e)].some((part) => part.kind === 'call' && mayComeFrom(file, part, 'nodes'));

const sleepsIn = onceFor((clause: FunctionClause, file: FileFacts) => callsTo(file, ['Process.sleep', ':timer.sleep'], clause));

/** Returns the sleep before the check, or the timer whose message triggers the check. */
function waitBefore(file: FileFacts, asked: Expr): Call | undefined {
  const clause = functionClauseOf(file, asked);
  const sleeps = clause ? sleepsIn(clause, file) : [];
  for (const sleep of sleeps) if (precedes(file, sleep, asked)) return sleep;
  const message = clause?.def.name === 'handle_info' ? clause.clause.patterns[0] : undefined;
  return clause && message?.kind === 'atom' ? timersFor(file, clause, message)[0] : undefined;
}
