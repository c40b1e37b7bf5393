/** Heuristics, mostly on names, for whether a comparison with half of a total is a quorum of nodes, and what it counts. */

import { type FileFacts, moduleOf, parentOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { hasAnyEffect } from '../../libraries/functions';
import { definitionOf, dependenciesInFileOf, resultsOf, sameValue } from '../values/data-flow';
import { functionWords, hasWord, wordsOfExprs } from '../values/name-words';
import type { QuorumComparison } from './quorum-comparison';
import { shrinkingSourceOf } from './visible-nodes';

const quorumWord = /^(?:quorum|majority|votes?|elect(?:ed|ion)?|acks?)$/;
const memberWord = /^(?:nodes?|members?|replicas?|cluster|alive|reachable|connected)$/;
const agreementWord =
  /^(?:confirm(?:ed|s|ations?)|acked|acknowledge(?:d|ments)|repl(?:y|ies|ied)|respon(?:ses|ded)|answer(?:s|ed)|success(?:es|ful)?|succeeded|oks?|yes|approv(?:als|ed)|grant(?:s|ed)|accept(?:s|ed)|agree(?:d|ing)|promises|written|writes|healthy|live|up|online|visible|pongs?)$/;
const clusterWord = /^(?:nodes?|replicas?|cluster|peers|servers|voters|acceptors)$/;
const limitWord = /^(?:max|min|limit|target)$/;

/** Whether the names around a comparison suggest a quorum of nodes rather than, say, half of a batch. */
export function isNodeQuorum(file: FileFacts, comparison: QuorumComparison): boolean {
  const { count, total, through, expr } = comparison;
  const counted = wordsOfExprs(count, ...boundExprOf(file, count));
  const totalled = wordsOfExprs(total, ...boundExprOf(file, total));
  const around = functionWords(file, expr);
  if ([counted, totalled, wordsOfExprs(...through), around].some((words) => someWordMatches(words, quorumWord))) return true;
  if (someWordMatches(totalled, limitWord) || someWordMatches(wordsOfExprs(...through), limitWord) || isMinOrMax(file, comparison))
    return false;
  if (choosesLabel(file, comparison)) return false;
  if (someWordMatches(counted, memberWord) && someWordMatches(totalled, memberWord)) return true;
  const asksNodes = dependenciesInFileOf(file, count).some(
    (e) => e.kind === 'call' && (hasAnyEffect(e, 'runs on other nodes') || e.name === 'ping'),
  );
  if (asksNodes) return true;
  const isModuleAboutIt = hasWord(moduleOf(file, expr)?.name ?? '', /^(?:quorum|election|consensus|raft|paxos)$/);
  if (!someWordMatches(counted, agreementWord) && !someWordMatches(counted, memberWord)) return false;
  // A helper's parameter may just be named `n`, so also look at the arguments passed to it.
  const totals = [total, ...through.flatMap((name) => (name.kind === 'call' ? name.args : []))];
  return (
    isModuleAboutIt ||
    totals.some((e) => countsCluster(file, e)) ||
    (someWordMatches(totalled, memberWord) && someWordMatches(counted, /^(?:confirm|ack|grant|promise|pong)/))
  );
}

const countsCluster = (file: FileFacts, total: Expr): boolean =>
  someWordMatches(wordsOfExprs(total, ...boundExprOf(file, total)), clusterWord) || shrinkingSourceOf(file, total) !== undefined;

/** Whether a threshold counts votes or nodes, judging by its name and by the total that it is computed from. */
export const isAboutVotes = (file: FileFacts, name: string, total: Expr): boolean =>
  hasWord(name, quorumWord) || countsCluster(file, total);

/** Whether the comparison is one of several thresholds in a `cond` that only maps the count to an atom. */
function choosesLabel(file: FileFacts, { expr, count, right }: QuorumComparison): boolean {
  const clause = parentOf(file, expr);
  const scale = clause && parentOf(file, clause);
  if (scale?.kind !== 'cond' || !scale.clauses.every(({ body }) => body.kind === 'atom')) return false;
  return scale.clauses.some(
    ({ patterns: [step] }) =>
      step?.kind === 'binary' &&
      [count, expr.kind === 'binary' ? expr.left : count].some((counted) => sameValue(file, step.left, counted)) &&
      !sameValue(file, step.right, right),
  );
}

/** Whether the comparison only picks a minimum or maximum: `if a > b, do: a, else: b`. */
function isMinOrMax(file: FileFacts, { expr, left, right }: QuorumComparison): boolean {
  const parent = parentOf(file, expr);
  if (parent?.kind !== 'if' || parent.condition !== expr) return false;
  const picked = [parent.consequent, parent.alternative].flatMap((branch) => (branch ? resultsOf(branch) : []));
  return [left, right].every((side) => picked.some((result) => sameValue(file, result, side)));
}

/** Returns the expression that a variable was bound to, so that its names count as evidence too. */
function boundExprOf(file: FileFacts, e: Expr): readonly Expr[] {
  const definition = definitionOf(file, e, 1);
  return definition === e || definition.kind === 'case' || definition.kind === 'block' ? [] : [definition];
}

function someWordMatches(words: ReadonlySet<string>, pattern: RegExp): boolean {
  for (const word of words) if (pattern.test(word)) return true;
  return false;
}

const absenceWord =
  /^(?:refus.*|reject.*|den(?:y|ied|ials?)|fail.*|lost|down|dead|nacks?|nays?|errors?|missing|missed|unreach.*|absent|against|suspect.*|timeouts?|bad|unavailable|offline|no)$/;

/** Whether the count is of missing or refusing members. Exactly half of them is enough to block a majority. */
export function countsAbsent(comparison: Pick<QuorumComparison, 'count'>): boolean {
  return someWordMatches(wordsOfExprs(comparison.count), absenceWord);
}
