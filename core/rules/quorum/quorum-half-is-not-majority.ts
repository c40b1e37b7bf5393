import { isNodeQuorum } from '../../analysis/nodes/counted-nodes';
import {
  alwaysRequires,
  describeForMessage,
  halfPattern,
  isOperatorExpr,
  type NamedQuorum,
  namedQuorumsIn,
  quorumComparisonOf,
  quorumComparisonsIn,
  quorumWordParts,
} from '../../analysis/nodes/quorum';
import type { QuorumComparison } from '../../analysis/nodes/quorum-comparison';
import { isNamedAsOthers, quorumCountOf } from '../../analysis/nodes/quorum-count';
import { callingClausesOf, definitionOf } from '../../analysis/values/data-flow';
import { wordsOfExprs } from '../../analysis/values/name-words';
import { codeKeyOf } from '../../analysis/values/same-code';
import {
  addToGroup,
  ancestorPairsOf,
  callsTo,
  type FileFacts,
  type FunctionDef,
  fullNameOf,
  functionClauseOf,
  groupBy,
  onceFor,
  parentOf,
} from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { offering } from '../../lint/edits/attempt';
import type { Context, Finding, RelatedPlace, Rule } from '../../lint/rule';
import { isEnough, isMajorityMinusOne, type JudgedUse, judgeCount, judgeUses, whyHalfIsEnough } from './analysis/half-verdicts';
import { isUseAt } from './analysis/number-uses';
import { majorityFix, majoritySuggestions, strictComparisonSuggestions } from './edits/majority';

export default {
  id: 'quorum-half-is-not-majority',
  summary: 'A quorum check accepts exactly half of the members.',
  category: 'consistency',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'The half is computed elsewhere, or has other uses that a majority could break.',
  triggers: { parts: quorumWordParts, pattern: halfPattern },

  *check(file, context) {
    const comparisons = groupBy(quorumComparisonsIn(file), ({ bound }) => bound);
    for (const comparison of quorumComparisonsIn(file))
      if (comparison.operator !== '==' && alwaysRequires(comparison, 'half')) yield findingAtComparison(file, comparison, context);
    for (const quorum of namedQuorumsIn(file)) {
      const { bound, total, name } = quorum;
      if (isNamedAsQuorum(total) || isNamedAsOthers(name.split('_').slice(-1)) || !alwaysRequires(quorum, 'half')) continue;
      if (comparisons.get(bound)?.some((comparison) => alwaysRequires(comparison, 'half'))) continue;
      const uses = judgeUses(file, quorum, quorum.value, context.project);
      // As an operand the half may be used correctly, as in `count > half`.
      const isOperand = comparisons.has(bound) || quorum.uses().some((use) => isOperatorExpr(parentOf(file, use)));
      if (!isOperand || uses.some(acceptsHalf)) yield findingAtFormula(file, quorum, uses, context);
    }
  },
} satisfies Rule;

const acceptsHalf = ({ verdict }: JudgedUse): boolean => verdict === 'too few';

function findingAtComparison(file: FileFacts, comparison: QuorumComparison, context: Context): Finding {
  const { expr, total, bound, through } = comparison;
  const { range } = expr;
  const doubt = { range, message: mayExcludeSelfMessage, severity: 'info' } as const;
  const excuse = whyNoMajorityIsMeant(file, comparison);
  if (excuse) return { ...doubt, silencedBy: { message: excuse, range } };
  const verdict = judgeCount(file, comparison, quorumCountOf(file, comparison));
  if (isEnough(verdict)) return { ...doubt, silencedBy: { message: whyHalfIsEnough[verdict], range } };
  if (verdict === 'presumed' || commentExcludesSelf(file, expr)) return { ...doubt, strict: verdict === 'presumed' };

  const others = judgeUses(file, comparison, bound, context.project).filter((use) => !isUseAt(file, use, expr));
  const differing = others.filter((use) => !acceptsHalf(use) && (use.comparison || use.verdict === 'more than half'));
  const related = [
    ...(through.length > 0 ? [{ message: 'Half is computed here.', range: bound.range }] : []),
    ...placesOf(file, differing),
  ];
  const fix = majorityFix(file, comparison, context.project);
  return {
    range,
    message: quorumTooSmallMessage(describeForMessage(file, total, 'members')),
    ...(differing.length > 0 && { severity: 'warning', message: differingUsesMessage }),
    ...(related.length > 0 && { related }),
    ...(!fix
      ? offering(() => majoritySuggestions(file, comparison, context.project))
      : mayDependOnTie(file, comparison, context)
        ? { suggestions: () => [{ ...fix, class: 'fix' as const, caveat: 'Check the code that handles a tie.' }] }
        : { fix }),
  };
}

/** Reports a formula whose comparisons, if it has any, are too far away to be read as one expression with it. */
function findingAtFormula(file: FileFacts, quorum: NamedQuorum, uses: readonly JudgedUse[], { project }: Context): Finding {
  const { range } = quorum.value;
  const related = placesOf(file, uses);
  const finding = { range, message: mayExcludeSelfMessage, ...(related.length > 0 && { related }) };
  if (!uses.some(acceptsHalf)) {
    for (const { verdict, at } of uses)
      if (isEnough(verdict)) return { ...finding, silencedBy: { message: whyHalfIsEnough[verdict], range, ...at } };
    if (isMajorityMinusOne(file, quorum) || uses.some(({ verdict }) => verdict === 'presumed'))
      return { ...finding, severity: 'info', strict: true };
  }
  if (uses.every(acceptsHalf)) {
    const message = quorumTooSmallMessage(describeForMessage(file, quorum.total, 'members'));
    return { ...finding, message, ...offering(() => majoritySuggestions(file, quorum, project)) };
  }
  const message = uses.some(({ verdict }) => verdict === 'unclear') ? unclearUseMessage : differingUsesMessage;
  return { ...finding, severity: 'warning', message, suggestions: () => strictComparisonSuggestions(file, quorum.value, uses) };
}

const useMessages = {
  ...whyHalfIsEnough,
  'too few': 'This comparison accepts half.',
  presumed: 'This count may leave out this node.',
  unclear: 'This use could not be judged.',
};

const placesOf = (file: FileFacts, uses: readonly JudgedUse[]): readonly RelatedPlace[] =>
  uses
    .slice(0, 4)
    .flatMap(({ verdict, at }) =>
      at ? { message: useMessages[verdict], range: at.range, ...(at.path !== file.path && { path: at.path }) } : [],
    );

const differingUsesMessage =
  'Quorum of half used in two ways: one comparison accepts half, which both sides of a partition can reach. If it needs a majority, change only that comparison.';
const unclearUseMessage =
  'Quorum of half: this is a majority only if the count must exceed it, or excludes this node. Check each place where it is compared.';
const mayExcludeSelfMessage = 'Quorum of half: this is a majority only if the count excludes this node. Otherwise require `div(n, 2) + 1`.';

function quorumTooSmallMessage(total: string): string {
  return `Quorum too small: half of ${total} is not a majority, so both sides of a partition can reach it. Require \`div(n, 2) + 1\`.`;
}

function whyNoMajorityIsMeant(file: FileFacts, comparison: QuorumComparison): string | undefined {
  const { count, total } = comparison;
  const isTime = count.kind === 'call' && /^(?:DateTime|NaiveDateTime|Time|Date|System)$/.test(count.module ?? '');
  if (isTime || isNamedAsQuorum(total) || !isNodeQuorum(file, comparison)) return 'Nothing shows that this is half of the members.';
  if (subtractsEnough(file, comparison)) return whyHalfIsEnough['more than half'];
  return decidesTies(file, comparison) ? 'The same function also checks for more than half.' : undefined;
}

/** Whether a number is subtracted from the count, so that more than half is needed: `length(votes) - 1 >= half`. */
function subtractsEnough(file: FileFacts, { count, expr, bound }: QuorumComparison): boolean {
  const value = definitionOf(file, count);
  if (value.kind !== 'binary' || value.operator !== '-' || value.right.kind !== 'integer') return false;
  const moved = quorumComparisonOf(file, expr, { add: value.right.value }, bound);
  return !moved || !alwaysRequires(moved, 'half');
}

/** Whether the total is named as a quorum. Half of a quorum, `div(quorum_size(n), 2)`, is not meant to be a majority. */
const isNamedAsQuorum = (total: Expr): boolean => ['quorum', 'majority'].some((word) => wordsOfExprs(total).has(word));

/**
 * Whether other code may depend on the result for exactly half: it runs another test on the votes, or uses the result in a `case` or
 * `cond`.
 */
function mayDependOnTie(file: FileFacts, comparison: QuorumComparison, { project }: Context): boolean {
  const { expr, refuses } = comparison;
  const { testsEquality, byCount, byFunction } = comparisonIndexOf(file);
  const neighbours = [byCount.get(countKeyOf(comparison)), ...[...functionAndCallersOf(file, expr)].map((def) => byFunction.get(def))];
  const differs = (other: QuorumComparison): boolean => other.refuses !== refuses || !alwaysRequires(other, 'half');
  if (testsEquality || neighbours.some((group) => group?.some(differs))) return true;
  const def = functionClauseOf(file, expr)?.def;
  const name = def ? fullNameOf(def) : '';
  if ([expr, ...callsTo(file, [name])].some((answer) => isTestedByCaseOrCond(file, answer))) return true;
  return (
    project?.code.gatherCalling(name, tieSensitiveCalleesIn).some(({ path, names }) => path !== file.path && names.includes(name)) ?? false
  );
}

/**
 * Returns the called functions whose result selects a `case` or `cond` branch, or all of them if the file has its own quorum comparison.
 */
function tieSensitiveCalleesIn(file: FileFacts) {
  const counts = quorumComparisonsIn(file).length > 0;
  const names = [...file.calls].flatMap(([name, calls]) => (counts || calls.some((call) => isTestedByCaseOrCond(file, call)) ? name : []));
  return [{ path: file.path, names }];
}

/** Whether the value is part of a `cond` condition or a `case` subject. */
function isTestedByCaseOrCond(file: FileFacts, answer: Expr): boolean {
  for (const [e, below] of ancestorPairsOf(file, answer)) {
    if (e.kind === 'clause' && e.body === below) return false;
    if (e.kind === 'cond' || e.kind === 'case') return true;
  }
  return false;
}

/** Whether a comment on this line or the one above states that the count excludes this node. */
function commentExcludesSelf(file: FileFacts, e: Expr): boolean {
  const lineStart = file.text.lastIndexOf('\n', e.range.start - 1);
  const above = file.text.lastIndexOf('\n', lineStart - 1);
  const next = file.text.indexOf('\n', e.range.end);
  const end = next < 0 ? file.text.length : next;
  return file.comments.some(
    ({ range, text }) =>
      range.start > above &&
      range.end <= end &&
      /\b(?:exclud\w+|without|besides|plus|except|not counting)\b.{0,200}\b(?:self|itself|us|leader|me|this node)\b/i.test(text),
  );
}

/** Whether a function that uses this comparison also tests the same count for a majority, and so handles ties on purpose. */
function decidesTies(file: FileFacts, comparison: QuorumComparison): boolean {
  const isMajority = (other: QuorumComparison) => alwaysRequires(other, 'majority') && countKeyOf(other) === countKeyOf(comparison);
  return [...functionAndCallersOf(file, comparison.expr)].some((def) => comparisonIndexOf(file).byFunction.get(def)?.some(isMajority));
}

/** Equal for comparisons that are written with the same count and total. */
const countKeyOf = onceFor(({ count, total }: QuorumComparison): string => codeKeyOf(count) + codeKeyOf(total));

/** Groups the comparisons by what they count, and by the functions that use them directly or through a call. */
const comparisonIndexOf = onceFor((file: FileFacts) => {
  const all = quorumComparisonsIn(file);
  const byFunction = new Map<FunctionDef | undefined, QuorumComparison[]>();
  for (const comparison of all) for (const def of functionAndCallersOf(file, comparison.expr)) addToGroup(byFunction, def, comparison);
  return { testsEquality: all.some(({ operator }) => operator === '=='), byCount: groupBy(all, countKeyOf), byFunction };
});

/** Returns the function that contains `e`, and its callers. */
function functionAndCallersOf(file: FileFacts, e: Expr): ReadonlySet<FunctionDef | undefined> {
  const def = functionClauseOf(file, e)?.def;
  return new Set([def, ...(def ? callingClausesOf(file, def).map((caller) => caller.def) : [])]);
}
