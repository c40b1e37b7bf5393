/** Recognises the findings of the base commit, also if they have moved, so that `--changed-since` does not report them as new. */
import { onceFor } from '../../../core/elixir/facts';
import type { LintFinding } from '../../../core/lint/linter';
import type { Severity } from '../../../core/lint/rule';
import { groupBy } from '../../../core/text/collections';
import { lineHashOf } from '../../../core/workspace/baseline';
import { nameOf } from '../../../core/workspace/places';
import type { BaseCommitSeverities } from '../output/baseline';
import type { Findings } from '../output/report';

interface DescribedFinding {
  readonly path: string;
  readonly finding: LintFinding;
  /** The rule id and the flagged code, as a key for matching findings across files. */
  readonly subject: string;
  /** The whole text of its file. */
  readonly text: string;
}

/** The current text of each new or modified file, by display path; '' for a deleted file. */
export type ChangedTexts = ReadonlyMap<string, string>;

const collapseWhitespace = (text: string): string => text.replace(/\s+/g, ' ');

const codeOf = (text: string, { range }: LintFinding): string => collapseWhitespace(text.slice(range.start, range.end));

function describeFindings({ results, documents }: Findings): readonly DescribedFinding[] {
  return results.flatMap(({ path, findings }) => {
    const text = documents.get(path)?.text ?? '';
    return findings.map((finding) => ({ path, finding, text, subject: `${finding.rule.id}\0${codeOf(text, finding)}` }));
  });
}

/**
 * Returns a test for whether an old text contains the code of a finding in a changed file. Only such texts need linting to detect moves.
 */
export function createMoveSourceTest(now: Findings, changed: ChangedTexts): (text: string) => boolean {
  const codes = new Set(describeFindings(now).flatMap(({ path, text, finding }) => (changed.has(path) ? codeOf(text, finding) : [])));
  return (text) => {
    const former = collapseWhitespace(text);
    return [...codes].some((code) => former.includes(code));
  };
}

/** The names of the function and macro clauses, in order. */
const clauseNamesIn = (text: string): readonly string[] =>
  [...text.matchAll(/^[ \t]*def(?:macro)?p? ([\w?!]+)/gm)].map(([, name = '']) => name);

const functionOf = onceFor(({ text, finding }: DescribedFinding) => ({ name: clauseNamesIn(text.slice(0, finding.range.end)).at(-1) }));

/**
 * Pairs the findings with those of the base commit, and returns the severity that each had. An old finding matches at most once, so a copy
 * counts as new.
 */
export function severitiesAtBase(then: Findings, now: Findings, changed: ChangedTexts): BaseCommitSeverities {
  const [gone, added] = [new Set(describeFindings(then)), new Set(describeFindings(now))];
  const old = new Map<LintFinding, Severity>();
  /** Pairs those that are left, in source order, if they have the same key and pass the test. */
  function pair(keyOf: (one: DescribedFinding) => string, fits = (_from: DescribedFinding, _to: DescribedFinding) => true): void {
    const groups = groupBy(gone, keyOf);
    for (const to of added) {
      const from = groups.get(keyOf(to))?.find((one) => gone.has(one) && fits(one, to));
      if (!from) continue;
      gone.delete(from);
      added.delete(to);
      old.set(to.finding, from.finding.severity);
    }
  }
  const pairInFile = (detailOf: (one: DescribedFinding) => unknown) => pair((one) => [one.path, one.subject, detailOf(one)].join('\0'));
  const pairMoved = (isMove: (from: DescribedFinding, to: DescribedFinding) => boolean) =>
    pair(
      ({ subject }) => subject,
      (from, to) => changed.has(from.path) && changed.has(to.path) && isMove(from, to),
    );
  const lineOf = ({ text, finding }: DescribedFinding) => lineHashOf(text, finding.range);
  /**
   * Whether `from`'s file has lost a clause of the function that now contains `to`. Otherwise the finding was fixed in place, and the same
   * mistake elsewhere is new.
   */
  const hasFunctionMoved = (from: DescribedFinding, to: DescribedFinding) => {
    const { name } = functionOf(from);
    const count = (text: string) => clauseNamesIn(text).filter((other) => other === name).length;
    return name === functionOf(to).name && count(changed.get(from.path) ?? '') < count(from.text);
  };
  // The surest matches come first, so that a new finding does not take the place of an old one below it.
  pairInFile((one) => (changed.has(one.path) ? [lineOf(one), functionOf(one).name] : one.finding.range.start));
  pairInFile(lineOf);
  pairInFile((one) => functionOf(one).name);
  pairMoved((from, to) => from.text === to.text);
  pairMoved((from, to) => nameOf(from.path) === nameOf(to.path) && hasFunctionMoved(from, to));
  pairMoved(hasFunctionMoved);
  pairInFile(() => '');
  pairMoved((from) => changed.get(from.path) === '');
  return old;
}
