/** The hover for a quorum calculation or comparison: a table of the majority and tolerated failures per cluster size. */

import { countsAbsent, isNodeQuorum } from '../analysis/nodes/counted-nodes';
import { actualTotal, alwaysRequires, describeForMessage, namedQuorumsIn, quorumComparisonsIn } from '../analysis/nodes/quorum';
import type { HalfThreshold, QuorumRequirement } from '../analysis/nodes/quorum-comparison';
import { visibleNodeCountOriginsOf } from '../analysis/nodes/visible-nodes';
import { numberOf } from '../analysis/values/evaluation/evaluate';
import { type FileFacts, parentOf } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { isValidClusterSize, type QuorumRow, quorumTable, visibleNodesCaveat } from '../libraries/quorum';
import type { ProjectFacts } from '../project/project';
import { codeSpan } from '../text/markdown';
import type { Range } from '../text/positions';
import type { Lesson } from './lesson';

/** Typical numbers of voters, which the table always includes. */
const typicalClusterSizes: readonly number[] = [2, 3, 4, 5, 6, 7];

interface Quorum {
  readonly range: Range;
  readonly half: HalfThreshold;
  /** The threshold that the quorum requires. Undefined if it is uncertain, or if the code counts failures instead of votes. */
  readonly need?: QuorumRequirement;
}

/** Returns the hover for the quorum at `offset`, if there is one. */
export function quorumLessonAt(file: FileFacts, offset: number, project: ProjectFacts | undefined): Lesson | undefined {
  const quorum = quorumAt(file, offset);
  if (!quorum) return undefined;
  const total = actualTotal(file, quorum.half);
  const sizes = sizesOf(file, total, project);
  const rows = quorumTable([...new Set([...typicalClusterSizes, ...sizes.keys()])].sort((a, b) => a - b));
  const marked = rows.filter((row) => sizes.has(row.n));
  const parts = [
    `**Quorum** of ${describeForMessage(file, total, 'cluster')}${verdictOn(file, total, quorum)}`,
    table(rows, sizes),
    ...marked.flatMap(({ n, note }) => (note === '' ? [] : [`${n}: ${note}`])),
    visibleNodesCaveat,
  ];
  return {
    range: quorum.range,
    text: parts.join('\n\n'),
    rules: [quorum.need ? ruleIdByThreshold[quorum.need] : ruleIdByThreshold.majority],
  };
}

/**
 * Returns a remark if the quorum counts the visible nodes or requires a majority, and an empty string otherwise. Other thresholds are left
 * to the rules, since their correctness depends on what is counted.
 */
function verdictOn(file: FileFacts, total: Expr, { need }: Quorum): string {
  if (visibleNodeCountOriginsOf(file, total).length > 0)
    return ': this counts the visible nodes, so each side of a partition has its own quorum.';
  return need === 'majority' ? ': this requires a majority, so at most one side of a partition has a quorum.' : '';
}

const ruleIdByThreshold: Readonly<Record<QuorumRequirement, string>> = {
  majority: 'quorum-from-visible-nodes',
  half: 'quorum-half-is-not-majority',
  over: 'quorum-over-strict',
};

function quorumAt(file: FileFacts, offset: number): Quorum | undefined {
  const holds = ({ start, end }: Range): boolean => start <= offset && offset <= end;
  const comparisons = quorumComparisonsIn(file);
  const comparedAt = (at: 'expr' | 'bound'): Quorum | undefined => {
    const found = comparisons.find((comparison) => holds(comparison[at].range) && isNodeQuorum(file, comparison));
    return found && { range: found[at].range, half: found, ...(countsAbsent(found) ? {} : certainRequirementOf(found)) };
  };
  const namedHere = (): Quorum | undefined => {
    const found = namedQuorumsIn(file).find(({ value }) => holds(enclosingAssignment(file, value).range));
    return found && { range: enclosingAssignment(file, found.value).range, half: found, ...certainRequirementOf(found) };
  };
  return comparedAt('expr') ?? namedHere() ?? comparedAt('bound');
}

function certainRequirementOf(half: HalfThreshold): { readonly need?: QuorumRequirement } {
  const [need] = half.needs;
  return need !== undefined && alwaysRequires(half, need) ? { need } : {};
}

/** Widens a value to the assignment, pair or attribute that names it, such as `quorum = div(n, 2) + 1`. */
function enclosingAssignment(file: FileFacts, value: Expr): Expr {
  const parent = parentOf(file, value);
  return parent?.kind === 'match' || parent?.kind === 'pair' || parent?.kind === 'attribute-write' ? parent : value;
}

/**
 * Maps the project's cluster sizes to a label for their source. Prefers a number in the code, then the declared cluster size, then replica
 * counts.
 */
function sizesOf(file: FileFacts, total: Expr, project: ProjectFacts | undefined): ReadonlyMap<number, string> {
  const written = numberOf(file, total);
  if (written !== undefined && isValidClusterSize(written)) return new Map([[written, 'written here']]);
  const known = project?.clusterSize;
  if (known) return new Map([[known.size, `this project: ${codeSpan(known.path)}`]]);
  const several = (project?.replicas ?? []).filter(({ count }) => count > 1);
  return new Map(several.map(({ count, path }) => [count, `this project: ${codeSpan(path)}`]));
}

function table(rows: readonly QuorumRow[], sizes: ReadonlyMap<number, string>): string {
  const line = ({ n, majority, tolerated }: QuorumRow): string => {
    const cells = [n, majority, tolerated].map(String);
    const said = sizes.get(n);
    return said === undefined
      ? `| ${cells.join(' | ')} | |`
      : `| ${cells.map((cell) => `**${cell}**`).join(' | ')} | ← ${said.replaceAll('|', '\\|')} |`;
  };
  return ['| Members | Majority | Tolerated failures | |', '| ---: | ---: | ---: | --- |', ...rows.map(line)].join('\n');
}
