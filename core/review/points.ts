/** The answers and bullet points of a review, and helpers that turn findings into points. */

import { groupBy } from '../elixir/facts';
import type { Severity } from '../lint/rule';
import { countWithNoun } from '../text/words';
import type { FileLine } from './analysed-project';
import type { ReviewedPart, ReviewFinding } from './facts';

export interface Answer {
  readonly id:
    | 'consistency-model'
    | 'clustering-strategy'
    | 'failure-modes'
    | 'split-brain-risk'
    | 'recommendations'
    | 'things-to-check'
    | 'scope'
    | 'unchecked';
  readonly title: string;
  /** The answer in a sentence or two. If absent, the answer appears only in the evidence section. */
  readonly brief?: Point;
  /** The conclusion drawn from the points, including caveats. */
  readonly summary: string;
  readonly points: readonly Point[];
}

/** A bullet point, with the source locations that support it. */
export interface Point {
  readonly text: string;
  readonly at?: readonly FileLine[];
  readonly severity?: Severity;
  readonly rule?: string;
  /** Sub-points that `text` summarises. The page collapses them, and Markdown lists them in the evidence. */
  readonly items?: readonly Point[];
}

/** The maximum number of rules listed directly in one answer. The rest are collapsed. */
const maxRulesPerAnswer = 4;

/**
 * Returns one point per rule, using its first message. Findings with another message or severity, and further rules, go under a final "more
 * findings" point.
 */
export function pointsByRule(findings: readonly ReviewFinding[]): readonly Point[] {
  const points = [...groupBy(findings, ({ rule }) => rule).values()].slice(0, maxRulesPerAnswer).flatMap((own): Point[] => {
    const same = own.filter(({ message, severity }) => message === own[0]?.message && severity === own[0].severity);
    return own[0] ? [{ ...pointOf(own[0]), at: same.map(placeOf) }] : [];
  });
  const rest = findings.filter(
    ({ rule, message, severity }) => !points.some((point) => point.rule === rule && point.text === message && point.severity === severity),
  );
  return rest.length === 0 ? points : [...points, { text: `${countWithNoun(rest.length, 'more finding')}.`, items: rest.map(pointOf) }];
}

const severities: readonly Severity[] = ['error', 'warning', 'info', 'hint'];

/** Sorts findings from most to least severe. */
export function sortBySeverity(findings: readonly ReviewFinding[]): readonly ReviewFinding[] {
  return [...findings].sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
}

/** Formats counts by severity, such as `2 errors, 1 warning, 3 info`. */
export function formatFindingCounts(findings: readonly ReviewFinding[]): string {
  return severities
    .flatMap((severity) => {
      const count = findings.filter((finding) => finding.severity === severity).length;
      return count === 0 ? [] : [severity === 'info' ? `${count} info` : countWithNoun(count, severity)];
    })
    .join(', ');
}

export function pointOf({ message, severity, rule, ...at }: ReviewFinding): Point {
  return { text: message, at: [placeOf(at)], severity, rule };
}

/** Copies only the location fields of an object. */
export function placeOf({ path, line }: FileLine): FileLine {
  return { path, line };
}

/** Returns the first location of each item, or the findings' locations if the part has no items. */
export function placesOfPart({ items, findings }: ReviewedPart): readonly FileLine[] {
  const all = items.length > 0 ? items.flatMap(({ places }) => places.slice(0, 1)) : findings.map(placeOf);
  return [...new Map(all.map((at) => [`${at.path}:${at.line}`, at])).values()];
}

export const headingsOf = (parts: readonly ReviewedPart[]): string => parts.map(({ heading }) => heading).join('; ');
