/** `--why PATH:LINE`: explains why a line has its findings, or has none. */

import { type CallSite, callSiteOf, libraryEntryOf, placeOf, stepAt, summaryAround } from '../../../core/analysis/calls/call-graph';
import { entryPointsOf, entryPointsOfFunction, lifetimeOf, type ProcessEntryPoint } from '../../../core/analysis/processes/entry-points';
import { type Code, codeAround } from '../../../core/analysis/summaries/project-code';
import type { FileFacts } from '../../../core/elixir/facts';
import type { LibraryEffect } from '../../../core/libraries/library';
import { describeRefusal } from '../../../core/lint/gate/change';
import { isEnabled } from '../../../core/lint/linter';
import type { RelatedPlace } from '../../../core/lint/rule';
import { startedOnDemand } from '../../../core/project/on-demand';
import type { ProjectFacts } from '../../../core/project/project';
import { isInSingletonWrapper } from '../../../core/project/single';
import { placeOfClusterName } from '../../../core/project/usage/cluster-names';
import { lessonAt } from '../../../core/teach/teach';
import { describeNoEdit } from '../../../core/text/labels';
import { lineAt, lineStarts, type Range } from '../../../core/text/positions';
import { createLinter, type LintedFile } from '../../../core/workspace/linting';
import { Failure } from '../failure';
import { relativePath } from '../files/shown-paths';
import { resolveRelatedPath } from '../lint/collect-results';
import { ignoredTemplateNote, type Target } from '../lint/find-targets';
import { type LintRequest, lintTargets } from '../lint/lint-targets';
import { documentOf, lineRange, type ReportedFinding } from '../output/report';
import { nearMissesAt } from './near-misses';

/** Parses a location such as `lib/a.ex:12`. */
export function parsePathAndLine(value: string, flag = '--why'): { readonly file: string; readonly line: number } {
  const [, file, line] = /^(.+?):(\d{1,9})(?::\d+)?$/.exec(value) ?? [];
  if (file === undefined || Number(line) < 1)
    throw new Failure(`\`${flag} ${value}\`: expected PATH:LINE, such as \`lib/my_app/cache.ex:12\`.`);
  return { file, line: Number(line) };
}

/** Describes each rule's finding on a line, or the reason that it is not reported. `request` has the file as its only target. */
export async function explainLine(request: LintRequest, line: number, note: (message: string) => void): Promise<string> {
  let said = 'No rule checks this file: it cannot be read as text.';
  await lintTargets({
    ...request,
    suggesting: true,
    watch: (target, linted) => {
      said = describeLineResults(target, line, linted, request);
      if (!linted.project)
        note('No `mix.exs` was found for this file, so it is checked in isolation. If it has one, run this command in that directory.');
    },
  });
  return said;
}

function describeLineResults(
  target: Target,
  line: number,
  linted: LintedFile,
  { cwd, disk, rules, workspace, lowered = [] }: LintRequest,
): string {
  if (target.settings.isIgnored) return ignoredTemplateNote;
  const { text, result, project, facts } = linted;
  const starts = lineStarts(text);
  const isHere = ({ range }: { readonly range: Range }): boolean => lineAt(starts, range.start) + 1 === line;
  const place = (one: Pick<RelatedPlace, 'path' | 'range'>): string => {
    const file = resolveRelatedPath(one, target);
    const source = disk.read(file);
    return `${relativePath(cwd, file)}:${source.kind === 'text' ? lineAt(lineStarts(source.text), one.range.start) + 1 : 1}`;
  };
  const found = result.findings
    .filter(isHere)
    .flatMap(({ rule, severity, message, related = [], refusals = [], noEditReason: why, preparedSuggestions = [] }: ReportedFinding) => [
      `${rule.id} (${severity}): ${message}`,
      ...related.map((one) => `  ${place(one)}: ${one.message}`),
      ...(why ? [`  ${describeNoEdit(why.message, why.range && place({ ...why, range: why.range }))}`] : []),
      ...refusals.slice(why ? 1 : 0).map((refusal) => `  ${describeRefusal(refusal)}`),
      ...preparedSuggestions.flatMap(({ title, conflicts = [] }) =>
        conflicts.map((one) => `  The edit "${title}" has a conflict at ${place(one)}: ${one.message}`),
      ),
    ]);
  const off = result.suppressed
    .filter(isHere)
    .map(({ rule, message }) => `${rule.id}: suppressed by a comment. The message would be: ${message}`);
  const settled = result.settled
    .filter(isHere)
    .flatMap(({ rule, message, by }) => [
      `${rule.id}: not reported. The message would be: ${message}`,
      `  ${by.place ? `${place(by.place)}: ` : ''}${by.message}`,
    ]);
  const looked = createLinter(rules, workspace).candidates(target.settings, text, project);
  const explained = new Set([...result.findings, ...result.suppressed, ...result.settled].filter(isHere).map(({ rule }) => rule));
  const stopped = [...result.failures, ...(result.depths ?? [])];
  const silent = rules.filter((rule) => !explained.has(rule) && !result.failures.some((failure) => failure.rule === rule));
  const inquiry = { linted, line: lineRange(documentOf(text), line), rules: silent, ran: looked, parsed: [...lowered] };
  const near = line > starts.length ? [] : nearMissesAt(inquiry);
  const misses = near
    .filter(({ finding }) => finding || explained.size === 0)
    .flatMap(({ rule, finding, reason, place: at }) => [
      `${rule.id}: not reported.${finding ? ` The message would be: ${finding.message}` : ''}`,
      `  ${at ? `${place(at)}: ` : ''}${reason}`,
    ]);
  const unfinished = stopped.flatMap(({ rule, error, isDepth }) => [
    `${rule.id}: findings may be missing.`,
    `  The rule ${isDepth ? 'reached a fixed limit in' : 'did not finish on'} this file: ${error instanceof Error ? error.message : error}.`,
  ]);
  const all = [...found, ...off, ...settled, ...unfinished, ...misses];
  const file = facts();
  const here = file.exprs.filter(isHere);
  const [site] = here.flatMap((e) => (e.kind === 'call' && callSiteOf(file, e)) || []);
  const fn = here[0] && summaryAround(file, here[0]);
  const code = codeAround(file, project);
  const entries = site ? entryPointsOf(code, site) : fn ? entryPointsOfFunction(code, fn) : [];
  const runners = entries
    .slice(0, maxEntriesShown)
    .flatMap((entry) => [
      describeEntryPoint(entry),
      ...[...processStartSites(file, entry, project), ...entry.through.map((call) => describeCall(code, call))].map(
        (one) => `  ${place(one)}: ${one.message}`,
      ),
    ]);
  if (entries.length > maxEntriesShown) runners.push(`And ${entries.length - maxEntriesShown} more.`);
  const lessons = here.flatMap((e) => lessonAt(file, (e.kind === 'call' ? e.callee : e.range).start, project)?.text ?? []);
  const hovers = [...new Set(lessons)].map((lesson) => `Hover: ${lesson.replace(/\n+/g, '\n  ')}`);
  if (explained.size > 0 || (near.length > 0 && looked.length === 0) || near.some(({ finding }) => finding))
    return [...all, ...hovers, ...runners].join('\n');
  const unchecked = rules.some((rule) => isEnabled(rule, target.settings))
    ? 'it contains none of the keywords that trigger a rule that is on.'
    : 'all rules are off for it, which is the default for tests and benchmarks.';
  return [
    looked.length === 0 ? `No rule checks this file: ${unchecked}` : 'No findings on this line. These rules checked the file:',
    ...looked.map(({ id }) => `  ${id}`),
    ...unfinished,
    ...misses,
    ...hovers,
    ...runners,
  ].join('\n');
}

/** The maximum number of entry points to list for a line. */
const maxEntriesShown = 5;

function describeEntryPoint(entry: ProcessEntryPoint): string {
  const { module, name, arity, path, behaviour } = entry.function;
  if (name === '') return `Reached from ${path}, outside of any function.`;
  const by = `${module}.${name}/${arity}`;
  if (entry.kind === 'task') return `Run by a task that ${by} starts.`;
  if (entry.kind === 'uncalled') return `Reached from ${by}, which has no known callers.`;
  if (entry.kind === 'unknown') return `Reached from ${by}, whose callers are not analysed.`;
  const each = lifetimeOf(entry);
  return each === undefined ? `Run by ${by}, a callback of ${behaviour}.` : `Run by a process for each ${each}, from ${by}.`;
}

/** Returns the places that start or register a callback's process, each with a note on which nodes run it. */
function processStartSites(
  file: FileFacts,
  { kind, function: fn }: ProcessEntryPoint,
  project: ProjectFacts | undefined,
): readonly RelatedPlace[] {
  if (!project || kind !== 'callback') return [];
  const name = placeOfClusterName(file, project.code, fn.module);
  if (name) return [{ ...name, message: 'it has a cluster-wide name, so it runs once, on any node' }];
  return [
    ...(project.children.get(fn.module) ?? []).map((at) => ({
      ...at,
      message: isInSingletonWrapper(project, at) ? 'one node of the cluster starts it' : 'each node that runs this supervisor starts it',
    })),
    ...startedOnDemand(project.code)
      .filter(({ module }) => module === fn.module)
      .map(({ path, range, isTakenOver }) => ({
        path,
        range,
        message: `it is started on demand${isTakenOver ? ', on any node' : ''}`,
      })),
  ];
}

const callContextPhrases: Partial<Record<LibraryEffect, string>> = {
  'runs on other nodes': 'on another node',
  transaction: 'in a transaction',
};

function describeCall(code: Code, site: CallSite): RelatedPlace {
  const { calls, under } = stepAt(site);
  const how = under.flatMap((name) => {
    const library = libraryEntryOf(code, { calls: name });
    return name === 'catch' ? 'and catches exits' : ((library && callContextPhrases[library.does]) ?? []);
  });
  return { ...placeOf(site), message: ['calls', calls, ...how.reverse()].join(' ') };
}
