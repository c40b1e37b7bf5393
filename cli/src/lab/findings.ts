/** Converts the failures of a lab run to findings, one per rule and line, and applies the configuration and suppression comments. */

import path from 'node:path';
import type { UserSettings } from '../../../core/lint/configuration';
import { labRule } from '../../../core/lint/lab-rules';
import type { LintFinding } from '../../../core/lint/linter';
import type { DesignKind, Severity } from '../../../core/lint/rule';
import { type Directive, parseDirectives } from '../../../core/lint/suppression';
import type { FindingView } from '../../../core/picture/view';
import { appAt } from '../../../core/project/project';
import { getOrCreate, groupBy } from '../../../core/text/collections';
import type { Range } from '../../../core/text/positions';
import { designNameAt } from '../../../core/workspace/design';
import { withForwardSlashes } from '../../../host/disk';
import { isWithin } from '../../../host/paths';
import type { Place } from '../../../lab/history/place';
import type { Scenario } from '../../../lab/race/scenario';
import { createPathFormatter, type PathFormatter } from '../files/shown-paths';
import { byPath } from '../lint/collect-results';
import { targetOf } from '../lint/find-targets';
import type { RunWorkspace } from '../lint/open-workspace';
import {
  type Document,
  documentOf,
  type Findings,
  findingsOf,
  lineRange,
  type Report,
  type ReportedFinding,
  type SuppressedFinding,
} from '../output/report';

export interface LabFailure {
  readonly rule: string;
  readonly severity: Severity;
  readonly message: string;
  readonly place: Place;
  readonly differsInAmount?: true;
}

/** A failure, and the scenario or drill in which it showed. */
export interface Occurrence<F extends LabFailure = LabFailure, S = unknown> {
  readonly failure: F;
  readonly source: S;
  /** Related locations in the user's code, such as the failure's steps and possible causes. */
  readonly related: readonly { readonly message: string; readonly place: Place }[];
  /** The location where earlier releases reported this failure. Suppression comments and baselines apply there too. */
  readonly formerPlace?: Place | undefined;
  /** The declaration of the failed store, or the write of a race. It is also in `related`. Suppression comments apply there too. */
  readonly declared?: Place | undefined;
  readonly designKind?: DesignKind;
}

export interface LabFinding<F extends LabFailure, S> extends ReportedFinding {
  /** The clearest of the failures at this line. */
  readonly failure: F;
  /** All occurrences of this rule at this line, starting with that of `failure`. */
  readonly occurrences: readonly Occurrence<F, S>[];
}

/** Returns a report's findings as `LabFinding`s. The cast is unchecked: the report must come from occurrences of these types. */
export function labFindingsOf<F extends LabFailure, S>(report: Report) {
  return findingsOf(report) as readonly { readonly path: string; readonly finding: LabFinding<F, S> }[];
}

export const shownPlace = ({ path: file, line }: Place, shown: PathFormatter): Place => ({ path: shown(file), line });

export const jsonPlace = (place: Place | undefined, shown: PathFormatter): Partial<Place> => (place ? shownPlace(place, shown) : {});

/** Returns the views of a report's findings, in the order of `compare`. */
export function findingViews<Finding extends ReportedFinding>(
  findings: readonly { readonly finding: Finding }[],
  compare: (a: Finding, b: Finding) => number,
  viewOf: (finding: Finding) => Pick<FindingView, 'failure' | 'results' | 'sources' | 'sentences'>,
): readonly FindingView[] {
  return findings
    .map(({ finding }, index) => ({ finding, index }))
    .sort((a, b) => compare(a.finding, b.finding))
    .map(({ finding, index }) => ({
      index,
      message: finding.message,
      severity: finding.severity,
      range: finding.range,
      ...viewOf(finding),
    }));
}

export interface RunOccurrences {
  /** The root of the Mix project, to which all places are relative. */
  readonly root: string;
  /** Sorted with the clearest first: the first at each rule and line provides the finding's message. */
  readonly occurrences: readonly Occurrence[];
  /** Whether the locations come from a saved history. Such a file is untrusted, so no source outside `root` is read. */
  readonly isSaved?: boolean;
}

export async function findingsFrom(
  run: RunOccurrences,
  { workspace, disk }: RunWorkspace,
  asked: UserSettings,
  cwd: string,
): Promise<Findings> {
  const { root, occurrences } = run;
  const shown = createPathFormatter(cwd, root);
  const documents = documentsOf(run, disk, shown);
  const documentAt = (file: string): Document => documents.get(shown(file)) ?? documentOf('');
  const rangeOf = ({ path: file, line }: Place): Range => lineRange(documentAt(file), line);
  const settingsOf = async (file: string) =>
    (await targetOf({ file: path.resolve(root, file), shown: shown(file), named: true }, workspace, asked, cwd)).settings;

  const factsAt = async (place: Place) => {
    const settings = await settingsOf(place.path);
    return workspace.projects.sourceOf(settings.root, settings.path, documentAt(place.path).text).facts();
  };
  const directiveAt = async (place: Place | undefined, rule: string) =>
    place &&
    parseDirectives(await factsAt(place)).find(({ rules, covers }) => covers(rangeOf(place).start) && rules.some(({ id }) => id === rule));
  const subjectAt = async (place: Place) => {
    const { apps = [] } = (await workspace.projects.factsOf(withForwardSlashes(root))) ?? {};
    return { ...designNameAt(await factsAt(place), rangeOf(place)), project: shown(appAt(apps, place.path)?.root || '.') || '.' };
  };
  const directives = new Map<Occurrence, Directive | undefined>();
  for (const occurrence of occurrences) {
    const { failure, formerPlace, declared } = occurrence;
    directives.set(
      occurrence,
      (await directiveAt(failure.place, failure.rule)) ??
        (await directiveAt(formerPlace, failure.rule)) ??
        (await directiveAt(declared, failure.rule)),
    );
  }

  const files = new Map<string, { path: string; findings: LintFinding[]; suppressed: SuppressedFinding[] }>();
  const byRuleAndLine = groupBy(occurrences, (occurrence) => {
    const { rule, place } = occurrence.failure;
    return [rule, place.path, place.line, directives.get(occurrence) !== undefined].join('\0');
  });
  for (const group of byRuleAndLine.values()) {
    const [{ failure, related: steps, designKind }] = group;
    const { place, message } = failure;
    const rule = labRule(failure.rule);
    const own = await settingsOf(place.path);
    // Rules are off under `test/`, but a failure located in a race or drill file must still be reported, so use the settings of `lib/`.
    const settings = /(?:^|\/)test\//.test(place.path) ? await settingsOf('lib/netsplit.ex') : own;
    const level = rule && settings.isConfigured(rule) ? settings.levelOf(rule) : failure.severity;
    if (!rule || level === 'off' || own.isExcluded) continue;
    const related = steps.map((step) => ({ message: step.message, path: shown(step.place.path), range: rangeOf(step.place) }));
    const range = rangeOf(place);
    const formerPlaces = group.map(({ formerPlace = place }) => ({ path: shown(formerPlace.path), range: rangeOf(formerPlace) }));
    const finding: LabFinding<LabFailure, unknown> = {
      rule,
      severity: level,
      message,
      range,
      related,
      formerPlaces,
      failure,
      occurrences: group,
      ...(failure.differsInAmount && (level === 'error' || level === 'warning') && { isListedFirst: true }),
      ...(designKind && { designKind, designSubject: await subjectAt(place) }),
    };
    const directive = directives.get(group[0]);
    const file = getOrCreate(files, place.path, () => ({ path: shown(place.path), findings: [], suppressed: [] }));
    if (directive) file.suppressed.push({ ...finding, ...(directive.reason !== undefined && { reason: directive.reason }) });
    else file.findings.push(finding);
  }
  for (const { findings } of files.values()) findings.sort((a, b) => a.range.start - b.range.start || a.rule.id.localeCompare(b.rule.id));
  return { results: [...files.values()].sort(byPath), documents };
}

const maxPaddedLines = 1_000_000;

/**
 * Reads the source files that the occurrences refer to. A missing or short file is padded with empty lines, so that locations keep their
 * line numbers.
 */
function documentsOf(
  { root, occurrences, isSaved }: RunOccurrences,
  disk: RunWorkspace['disk'],
  shown: PathFormatter,
): Map<string, Document> {
  const lastLines = new Map<string, number>();
  for (const { failure, related, formerPlace = failure.place } of occurrences) {
    for (const { place } of [failure, ...related, { place: formerPlace }]) {
      const file = path.resolve(root, place.path);
      lastLines.set(file, Math.min(Math.max(lastLines.get(file) ?? 1, place.line), maxPaddedLines));
    }
  }
  return new Map(
    [...lastLines].map(([file, lastLine]) => {
      const source = isSaved && !isWithin(root, file) ? undefined : disk.read(file);
      const document = documentOf(source?.kind === 'text' ? source.text : '');
      const missing = lastLine - document.starts.length;
      return [shown(file), missing > 0 ? documentOf(document.text + '\n'.repeat(missing)) : document];
    }),
  );
}

/** What identifies a scenario or a drill in JSON. */
export function jsonOutline({ id, name, place }: Pick<Scenario, 'id' | 'name' | 'place'>, shown: PathFormatter): object {
  return { id, name, ...jsonPlace(place, shown) };
}
