import { countsAbsent, isNodeQuorum } from '../../analysis/nodes/counted-nodes';
import {
  alwaysRequires,
  describeForMessage,
  halfPattern,
  isOperatorExpr,
  namedQuorumsIn,
  quorumComparisonsIn,
  quorumWordParts,
} from '../../analysis/nodes/quorum';
import type { QuorumComparison } from '../../analysis/nodes/quorum-comparison';
import { callingClausesOf, resultsOf } from '../../analysis/values/data-flow';
import { wordsOfExprs } from '../../analysis/values/name-words';
import { originsOf } from '../../analysis/values/origins';
import {
  ancestorPairsOf,
  callsTo,
  type FileFacts,
  type FunctionDef,
  fullNameOf,
  functionClauseOf,
  parentOf,
  textOf,
} from '../../elixir/facts';
import { type Expr, isAtom } from '../../elixir/ir';
import type { Context, Rule } from '../../lint/rule';
import { majorityFix, majoritySuggestions } from './edits/majority';
import { usesOfNumber } from './edits/number-uses';

export default {
  id: 'quorum-half-is-not-majority',
  summary: 'A quorum check accepts exactly half of the members.',
  category: 'consistency',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  triggers: { parts: quorumWordParts, pattern: halfPattern },

  *check(file, context) {
    const compared = new Set<number>();
    for (const comparison of quorumComparisonsIn(file)) {
      compared.add(comparison.bound.id);
      const { expr, operator, total, bound, through } = comparison;
      if (operator === '==' || !alwaysRequires(comparison, 'half')) continue;
      const excuse = whyHalfIsEnough(file, comparison);
      const namesOthers = [...wordsOfExprs(comparison.count, ...through)].some((word) => otherNodesWordPattern.test(word));
      if (excuse || namesOthers || commentExcludesSelf(file, expr)) {
        const silencedBy = excuse ? { message: excuse, range: expr.range } : undefined;
        yield { range: expr.range, message: mayExcludeSelfMessage, severity: 'info', strict: namesOthers, silencedBy };
        continue;
      }
      const fix = majorityFix(file, comparison, context.project);
      yield {
        range: expr.range,
        message: quorumTooSmallMessage(describeForMessage(file, total, 'members')),
        ...(through.length > 0 && { related: [{ message: 'Half is computed here.', range: bound.range }] }),
        ...(!fix
          ? { suggestions: () => majoritySuggestions(file, comparison, context.project) }
          : mayDependOnTie(file, comparison, context)
            ? { suggestions: () => [{ ...fix, class: 'fix' as const, caveat: 'Check the code that handles a tie.' }] }
            : { fix }),
      };
    }
    for (const quorum of namedQuorumsIn(file)) {
      const { bound, total, name, value } = quorum;
      if (
        compared.has(bound.id) ||
        isNamedAsQuorum(total) ||
        otherNodesWordPattern.test(name.split('_').at(-1) ?? '') ||
        !alwaysRequires(quorum, 'half')
      )
        continue;
      // As an operand the half may be used correctly, as in `count > half`.
      if (quorum.uses().some((use) => isOperatorExpr(parentOf(file, use)))) continue;
      const message = quorumTooSmallMessage(describeForMessage(file, total, 'members'));
      const uses = usesOfNumber(file, bound, context.project);
      const isIndex = uses.includes('index') && !uses.includes('reached');
      const silencedBy = isIndex ? { message: 'The half is used as an index, and not as a count.', range: bound.range } : undefined;
      yield { range: value.range, message, silencedBy, suggestions: () => majoritySuggestions(file, quorum, context.project) };
    }
  },
} satisfies Rule;

const mayExcludeSelfMessage = 'Quorum of half: this is a majority only if the count excludes this node. Otherwise require `div(n, 2) + 1`.';

function quorumTooSmallMessage(total: string): string {
  return `Quorum too small: half of ${total} is not a majority, so both sides of a partition can reach it. Require \`div(n, 2) + 1\`.`;
}

function whyHalfIsEnough(file: FileFacts, comparison: QuorumComparison): string | undefined {
  const { count, total } = comparison;
  const isTime = count.kind === 'call' && /^(?:DateTime|NaiveDateTime|Time|Date|System)$/.test(count.module ?? '');
  if (isTime || isNamedAsQuorum(total) || !isNodeQuorum(file, comparison)) return 'Nothing shows that this is half of the members.';
  if (countsAbsent(comparison) || halfLeadsToError(file, comparison)) return 'Reaching half only blocks the step.';
  if (originsOf(file, count).some((origin) => origin.kind === 'nodes' && !origin.self)) return 'The count leaves out this node.';
  return decidesTies(file, comparison) ? 'The same function also checks for more than half.' : undefined;
}

/** Whether the total is named as a quorum. Half of a quorum, `div(quorum_size(n), 2)`, is not meant to be a majority. */
const isNamedAsQuorum = (total: Expr): boolean => ['quorum', 'majority'].some((word) => wordsOfExprs(total).has(word));

/** Whether reaching half only leads to an error. Requiring more would then let both sides of a tie proceed. */
function halfLeadsToError(file: FileFacts, { expr, refuses }: QuorumComparison): boolean {
  const parent = parentOf(file, expr);
  if (parent?.kind === 'if' && parent.condition === expr) return alwaysFails(refuses ? parent.alternative : parent.consequent);
  return parent?.kind === 'clause' && !refuses && alwaysFails(parent.body);
}

function alwaysFails(branch: Expr | undefined): boolean {
  const ends = branch ? resultsOf(branch).map((end) => (end.kind === 'tuple' ? end.items[0] : end)) : [undefined];
  return ends.every((end) => isAtom(end, 'error') || (end?.kind === 'call' && end.name === 'raise'));
}

/**
 * Whether other code may depend on the result for exactly half: it runs another test on the votes, or uses the result in a `case` or
 * `cond`.
 */
function mayDependOnTie(file: FileFacts, comparison: QuorumComparison, { project }: Context): boolean {
  const { expr, refuses } = comparison;
  for (const other of quorumComparisonsIn(file)) {
    if (other.operator === '==') return true;
    const isAlike = other.refuses === refuses && alwaysRequires(other, 'half');
    if (!isAlike && (countsTheSame(file, other, comparison) || areUsedBySameFunction(file, other, comparison))) return true;
  }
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

/**
 * Matches words that suggest a count without this node, for which half is enough. Such a comparison is reported only in strict mode, and a
 * quorum with such a name is skipped.
 */
const otherNodesWordPattern = /^(?:followers?|others?|remotes?|peers?|neighbou?rs?|rest|backups?|slaves?)$/;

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
  return quorumComparisonsIn(file).some(
    (other) =>
      alwaysRequires(other, 'majority') && countsTheSame(file, other, comparison) && areUsedBySameFunction(file, other, comparison),
  );
}

/** Whether two comparisons are written with the same count and total. */
function countsTheSame(file: FileFacts, one: QuorumComparison, other: QuorumComparison): boolean {
  const written = ({ count, total }: QuorumComparison): string => `${textOf(file, count.range)} ${textOf(file, total.range)}`;
  return written(one) === written(other);
}

/** Whether one function uses both comparisons, directly or through a call. */
function areUsedBySameFunction(file: FileFacts, one: QuorumComparison, other: QuorumComparison): boolean {
  const asking = functionAndCallersOf(file, one.expr);
  return [...functionAndCallersOf(file, other.expr)].some((def) => asking.has(def));
}

/** Returns the function that contains `e`, and its callers. */
function functionAndCallersOf(file: FileFacts, e: Expr): ReadonlySet<FunctionDef | undefined> {
  const def = functionClauseOf(file, e)?.def;
  return new Set([def, ...(def ? callingClausesOf(file, def).map((caller) => caller.def) : [])]);
}
