/**
 * Merges findings that share a cause or a defect. Causes are merged only for display, so suppression comments, baselines and fixes still
 * apply to each location.
 */
import { groupBy } from '../elixir/facts';
import { countWithNoun } from '../text/words';
import { isReady } from './conflicts';
import type { LintFinding } from './finding';
import type { RelatedPlace, Severity } from './rule';

/** A related place made from another finding with the same cause. `finding` gives access to its edits. */
interface MergedPlace extends RelatedPlace {
  readonly finding: LintFinding;
}

const mostSevereFirst: readonly Severity[] = ['error', 'warning', 'info', 'hint'];

const severityRankOf = ({ severity }: LintFinding): number => mostSevereFirst.indexOf(severity);

/**
 * For each defect, keeps only the findings of the most severe rule; in a tie, a fallback rule loses. If a finding of the defect is in
 * `suppressed`, those of all other rules are dropped.
 */
export function onePerDefect(findings: readonly LintFinding[], suppressed: readonly LintFinding[]): readonly LintFinding[] {
  const bestFirst = [...findings].sort(
    (a, b) => severityRankOf(a) - severityRankOf(b) || Number(!b.rule.isFallback) - Number(!a.rule.isFallback),
  );
  const groups = groupBy([...suppressed, ...bestFirst], ({ defect }) => defect);
  return findings.flatMap((finding) => {
    const same = finding.defect === undefined ? [] : (groups.get(finding.defect) ?? []);
    const others = same.filter(({ rule }) => rule !== finding.rule);
    if (others.length === 0) return finding;
    const duplicates = others.map(({ rule: { id }, range, alsoAt }) => ({ rule: { id }, range, ...(alsoAt && { alsoAt }) }));
    const suggestions = () => {
      // One rule may have an edit where the other has none.
      const lists = (finding.fix ? [finding] : [finding, ...others]).map((each) => each.suggestions?.() ?? []);
      return lists.find((list) => list.some(isReady)) ?? lists.find((list) => list.length > 0) ?? [];
    };
    return same[0]?.rule === finding.rule ? { ...finding, duplicates, suggestions } : [];
  });
}

const causeOf = ({ rule, cause }: LintFinding): string | undefined => (cause === undefined ? undefined : `${rule.id} ${cause}`);

export const hasSameCause = (a: LintFinding, b: LintFinding): boolean => a.cause !== undefined && causeOf(a) === causeOf(b);

/** Merges a file's findings by cause. The first of the most severe is kept, and lists the others as related places. */
export function mergeByCause(findings: readonly LintFinding[]): readonly LintFinding[] {
  const groups = groupBy(
    [...findings].sort((a, b) => severityRankOf(a) - severityRankOf(b)),
    causeOf,
  );
  return findings.flatMap((finding) => {
    const [first = finding, ...others] = finding.cause === undefined ? [] : (groups.get(causeOf(finding)) ?? []);
    if (first !== finding) return [];
    return others.length === 0 ? [finding] : [withMergedPlaces(finding, others)];
  });
}

/** Identifies a `sharedFault` in a run. The path of the place to edit tells the run's projects apart. */
export const sharedFaultOf = ({ sharedFault, related }: LintFinding): string | undefined =>
  sharedFault && `${related?.[0]?.path} ${sharedFault}`;

export interface FileFindings {
  readonly path: string;
  readonly findings: readonly LintFinding[];
}

/** Merges each file's findings by cause. Of those with a shared fault, keeps the most severe, and in a tie that with the shortest path. */
export function mergeAcrossFiles<T extends FileFindings>(files: readonly T[]): readonly T[] {
  const sharing = files
    .flatMap(({ path, findings }) => findings.flatMap((finding) => (finding.sharedFault ? { path, finding } : [])))
    .sort((a, b) => severityRankOf(a.finding) - severityRankOf(b.finding) || a.path.length - b.path.length);
  const groups = groupBy(sharing, ({ finding }) => sharedFaultOf(finding));
  const merge = (finding: LintFinding): readonly LintFinding[] => {
    const [first, ...others] = groups.get(sharedFaultOf(finding)) ?? [];
    if (first?.finding !== finding) return first ? [] : [finding];
    const places = others.map(({ path, finding: { range } }) => ({ message: 'The same cause.', path, range }));
    return [{ ...finding, related: [...(finding.related ?? []), ...places] }];
  };
  return files.map((file) => ({ ...file, findings: mergeByCause(file.findings).flatMap(merge) }));
}

function withMergedPlaces(finding: LintFinding, others: readonly LintFinding[]): LintFinding {
  const places = others.map(
    (other): MergedPlace => ({
      message: other.message === finding.message ? 'The same cause.' : other.message,
      range: other.range,
      finding: other,
    }),
  );
  return {
    ...finding,
    message: `${finding.message} Also in ${countWithNoun(others.length, 'more place')}.`,
    related: [...(finding.related ?? []), ...places.sort((a, b) => a.range.start - b.range.start)],
  };
}

/** Returns the finding behind a related place that `mergeByCause` created. */
export const findingOfMergedPlace = (place: RelatedPlace): LintFinding | undefined => (place as Partial<MergedPlace>).finding;

/** Returns a finding and all findings that were merged into it. */
export const mergedFindingsOf = (finding: LintFinding): readonly LintFinding[] => [
  finding,
  ...(finding.related ?? []).flatMap((place) => findingOfMergedPlace(place) ?? []),
];
