/** The statements of a review, and findings as such statements. */

import { groupBy } from '../elixir/facts';
import type { Severity } from '../lint/rule';
import { counted } from '../text/words';
import type { ReviewedPart, ReviewFinding } from './facts';
import type { Spot } from './reading';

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
  /** The answer in a sentence or two. An answer without it is shown only with the evidence. */
  readonly brief?: Point;
  /** What the points add up to, with its reservations. */
  readonly summary: string;
  readonly points: readonly Point[];
}

/** A statement as prose, with the places that show it. */
export interface Point {
  readonly text: string;
  readonly at?: readonly Spot[];
  readonly severity?: Severity;
  readonly rule?: string;
  /** What `text` counts or sums up. The page folds it, and Markdown lists it with the evidence. */
  readonly items?: readonly Point[];
}

/** Rules in one answer. The others are folded. */
const most = 4;

/** One point for each rule, with its id and severity. Its findings may differ in their messages, so those after the first are folded under it. */
export function briefly(findings: readonly ReviewFinding[]): readonly Point[] {
  const points = [...groupBy(findings, ({ rule }) => rule).values()].slice(0, most).flatMap((own): Point[] => {
    const same = own.filter(({ message, severity }) => message === own[0]?.message && severity === own[0].severity);
    return own[0] ? [{ ...pointOf(own[0]), at: same.map(placeOf) }] : [];
  });
  const rest = findings.filter(
    ({ rule, message, severity }) => !points.some((point) => point.rule === rule && point.text === message && point.severity === severity),
  );
  return rest.length === 0 ? points : [...points, { text: `${counted(rest.length, 'more finding')}.`, items: rest.map(pointOf) }];
}

const severities: readonly Severity[] = ['error', 'warning', 'info', 'hint'];

/** The most severe first. */
export function bySeverity(findings: readonly ReviewFinding[]): readonly ReviewFinding[] {
  return [...findings].sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
}

/** `2 errors, 1 warning`; `info` has no plural. */
export function countedFindings(findings: readonly ReviewFinding[]): string {
  return severities
    .flatMap((severity) => {
      const count = findings.filter((finding) => finding.severity === severity).length;
      return count === 0 ? [] : [severity === 'info' ? `${count} info` : counted(count, severity)];
    })
    .join(', ');
}

/** A finding as a point. */
export function pointOf({ message, severity, rule, ...at }: ReviewFinding): Point {
  return { text: message, at: [placeOf(at)], severity, rule };
}

/** Only the place of something that has one. */
export function placeOf({ path, line }: Spot): Spot {
  return { path, line };
}

/** The first place of each item; where only findings show the part, their places. */
export function placesOf({ items, findings }: ReviewedPart): readonly Spot[] {
  const all = items.length > 0 ? items.flatMap(({ places }) => places.slice(0, 1)) : findings.map(placeOf);
  return [...new Map(all.map((at) => [`${at.path}:${at.line}`, at])).values()];
}

export const headingsOf = (parts: readonly ReviewedPart[]): string => parts.map(({ heading }) => heading).join('; ');
