/** Edits that change a quorum from half of a total to a majority. */

import {
  alwaysRequires,
  boundIsUsedOnce,
  canAppendPlusOne,
  halfThresholdOf,
  isMajorityAfter,
  isOperatorExpr,
  namedValuesIn,
  operatorWithOppositeStrictness,
  quorumComparisonsIn,
} from '../../../analysis/nodes/quorum';
import type { HalfThreshold, QuorumComparison } from '../../../analysis/nodes/quorum-comparison';
import { countsNodesWithoutSelf } from '../../../analysis/nodes/visible-nodes';
import { splitIntoWords, wordsOfExprs } from '../../../analysis/values/name-words';
import { ancestorsOf, type FileFacts, onceFor, parentOf, textOf } from '../../../elixir/facts';
import { children, type Expr } from '../../../elixir/ir';
import { type Attempt, isReason, noEdit } from '../../../lint/edits/attempt';
import { insertAt, replace } from '../../../lint/edits/basic';
import { codeOf, replaceCode, suggestFix } from '../../../lint/edits/code';
import type { Fix, Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { contains } from '../../../text/positions';
import { type JudgedUse, judgeUses } from '../analysis/half-verdicts';
import { isUseAt, usesOfNumber } from '../analysis/number-uses';

const majorityTitle = 'Require a majority: more than half';

type Project = ProjectFacts | undefined;

/**
 * Suggests a majority only if every other use of the half is the same kind of comparison. As a zero-based index, for example, half is
 * already correct.
 */
export function majoritySuggestions(file: FileFacts, half: HalfThreshold | QuorumComparison, project: Project): Attempt {
  const { bound, total } = half;
  if (!contains(bound.range, total.range)) return noEdit('The half is computed apart from the comparison, and may have other uses.', total);
  const isExceeded = 'expr' in half && mustExceed(half);
  const uses = judgeUses(file, half, bound, project).filter((use) => !('expr' in half && isUseAt(file, use, half.expr)));
  const other = uses.find(({ kind, verdict }) => verdict !== 'too few' || kind !== (isExceeded ? 'exceeded' : 'reached'));
  if (other) return other.at ? noEdit('This also uses the half, and may be wrong with one more.', other.at) : [];
  const roundsDown =
    bound.kind === 'call' ? /^(?:div|floor_div|bsr)$/.test(bound.name) : bound.kind === 'binary' && bound.operator === '>>>';
  const code = codeOf(file, bound.range);
  if (roundsDown && children(bound)[0] === total && !isExceeded) {
    const text = textOf(file, bound.range);
    if (bound.kind === 'call' && bound.piped) return suggestFix(majorityTitle, replace(bound.range, text + pipedIncrement(text)));
    return suggestReplacement(file, bound, `${bound.kind === 'call' ? code : `(${code})`} + 1`);
  }
  // In `div(length(peers) + 1, 2)`, the `+ 1` counts this node and is not there to round up.
  const addsThisNode = half.needs.length > 1 && [...wordsOfExprs(total)].some((word) => /^(?:peers?|others?|followers?)$/.test(word));
  const size = `${codeOf(file, total.range)}${addsThisNode || countsNodesWithoutSelf(file, total) ? ' + 1' : ''}`;
  return suggestReplacement(file, bound, `div(${size}, 2)${isExceeded ? '' : ' + 1'}`);
}

/** Makes the comparisons that accept half strict, for a formula that its other uses need as it is. */
export function strictComparisonSuggestions(file: FileFacts, formula: Expr, uses: readonly JudgedUse[]): readonly Suggestion[] {
  const exceeded = halfThresholdOf(file, formula, '>');
  if (!exceeded || !alwaysRequires(exceeded, 'majority') || uses.some(({ verdict }) => verdict === 'unclear')) return [];
  const edits = uses.flatMap(({ verdict, comparison, at }) => {
    const operator = verdict === 'too few' && comparison && operatorWithOppositeStrictness(comparison);
    return operator && at ? { ...replace(comparison.operatorRange, operator), ...(at.path !== file.path && { path: at.path }) } : [];
  });
  return edits.length > 0 ? suggestFix('Require more than half in the comparison', ...edits) : [];
}

/** Whether the count has to exceed the threshold, rather than reach it. */
const mustExceed = ({ operator, refuses }: QuorumComparison): boolean => /^[<>]$/.test(operator) !== refuses;

/**
 * Returns a fix that requires exactly a majority. It changes the quorum's definition if possible, and otherwise the comparison operator.
 */
export function majorityFix(file: FileFacts, comparison: QuorumComparison, project: Project): Fix | undefined {
  const { operatorRange, bound } = comparison;
  // Give up if the threshold has other uses: it may also limit how many nodes are asked, so that the extra reply would never arrive.
  if (usesOfNumber(file, bound, project, comparison.expr).some((use) => use === 'other' || use === 'index')) return undefined;
  if (canAppendPlusOne(bound) && isMajorityAfter(file, comparison, { add: 1 }) && boundIsUsedOnce(file, comparison)) {
    return { title: 'Require one more than half', edits: [insertAt(bound.range.end, ' + 1')] };
  }
  const definition = definitionFix(file, comparison, project);
  if (definition) return definition;
  const operator = operatorWithOppositeStrictness(comparison);
  if (operator !== undefined && isMajorityAfter(file, comparison, { operator })) {
    return { title: 'Require more than half', edits: [replace(operatorRange, operator)] };
  }
  return undefined;
}

/** Corrects a named quorum where it is defined, so that every reader gets a majority. Undefined if one of them relies on it being half. */
function definitionFix(file: FileFacts, comparison: QuorumComparison, project: Project): Fix | undefined {
  const { bound, through } = comparison;
  const named = [bound, ...ancestorsOf(file, bound)].map((e) => namedDefinitionByValue(file).get(e)).find(Boolean);
  const uses = named?.uses() ?? [];
  const half = named && halfThresholdOf(file, named.value);
  if (!half || !alwaysRequires(half, 'half') || !uses.some((use) => through.includes(use))) return undefined;
  const reliesOnHalf = (use: Expr): boolean => {
    const parent = parentOf(file, use);
    const other = parent && comparisonByExpr(file).get(parent);
    return other ? mustExceed(other) || !alwaysRequires(other, 'half') : isOperatorExpr(parent);
  };
  if (mustExceed(comparison) || uses.some(reliesOnHalf)) return undefined;
  const outcome = majoritySuggestions(file, comparison, project);
  const [suggestion] = isReason(outcome) ? [] : outcome;
  return suggestion && { title: 'Define the quorum as more than half', edits: suggestion.edits };
}

/** Maps a value to its named definition. Skips names that contain "half", whose value must stay a half. */
const namedDefinitionByValue = onceFor(
  (file: FileFacts) => new Map(namedValuesIn(file, (name) => !splitIntoWords(name).includes('half')).map((named) => [named.value, named])),
);

const comparisonByExpr = onceFor((file: FileFacts) => new Map(quorumComparisonsIn(file).map((other) => [other.expr, other])));

function suggestReplacement(file: FileFacts, { range }: Expr, code: string): readonly Suggestion[] {
  const isCaptured = file.text[range.start - 1] === '&';
  return suggestFix(majorityTitle, replaceCode(file, range, isCaptured ? `(${code})` : code));
}

/** Returns `|> Kernel.+(1)` to append to a pipeline, on a new line if its last step is on one. */
export const pipedIncrement = (pipeline: string): string => `${/\n[ \t]*(?=\|>[^\n]*$)/.exec(pipeline)?.[0] ?? ' '}|> Kernel.+(1)`;
