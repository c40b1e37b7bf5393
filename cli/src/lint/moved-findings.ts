/** Recognises findings that moved with their file or function, so that `--changed-since` does not report them as new. */
import { onceFor } from '../../../core/elixir/facts';
import type { LintFinding } from '../../../core/lint/linter';
import { groupBy } from '../../../core/text/collections';
import { nameOf } from '../../../core/workspace/places';
import { createFingerprints } from '../format/fingerprint';
import { type BaseCommitSeverities, severitiesByFingerprint } from '../output/baseline';
import { type Findings, findingsOf } from '../output/report';

interface FingerprintedFinding {
  readonly path: string;
  readonly finding: LintFinding;
  readonly fingerprint: string;
  /** The rule id and the flagged code, as a key for matching findings across files. */
  readonly subject: string;
  /** The whole text of its file. */
  readonly text: string;
}

/** The current text of each new or modified file, by display path; '' for a deleted file. */
export type ChangedTexts = ReadonlyMap<string, string>;

const collapseWhitespace = (text: string): string => text.replace(/\s+/g, ' ');

const codeOf = (text: string, { range }: LintFinding): string => collapseWhitespace(text.slice(range.start, range.end));

function fingerprintFindings(findings: Findings): readonly FingerprintedFinding[] {
  const fingerprintOf = createFingerprints(findings);
  return findingsOf(findings).map(({ path, finding }) => {
    const text = findings.documents.get(path)?.text ?? '';
    return { path, finding, text, fingerprint: fingerprintOf(path, finding), subject: `${finding.rule.id}\0${codeOf(text, finding)}` };
  });
}

/**
 * Returns a test for whether an old text contains the code of a finding in a changed file. Only such texts need linting to detect moves.
 */
export function createMoveSourceTest(now: Findings, changed: ChangedTexts): (text: string) => boolean {
  const codes = new Set(fingerprintFindings(now).flatMap(({ path, text, finding }) => (changed.has(path) ? codeOf(text, finding) : [])));
  return (text) => {
    const former = collapseWhitespace(text);
    return [...codes].some((code) => former.includes(code));
  };
}

/** The names of the function and macro clauses, in order. */
const clauseNamesIn = (text: string): readonly string[] =>
  [...text.matchAll(/^[ \t]*def(?:macro)?p? ([\w?!]+)/gm)].map(([, name = '']) => name);

const functionOf = onceFor(({ text, finding }: FingerprintedFinding) => ({ name: clauseNamesIn(text.slice(0, finding.range.end)).at(-1) }));

/**
 * Returns the base commit's findings, adding each moved one under its current fingerprint. An old finding matches at most once, so a copy
 * counts as new.
 */
export function baseFindingsWithMoves(then: Findings, now: Findings, changed: ChangedTexts): BaseCommitSeverities {
  const old = new Map(severitiesByFingerprint(then));
  const present = fingerprintFindings(now);
  const kept = new Set(present.map(({ fingerprint }) => fingerprint));
  const former = fingerprintFindings(then).filter(({ path }) => changed.has(path));
  const gone = new Set(former.filter(({ fingerprint }) => !kept.has(fingerprint)));
  const bySubject = groupBy(former, ({ subject }) => subject);

  const isDeleted = (from: FingerprintedFinding) => changed.get(from.path) === '';
  /**
   * Whether `from`'s file has lost a clause of the function that now contains `to`. Otherwise the finding was fixed in place, and the same
   * mistake elsewhere is new.
   */
  const hasFunctionMoved = (from: FingerprintedFinding, to: FingerprintedFinding) => {
    const { name } = functionOf(from);
    const count = (text: string) => clauseNamesIn(text).filter((other) => other === name).length;
    return name === functionOf(to).name && count(changed.get(from.path) ?? '') < count(from.text);
  };
  const surestFirst: readonly ((from: FingerprintedFinding, to: FingerprintedFinding) => boolean)[] = [
    (from, to) => from.text === to.text,
    (from, to) => nameOf(from.path) === nameOf(to.path) && hasFunctionMoved(from, to),
    hasFunctionMoved,
    isDeleted,
  ];
  for (const isMove of surestFirst) {
    for (const to of present) {
      if (old.has(to.fingerprint) || !changed.has(to.path)) continue;
      const alike = bySubject.get(to.subject) ?? [];
      // Among identical findings in a file, the last fingerprint disappears no matter which one moved, so test all of them.
      const from = alike.find((one) => gone.has(one) && alike.some((twin) => twin.path === one.path && isMove(twin, to)));
      if (!from) continue;
      gone.delete(from);
      old.set(to.fingerprint, from.finding.severity);
    }
  }
  return old;
}
