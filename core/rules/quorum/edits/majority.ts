/** Turns the number that is half of a total into its majority. */

import {
  boundIsUsedOnce,
  halfBased,
  isMajorityAfter,
  isOperand,
  isWhole,
  namedValuesIn,
  needsOnly,
  oppositeAtEquality,
  quorumComparisonsIn,
} from '../../../analysis/nodes/quorum';
import type { HalfBased, QuorumComparison } from '../../../analysis/nodes/quorum-comparison';
import { countsNodesWithoutSelf } from '../../../analysis/nodes/visible-nodes';
import { wordsIn, wordsOf } from '../../../analysis/values/name-words';
import { ancestorsOf, type FileFacts, onceFor, parentOf, textOf } from '../../../elixir/facts';
import { children, type Expr } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/edits/basic';
import { codeOf, replaceCode, suggestFix } from '../../../lint/edits/code';
import type { Fix, Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { contains } from '../../../text/positions';
import { usesOfNumber } from './number-uses';

const title = 'Require a majority: more than half';

type Project = ProjectFacts | undefined;

/** None unless every other use of the half is a comparison of the same kind. As an index from zero, for one, it is already right. */
export function majoritySuggestions(file: FileFacts, half: HalfBased | QuorumComparison, project: Project): readonly Suggestion[] {
  const { bound, total } = half;
  if (!contains(bound.range, total.range)) return [];
  const isExceeded = 'expr' in half && mustExceed(half);
  const uses = usesOfNumber(file, bound, project, 'expr' in half ? half.expr : undefined);
  if (uses.some((use) => use !== (isExceeded ? 'exceeded' : 'reached'))) return [];
  const roundsDown =
    bound.kind === 'call' ? /^(?:div|floor_div|bsr)$/.test(bound.name) : bound.kind === 'binary' && bound.operator === '>>>';
  const code = codeOf(file, bound.range);
  if (roundsDown && children(bound)[0] === total && !isExceeded) {
    const text = textOf(file, bound.range);
    if (bound.kind === 'call' && bound.piped) return suggestFix(title, replace(bound.range, text + pipedIncrement(text)));
    return rewritten(file, bound, `${bound.kind === 'call' ? code : `(${code})`} + 1`);
  }
  // In `div(length(peers) + 1, 2)` the one is this node, not a way to round up.
  const addsThisNode = half.needs.length > 1 && [...wordsOf(total)].some((word) => /^(?:peers?|others?|followers?)$/.test(word));
  const size = `${codeOf(file, total.range)}${addsThisNode || countsNodesWithoutSelf(file, total) ? ' + 1' : ''}`;
  return rewritten(file, bound, `div(${size}, 2)${isExceeded ? '' : ' + 1'}`);
}

/** The count has to exceed the number, rather than reach it. */
const mustExceed = ({ operator, refuses }: QuorumComparison): boolean => /^[<>]$/.test(operator) !== refuses;

/** An edit after which exactly a majority is enough: of the quorum's definition where it has a name, else the smallest one. */
export function majorityFix(file: FileFacts, comparison: QuorumComparison, project: Project): Fix | undefined {
  const { operatorRange, bound } = comparison;
  // Code that asks only half of the nodes would never get one answer more.
  if (usesOfNumber(file, bound, project, comparison.expr).some((use) => use === 'other' || use === 'index')) return undefined;
  if (isWhole(bound) && isMajorityAfter(file, comparison, { add: 1 }) && boundIsUsedOnce(file, comparison)) {
    return { title: 'Require one more than half', edits: [insertAt(bound.range.end, ' + 1')] };
  }
  const definition = definitionFix(file, comparison, project);
  if (definition) return definition;
  const operator = oppositeAtEquality(comparison);
  if (operator !== undefined && isMajorityAfter(file, comparison, { operator })) {
    return { title: 'Require more than half', edits: [replace(operatorRange, operator)] };
  }
  return undefined;
}

/** Corrects a named quorum where it is defined, so that every reader gets a majority. Undefined if one of them relies on it being half. */
function definitionFix(file: FileFacts, comparison: QuorumComparison, project: Project): Fix | undefined {
  const { bound, through } = comparison;
  const named = [bound, ...ancestorsOf(file, bound)].map((e) => namedByValue(file).get(e)).find(Boolean);
  const uses = named?.uses() ?? [];
  const half = named && halfBased(file, named.value);
  if (!half || !needsOnly(half, 'half') || !uses.some((use) => through.includes(use))) return undefined;
  const reliesOnHalf = (use: Expr): boolean => {
    const parent = parentOf(file, use);
    const other = parent && comparisonByExpr(file).get(parent);
    return other ? mustExceed(other) || !needsOnly(other, 'half') : isOperand(parent);
  };
  if (mustExceed(comparison) || uses.some(reliesOnHalf)) return undefined;
  const [suggestion] = majoritySuggestions(file, comparison, project);
  return suggestion && { title: 'Define the quorum as more than half', edits: suggestion.edits };
}

/** A value that is called half has to stay half. */
const namedByValue = onceFor(
  (file: FileFacts) => new Map(namedValuesIn(file, (name) => !wordsIn(name).includes('half')).map((named) => [named.value, named])),
);

const comparisonByExpr = onceFor((file: FileFacts) => new Map(quorumComparisonsIn(file).map((other) => [other.expr, other])));

function rewritten(file: FileFacts, { range }: Expr, code: string): readonly Suggestion[] {
  const isCaptured = file.text[range.start - 1] === '&';
  return suggestFix(title, replaceCode(file, range, isCaptured ? `(${code})` : code));
}

/** One more step for a pipeline, on a line of its own where the others are. */
export const pipedIncrement = (pipeline: string): string => `${/\n[ \t]*(?=\|>[^\n]*$)/.exec(pipeline)?.[0] ?? ' '}|> Kernel.+(1)`;
