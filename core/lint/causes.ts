/** One cause is one finding. Places are folded only when they are shown, so comments, baselines and fixes apply to each of them. */
import { groupBy } from '../elixir/facts';
import { counted } from '../text/words';
import type { LintFinding } from './finding';
import type { Related, Severity } from './rule';

/** A related place that has the same cause. Its finding has its edits. */
interface OtherPlace extends Related {
  readonly finding: LintFinding;
}

const gravestFirst: readonly Severity[] = ['error', 'warning', 'info', 'hint'];

const weightOf = ({ severity }: LintFinding): number => gravestFirst.indexOf(severity);

/** Keeps one rule's findings for each defect: the gravest, and of equals the most specific. A defect that any rule has `suppressed` is dropped. */
export function onePerDefect(findings: readonly LintFinding[], suppressed: readonly LintFinding[]): readonly LintFinding[] {
  const bestFirst = [...findings].sort((a, b) => weightOf(a) - weightOf(b) || Number(!b.rule.isFallback) - Number(!a.rule.isFallback));
  const groups = groupBy([...suppressed, ...bestFirst], ({ defect }) => defect);
  return findings.flatMap((finding) => {
    const same = finding.defect === undefined ? [] : (groups.get(finding.defect) ?? []);
    const others = same.filter(({ rule }) => rule !== finding.rule);
    if (others.length === 0) return finding;
    const duplicates = others.map(({ rule: { id }, range, alsoAt }) => ({ rule: { id }, range, ...(alsoAt && { alsoAt }) }));
    const suggestions = () => {
      // One rule may have an edit where the other has none.
      const lists = (finding.fix ? [finding] : [finding, ...others]).map((each) => each.suggestions?.() ?? []);
      return lists.find((list) => list.some((edit) => edit.class !== 'lab')) ?? lists.find((list) => list.length > 0) ?? [];
    };
    return same[0]?.rule === finding.rule ? { ...finding, duplicates, suggestions } : [];
  });
}

const causeOf = ({ rule, cause }: LintFinding): string | undefined => (cause === undefined ? undefined : `${rule.id} ${cause}`);

export const hasSameCause = (a: LintFinding, b: LintFinding): boolean => a.cause !== undefined && causeOf(a) === causeOf(b);

/** The findings of one file, with one for each cause: the first of the gravest, which has the others as related places. */
export function folded(findings: readonly LintFinding[]): readonly LintFinding[] {
  const groups = groupBy(
    [...findings].sort((a, b) => weightOf(a) - weightOf(b)),
    causeOf,
  );
  return findings.flatMap((finding) => {
    const [first = finding, ...others] = finding.cause === undefined ? [] : (groups.get(causeOf(finding)) ?? []);
    if (first !== finding) return [];
    return others.length === 0 ? [finding] : [withPlaces(finding, others)];
  });
}

function withPlaces(finding: LintFinding, others: readonly LintFinding[]): LintFinding {
  const places = others.map(
    (other): OtherPlace => ({
      message: other.message === finding.message ? 'The same cause.' : other.message,
      range: other.range,
      finding: other,
    }),
  );
  return {
    ...finding,
    message: `${finding.message} Also in ${counted(others.length, 'more place')}.`,
    related: [...(finding.related ?? []), ...places.sort((a, b) => a.range.start - b.range.start)],
  };
}

/** The finding that was folded into a related place. */
export const findingAt = (place: Related): LintFinding | undefined => (place as Partial<OtherPlace>).finding;

/** A finding, and those that were folded into it. */
export const placesOf = (finding: LintFinding): readonly LintFinding[] => [
  finding,
  ...(finding.related ?? []).flatMap((place) => findingAt(place) ?? []),
];
