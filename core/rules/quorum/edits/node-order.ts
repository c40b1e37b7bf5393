/** Suggestions that require a majority of the configured nodes before a leader is picked from the visible ones. */

import { shrinkageOf } from '../../../analysis/nodes/visible-nodes';
import { bindingOf, bindingsUsedIn, usesOf } from '../../../analysis/values/bindings';
import { precedes } from '../../../analysis/values/data-flow';
import { isLogged } from '../../../analysis/values/logging';
import { statementOf } from '../../../analysis/values/result-branches';
import { enclosing, type FileFacts, functionClauseOf, isInGuard, moduleOf, parentOf } from '../../../elixir/facts';
import { type Case, calledName, type Expr } from '../../../elixir/ir';
import { withConflicts } from '../../../lint/conflicts';
import { type Attempt, isReason, noEdit } from '../../../lint/edits/attempt';
import { insertAt } from '../../../lint/edits/basic';
import { codeOf, doBlock, indented, replaceCode } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import type { ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';
import type { TextEdit } from '../../../text/positions';
import { claimsRunBy, isThisNode } from '../analysis/claims';
import { type NodePick, usesConnectedNodesVariable } from '../analysis/election';
import { losesMembers } from '../analysis/shrinking-members';
import { mayRunOnLeader, stepsDownIn } from '../analysis/step-downs';
import { siteLeadingToClaim, type Takeover, takeoverReasonOf, takeoversIn } from '../analysis/takeovers';
import { electorateSizeAt, generateQuorumCheck, labelWithCaveats, probeDelayCaveat, suggestWithClusterSize } from './cluster-size';
import { leaderReaderConflicts } from './leader-readers';
import { electsOnlyOnce, isWrittenAsRole, recheckOf, storedElsewhereConflicts, storedRoleWritesOf } from './stored-leader';
import { takeoverSuggestions } from './takeover';

type Project = ProjectFacts | undefined;

/** Suggests adding a quorum check through `edit`. Not offered if the result is stored and no timer can check it again. */
function suggestQuorumCheck(
  file: FileFacts,
  at: Expr,
  pick: NodePick,
  project: Project,
  edit: (check: string) => TextEdit | undefined,
): Attempt {
  const size = electorateSizeAt(file, at, project);
  if (isReason(size)) return size;
  const isKeptByModule = losesMembers(file, pick.collection);
  // If the module has its own candidate list, count only those nodes.
  const members = isKeptByModule || shrinkageOf(file, pick.collection)?.found === 'probed' ? pick.collection : undefined;
  const isInScope = (e: Expr): boolean =>
    functionClauseOf(file, e) === functionClauseOf(file, at) && bindingsUsedIn(file, e).every((binding) => precedes(file, binding.at, at));
  if (members && !isInScope(members)) return noEdit('These candidates are not in scope where the edit would count them.', members);
  const hasReplies = members !== undefined && !isKeptByModule;
  const quorum = generateQuorumCheck(file, at, size, { takesNodes: members !== undefined, hasReplies, mayExist: true });
  // Probe the nodes too: the module's own list keeps a silent node for as long as `Node.list/0` does.
  const checks = [quorum.call(members && codeOf(file, members.range)), ...(isKeptByModule ? [quorum.call()] : [])];
  const gate = edit(checks.join(' and '));
  if (!gate) return noEdit('A call cannot be added to this test: it is in a guard or a pipeline, or has no clause to fall through to.', at);
  const helpers = quorum.isDefined ? [] : [addFunction(file, at, `# Only one side of a partition has a majority.\n${quorum.definition}`)];
  const stored = storedRoleWritesOf(file, at);
  // A check that runs only at boot would always fail, because a node starts without its peers.
  if (stored.length === 0 && !mayRunOnLeader(file, at) && !takeoverReasonOf(file, at)) return noEdit(electsOnlyOnce, at);
  const again = isKeptByModule && 'Elect again whenever a node joins, or there is no leader after a partition.';
  const recheck = recheckOf(file, at, gate, stored);
  if (isReason(recheck)) return recheck;
  const overlap = stored.length > 0 ? 'Two leaders can overlap until the next check.' : 'Check the role before each job.';
  const title = labelWithCaveats('Lead only while a majority replies', overlap, again, !hasReplies && probeDelayCaveat);
  const conflicts = [...recheck.conflicts, ...storedElsewhereConflicts(file, at, project)];
  return withConflicts(conflicts, suggestWithClusterSize(size, title, gate, ...recheck.edits, ...helpers));
}

/** Suggests a quorum check for `node() == hd(nodes)`, `Enum.all?(nodes, &(&1 > node()))` or an equivalent `case`. */
export function firstNodeSuggestions(file: FileFacts, e: Expr, pick: NodePick, project: Project): Attempt {
  // If the test leads to a takeover, the edit must also add a step-down.
  const takeover = takeoverDecidedBy(file, e);
  if (takeover) return takeoverSuggestions(file, takeover, project);
  const isNegated = e.kind === 'binary' ? e.operator.startsWith('!') : calledName(e) === 'Enum.any?';
  return suggestQuorumCheck(file, e, pick, project, (check) =>
    e.kind === 'case' ? guardedCase(file, e, check) : guardedTest(file, e, isNegated, check),
  );
}

/** Adds the quorum check to a test that is true on the leader, or on the other nodes if `isNegated`. */
function guardedTest(file: FileFacts, e: Expr, isNegated: boolean, check: string): TextEdit | undefined {
  const parent = parentOf(file, e);
  if (parent?.kind === 'unary' && isOneOf(parent.operator, 'not', '!')) return guardedTest(file, parent, !isNegated, check);
  const isPipedOn = parent?.kind === 'call' && parent.piped && parent.args[0] === e;
  if (isInGuard(file, e) || (e.kind === 'call' && (!e.parens || isPipedOn))) return undefined;
  const [operator, operand] = isNegated ? ['or', check.includes(' and ') ? `not (${check})` : `not ${check}`] : ['and', check];
  const test = codeOf(file, e.range);
  // The test comes first, so that only the picked node probes the others. A pipeline of several lines is readable only at the end.
  const isPipeline = e.kind === 'call' && e.piped && test.includes('\n');
  const code = isPipeline ? `${operand} ${operator}${indented(`\n${test}`, '  ')}` : `${test} ${operator} ${operand}`;
  // An operand in parentheses ends before its parent does.
  const isBare = parent?.kind === 'binary' && (parent.range.start === e.range.start || parent.range.end === e.range.end);
  return replaceCode(file, e.range, isBare && parent.operator !== operator ? `(${code})` : code);
}

/**
 * Adds the quorum check as a `when` guard, through a variable because guards cannot call it. Requires a later clause to fall through to.
 */
function guardedCase(file: FileFacts, e: Case, check: string): TextEdit | undefined {
  const index = e.clauses.findIndex(({ patterns: [pattern] }) => pattern?.kind === 'list' && pattern.items[0]?.kind === 'unary');
  const { patterns: [pattern] = [], guard } = e.clauses[index] ?? {};
  if (!pattern || guard || index === e.clauses.length - 1) return undefined;
  const [name, { range }] = [freshName(file, e, 'has_quorum'), statementOf(file, e)];
  return replaceCode(file, range, `${name} = ${check}\n\n${codeOf(file, range, [insertAt(pattern.range.end, ` when ${name}`)])}`);
}

/** Suggests a quorum check for a value that is computed from the pick: the leader's name, or `… |> Kernel.==(node())`. */
export function pickedValueSuggestions(file: FileFacts, value: Expr, pick: NodePick, project: Project): Attempt {
  if (usesConnectedNodesVariable(pick.collection))
    return noEdit('A caller supplies these nodes, so the majority has to be required there.', pick.collection);
  const isComparison = value.kind === 'call' && /^===?$/.test(value.name) && value.args.some((arg) => isThisNode(file, arg));
  if (!isComparison) return leaderNameSuggestions(file, pick, project);
  const code = codeOf(file, value.range);
  const operand = code.includes('\n') ? indented(`\n${code}`, '  ') : ` ${code}`;
  return suggestQuorumCheck(file, value, pick, project, (check) => replaceCode(file, value.range, `${check} and${operand}`));
}

/** Suggests that the leader's name is `nil` without a majority. Each reader that needs a name is a conflict. */
export function leaderNameSuggestions(file: FileFacts, pick: NodePick, project: Project): Attempt {
  const binding = bindingOf(file, pick.at);
  const [at = pick.at, other] = binding ? usesOf(file, binding).filter((use) => !isLogged(file, use)) : [];
  if (other) return noEdit('The leader is bound by a pattern and used more than once; the edit needs one expression that picks it.', other);
  const outcome = suggestQuorumCheck(file, at, pick, project, (check) =>
    isInGuard(file, at) ? undefined : replaceCode(file, at.range, nameIfQuorum(file, at, check)),
  );
  if (isReason(outcome)) return outcome;
  const stored = storedRoleWritesOf(file, at).filter(({ value }) => value === at);
  return withConflicts(leaderReaderConflicts(file, at, stored, project), outcome);
}

const isKeywordBody = (file: FileFacts, { range }: Expr): boolean => file.text.slice(0, range.start).trimEnd().endsWith('do:');

function nameIfQuorum(file: FileFacts, name: Expr, check: string): string {
  const code = codeOf(file, name.range);
  if (code.includes('\n')) return doBlock(`if ${check}`, code);
  const parent = parentOf(file, name);
  return isOneOf(parent?.kind, 'match', 'block') || (parent?.kind === 'clause' && !isKeywordBody(file, name))
    ? `if ${check}, do: ${code}`
    : `if(${check}, do: ${code})`;
}

/** Returns the takeover that the comparison's branches run, directly or through local functions. */
function takeoverDecidedBy(file: FileFacts, e: Expr): Takeover | undefined {
  const branch = e.kind === 'case' ? e : enclosing(file, e, 'if', 'cond');
  const claims = branch ? claimsRunBy(file, branch) : [];
  const known = takeoversIn(file).find(({ claim }) => claims.includes(claim));
  const [claim] = claims;
  if (known || !branch || !claim || !moduleOf(file, e)?.behaviours.includes('GenServer')) return known;
  const site = siteLeadingToClaim(file, branch, claim);
  return site && !isWrittenAsRole(file, e) && !stepsDownIn(file, branch, claim) ? { claim, site, reason: e } : undefined;
}
