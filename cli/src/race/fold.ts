/**
 * Merges race findings that share a cause, and links them to the lint findings that they confirm. Runs after suppression comments and
 * baselines have been applied.
 */
import { firstStaleColumnUseOf } from '../../../core/analysis/stores/stale-row';
import { groupBy } from '../../../core/elixir/facts';
import { countWithNoun, joinWithAnd } from '../../../core/text/words';
import { withForwardSlashes } from '../../../host/disk';
import type { Place } from '../../../lab/history/place';
import type { RaceFailure, RaceReport } from '../../../lab/race/result';
import { createPathFormatter, type PathFormatter } from '../files/shown-paths';
import { openWorkspace } from '../lint/open-workspace';
import { type Findings, findingsOf, lineRange, severities } from '../output/report';
import { bySeriousness, type RaceFinding } from './findings';
import { confirmsWarning, type LintWarning, type LintWarningSource } from './warnings';

/**
 * The cause of a failure: the line where its stale row is first used before the update. Has only failures that share their update with a
 * failure at another line.
 */
type Causes = ReadonlyMap<RaceFailure, Place>;

/** Analyses the source, and returns a function that merges this run's findings by cause. */
export async function createFindingMerger(
  { results, root }: Pick<RaceReport, 'results' | 'root'>,
  warnings: LintWarningSource,
  cwd: string,
) {
  const failures = results.flatMap((result) => result.failures);
  const [causes, near] = [await findCauses(failures, root, cwd), await warnings.near(failures, root)];
  return (findings: Findings): Findings => mergeByCause(findings, causes, near, createPathFormatter(cwd, root));
}

async function findCauses(failures: readonly RaceFailure[], root: string, cwd: string): Promise<Causes> {
  const stale = failures.flatMap((failure) => (failure.conflicts?.staleRow ? { failure, ...failure.conflicts.staleRow } : []));
  const shared = [...groupBy(stale, ({ update }) => keyOf(update)).values()]
    .filter((group) => new Set(group.map(({ failure }) => keyOf(failure.place))).size > 1)
    .flat();
  if (shared.length === 0) return new Map();
  const project = await (await openWorkspace(cwd, [root])).workspace.projects.factsOf(withForwardSlashes(root));
  return new Map(
    shared.flatMap(({ failure, ...row }) => {
      const use = project && firstStaleColumnUseOf(project.code, { ...row, read: failure.place });
      return use ? [[failure, use] as const] : [];
    }),
  );
}

const keyOf = ({ path, line }: Place) => `${path}:${line}`;

function mergeByCause(all: Findings, causes: Causes, warnings: readonly LintWarning[], shown: PathFormatter): Findings {
  const findings = findingsOf(all).map(({ finding }) => finding as RaceFinding);
  const isAtCause = ({ failure }: RaceFinding) => keyOf(causes.get(failure) ?? failure.place) === keyOf(failure.place);
  const headFirst = findings.sort(
    (a, b) =>
      severities.indexOf(a.severity) - severities.indexOf(b.severity) ||
      Number(isAtCause(b)) - Number(isAtCause(a)) ||
      a.failure.rank - b.failure.rank,
  );
  const groups = groupBy(headFirst, (finding) => {
    // A finding that also fails for another cause needs its own fix, so it stays separate, unless it is located at its cause.
    const failing = finding.occurrences.filter(({ failure }) => failure.severity !== 'info' || failure === finding.failure);
    const [cause, ...more] = new Set(failing.map(({ failure }) => causes.get(failure)).map((place) => place && keyOf(place)));
    return cause === undefined || (more.length > 0 && !isAtCause(finding)) ? finding : `${finding.rule.id} ${cause}`;
  });
  const relatedAt = (message: string, { path, line }: Place) => {
    const document = all.documents.get(shown(path));
    return document ? { message, path: shown(path), range: lineRange(document, line) } : [];
  };

  function joined(head: RaceFinding, others: readonly RaceFinding[]): RaceFinding {
    const occurrences = [head, ...others].flatMap((finding) => finding.occurrences);
    const confirmed = warnings.filter((warning) => occurrences.some(({ failure }) => confirmsWarning(failure, warning)));
    if (others.length === 0 && confirmed.length === 0) return head;
    const cause = causes.get(head.failure);
    const where = cause && !isAtCause(head) ? `, all through ${shown(cause.path)}:${cause.line}` : '';
    const named = confirmed.map(({ rule, place }) => `\`${rule}\` at ${shown(place.path)}:${place.line}`);
    const remarks = [
      ...(others.length > 0 ? [`Also in ${countWithNoun(others.length, 'more place')}${where}.`] : []),
      ...(named.length > 0 ? [`This confirms ${joinWithAnd(named)}.`] : []),
    ];
    return {
      ...head,
      message: [head.message, ...remarks].join(' '),
      remarks,
      related: [
        ...confirmed.flatMap(({ rule, message, place }) => relatedAt(`Confirmed (${rule}): ${message}`, place)),
        ...others.flatMap(({ failure }) => relatedAt(`The same cause: ${failure.message}`, failure.place)),
        ...(head.related ?? []),
      ],
      occurrences,
      confirmed,
      samePlaces: others.map(({ failure }) => failure.place),
    };
  }

  const merged = [...groups.values()].flatMap(([head, ...others]) => (head ? [[head, joined(head, others)] as const] : []));
  const heads = new Map(merged.sort(([a], [b]) => bySeriousness(a, b)).map(([head, finding], order) => [head, { ...finding, order }]));
  const results = all.results
    .map((result) => ({ ...result, findings: result.findings.flatMap((finding) => heads.get(finding as RaceFinding) ?? []) }))
    .filter(({ findings: kept, suppressed }) => kept.length + suppressed.length > 0);
  return { ...all, results };
}
