/** Turns the events of one run of the CLI into test states, messages, output and squiggles. */

import { type CancellationToken, Location, Position, type TestItem, TestMessage, type TestRun, Uri } from 'vscode';
import { positionText, type RunProgress, timeLeftText } from '../../../core/lab/progress';
import type { Place } from '../../../core/picture/types';
import type { FailureView, ResultView, RunView } from '../../../core/picture/view';
import { failureLines, resultLines, stepText } from '../../../core/picture/view-lines';
import type { EarlyLine, ResultOrigin } from '../../webview/messages';
import type { Blocked, Finding, LabEvent, Report, Scenario } from './cli';
import type { Job } from './jobs';
import { failureAfter, resultFor } from './later-run';
import type { Presenter } from './presenter';
import type { Squiggles } from './squiggles';
import { childrenOf, isBuiltInDrill, kindOf, markStatus, rootOf, type TestTree, withDescendants } from './tree';

export interface ResultViews<Shown> {
  readonly tree: TestTree;
  readonly squiggles: Squiggles<Shown>;
  /** The failures of each item's last run, by the `contextValue` of their test messages. */
  readonly messages: Map<string, Shown>;
  /** The page of each item's last run, by item id. Only a drill has a page without a failure. */
  readonly pages: Map<string, Shown>;
}

export interface RunEventHandler<Shown> {
  handle(event: LabEvent): void;
  /** Complete only after the last event. */
  readonly outcome: {
    readonly findings: Shown[];
    readonly pages: Shown[];
    readonly blocked: Blocked[];
    /** The lines on the scenarios that have ended so far. */
    readonly early: EarlyLine[];
    error?: string;
    summary?: string;
  };
}

export function createRunEventHandler<Shown extends ResultOrigin>(
  presenter: Presenter<Shown>,
  job: Job,
  run: TestRun,
  token: CancellationToken,
  { tree, squiggles, messages, pages }: ResultViews<Shown>,
  progress: (message: string) => void,
): RunEventHandler<Shown> {
  const root = rootOf(job.project);
  const items = new Map<string, TestItem>();
  const results = new Map<string, ResultView>();
  /** The ids of the run's items when it started, including any that it later removes. */
  const asked = new Set(job.targets.flatMap(withDescendants).map(({ id }) => id));
  const outcome: RunEventHandler<Shown>['outcome'] = { findings: [], pages: [], blocked: [], early: [] };
  const ranAt = Date.now();
  const originOf = ({ id }: Pick<TestItem, 'id'>): ResultOrigin => ({ root: root.toString(), item: id, ranAt });
  const write = (text: string, item?: TestItem) => run.appendOutput(`${text}\n`.replace(/\r?\n/g, '\r\n'), undefined, item);
  const locationOf = ({ path, line }: Place) => new Location(Uri.joinPath(root, path), new Position(line - 1, 0));

  function parentOf({ path, line }: Scenario): TestItem | undefined {
    if (job.unwritten) return job.unwritten;
    const inFile = job.targets.filter(({ uri }) => uri?.path === Uri.joinPath(root, path ?? '').path);
    return inFile.find((item) => lines.get(item) === line) ?? inFile[0];
  }
  /** The items' line numbers when the CLI started. The user may edit the file during compilation. */
  const lines = new Map(job.targets.map((item) => [item, (item.range?.start.line ?? 0) + 1]));

  function plan(scenarios: readonly Scenario[]): void {
    // A race sends its plan again when it adds scenarios.
    for (const scenario of scenarios.filter(({ id }) => !items.has(id))) {
      const parent = parentOf(scenario);
      if (!parent) continue;
      const isOne = kindOf(parent) === job.tool || isBuiltInDrill(parent);
      const isAlone = isOne && scenarios.every((other) => other === scenario || parentOf(other) !== parent);
      items.set(scenario.id, isAlone ? parent : tree.scenarioItem(parent, scenario));
    }
    const planned = new Set(items.values());
    const gone = job.targets.flatMap(({ children }) => childrenOf(children)).filter((child) => !planned.has(child));
    for (const item of gone) item.parent?.children.delete(item.id);
    // Remove scenarios that no longer exist: after a fix, a recorded call runs different statements and becomes a new scenario.
    const replaced = job.targets.filter((item) => kindOf(item) === 'scenario' && !planned.has(item));
    for (const item of replaced) item.parent?.children.delete(item.id);
    squiggles.clear((id) => [...gone, ...replaced].some((item) => item.id === id));
    for (const item of planned) if (!hasFinished(item)) run.enqueued(item);
    if (planned.size === 0) for (const item of job.targets) run.skipped(item);
  }

  function messageOf(item: TestItem, result: ResultView, failure: FailureView): TestMessage {
    const message = new TestMessage(failureLines(failure).join('\n'));
    message.location = locationOf(failure);
    message.contextValue = `netsplit.${presenter.tool}:${item.id} ${result.failures.indexOf(failure)} ${failure.rule} ${failure.path}:${failure.line}`;
    messages.set(message.contextValue, presenter.pageOf(originOf(item), result, failure));
    return message;
  }

  function finish(result: ResultView): void {
    const { id, status, reason, failures, durationMs, rows = [] } = result;
    const item = items.get(id);
    if (!item) return;
    results.set(id, result);
    write(resultLines(result).join('\n  '), item);
    markStatus(item, status);
    if (result.picture && rows.some((row) => row.status !== 'not-run')) {
      const page = presenter.pageOf(originOf(item), result);
      pages.set(item.id, page);
      outcome.pages.push(page);
    }
    if (status === 'failed')
      run.failed(
        item,
        failures.flatMap((failure) => (failure.severity === 'info' ? [] : messageOf(item, result, failure))),
        durationMs,
      );
    else if (status === 'inconclusive' && !token.isCancellationRequested)
      run.errored(item, new TestMessage(`Inconclusive: ${reason}`), durationMs);
    else if (status === 'passed') run.passed(item, durationMs);
    else run.skipped(item);
    if (status === 'passed' || status === 'survived' || status === 'info') squiggles.clear((other) => other === item.id);
    updatePage();
  }

  /** Updates the open page with its item's new result, or marks it outdated. `end` is the final report or error, once there is one. */
  function updatePage(end?: Report | string): void {
    presenter.update((shown) => {
      if (shown.root !== root.toString()) return undefined;
      const { name, failure } = presenter.subjectOf(shown);
      const isGone =
        end !== undefined && kindOf({ id: shown.item }) === 'scenario' && !withDescendants(job.project).some(({ id }) => id === shown.item);
      const all = [...results.values()].map((result) => ({ item: items.get(result.id)?.id ?? '', result }));
      const ran = resultFor({ item: shown.item, name, isGone }, all);
      const wasCutShort = ran?.result.status === 'not-run' || (ran?.result.status === 'inconclusive' && token.isCancellationRequested);
      // Wait for the final report before showing a pass, because only the report has the coverage.
      if (ran?.result.status === 'passed' && end === undefined && presenter.tool === 'race') return undefined;
      if (ran && !wasCutShort) {
        const view = typeof end === 'object' ? end.view : undefined;
        const next = failureAfter(failure, ran.result);
        const page = presenter.pageOf(originOf({ id: ran.item }), ran.result, next && asReported(next, view), view);
        // Sort the open page first, so that no other page replaces it when the run ends.
        outcome.pages.sort((a, b) => Number(b.item === page.item) - Number(a.item === page.item));
        return JSON.stringify(page) === JSON.stringify(shown) ? undefined : page;
      }
      if (end === undefined || !(ran || asked.has(shown.item))) return undefined;
      return {
        ...shown,
        outdated: isGone && !ran ? 'The last run no longer had this scenario.' : 'The last run ended before it had a result.',
      };
    });
  }

  /** Handles the final report. Squiggles come from its findings, because only those respect the configuration and suppression comments. */
  function report(whole: Report): void {
    const { view, unfinished } = whole;
    if (job.unwritten) presenter.onBuiltInReport?.(job.unwritten.id, whole, [...results.values()]);
    for (const result of view.results ?? []) {
      plan([result]);
      finish(result);
    }
    const failed = new Set([...results.values()].flatMap(({ id, status }) => (status === 'failed' ? (items.get(id)?.id ?? []) : [])));
    squiggles.clear((id) => failed.has(id));
    for (const { index, severity, failure, results: ids } of view.findings) {
      const all = ids.flatMap((id) => {
        const [item, result] = [items.get(id), results.get(id)];
        const own = result?.failures.find((each) => isAtSamePlace(each, failure)) ?? failure;
        return item && result ? [presenter.pageOf(originOf(item), result, asReported(own, view))] : [];
      });
      const finding = whole.findings[index];
      if (finding) for (const shown of all) squiggles.add(withTimeline(finding, failure), shown, failure.confirms);
      if (severity !== 'info' || failure.severity !== 'info') outcome.findings.push(...all.slice(0, 1));
    }
    const lead = unfinished ? [unfinished.coverage, unfinished.next] : [];
    write([...view.coverage, view.verdict, ...lead.slice(1)].join('\n'));
    const [reason] = [...results.values()].flatMap((result) => (result.status === 'not-run' ? (result.reason ?? []) : []));
    if (whole.stopped === 'error' && reason !== undefined) outcome.error = reason;
    withdrawPasses(view.unchecked);
    markInconclusive(whole.problems ?? []);
    updatePage(whole);
    outcome.summary = [...lead, ...statusCountLines([...results.values()]), ...(whole.problems ?? []), ...view.coverage].join('\n');
  }

  /** Given a `reason`, downgrades passed scenarios to "survived". VS Code allows changing a passed test to skipped within a run. */
  function withdrawPasses(reason: string | undefined): void {
    for (const [id, result] of results) {
      const item = items.get(id);
      if (reason === undefined || !item || result.status !== 'passed') continue;
      results.set(id, { ...result, status: 'survived', reason });
      markStatus(item, 'survived');
      run.skipped(item);
    }
  }

  /**
   * Marks items as errored if the run as a whole was inconclusive. Otherwise VS Code would show a parent of passed and skipped children as
   * green.
   */
  function markInconclusive(problems: readonly string[]): void {
    const isSaid = [...results.values()].some(({ status }) => status === 'inconclusive');
    if (problems.length === 0 || isSaid || token.isCancellationRequested) return;
    const message = `Inconclusive: ${problems.join('\n')}`;
    write(message);
    const isJudged = (item: TestItem) =>
      [...results.values()].some(
        ({ id, status }) => items.get(id) === item && (status === 'passed' || status === 'info' || status === 'failed'),
      );
    for (const item of job.unwritten ? [job.unwritten] : job.targets) if (!isJudged(item)) run.errored(item, new TestMessage(message));
  }

  function fail(message: string): void {
    write(message);
    const open = job.targets
      .flatMap(withDescendants)
      .filter((item) => !hasFinished(item) && (job.targets.includes(item) || isPlanned(item)));
    if (!token.isCancellationRequested) outcome.error = message;
    for (const item of open) {
      if (token.isCancellationRequested) run.skipped(item);
      else run.errored(item, new TestMessage(message));
    }
    updatePage(message);
  }
  const isPlanned = (item: TestItem) => [...items.values()].includes(item);
  const hasFinished = (item: TestItem) => [...results.keys()].some((id) => items.get(id) === item);

  let stage = '';
  return {
    outcome,
    handle(event) {
      switch (event.type) {
        case 'message':
          progress(event.isAnnouncement ? 'Starting' : event.text);
          return write(event.text);
        case 'blocked':
        case 'refused':
          return void outcome.blocked.push(event);
        case 'planned':
          return plan(event.scenarios);
        case 'started': {
          const item = items.get(event.id);
          // A drill contains several scenarios, so its count comes from `progress` events instead.
          if (job.tool === 'race') progress(`Scenario ${results.size + 1} of ${items.size}`);
          return item && run.started(item);
        }
        case 'progress':
          stage = progressText(event);
          return progress(stage);
        case 'result':
          outcome.early.push({ text: event.text, isFailure: event.status === 'failed' }, ...event.notes.map((text) => ({ text })));
          write([event.text, ...event.notes].join('\n'), items.get(event.id));
          return progress(stage);
        case 'finished':
          return finish(event.scenario);
        case 'report':
          return report(event);
        case 'error':
          return fail(event.message);
      }
    },
  };
}

const isAtSamePlace = (a: FailureView, b: FailureView): boolean => a.rule === b.rule && a.path === b.path && a.line === b.line;

/** Adds what only the final finding knows of a failure. */
function asReported(failure: FailureView, view: RunView | undefined): FailureView {
  const { confirms, sameCause } = view?.findings.find((finding) => isAtSamePlace(finding.failure, failure))?.failure ?? {};
  return { ...failure, ...(confirms && { confirms }), ...(sameCause && { sameCause }) };
}

/** An injected fault has no place. It led to a drill's failure, so it is listed anyway, at the finding's own line. */
function withTimeline(finding: Finding, failure: FailureView): Finding {
  if (failure.scenario === undefined) return finding;
  const at = ({ path, line = 1 }: Partial<Place>, start = { line, column: 1 }) =>
    path === undefined ? { path: finding.path, range: finding.range } : { path, range: { start, end: start } };
  const causes = (failure.possibleCauses ?? []).map((cause) => ({
    message: `Possible cause (${cause.rule}): ${cause.message}`,
    ...at(cause),
  }));
  return { ...finding, related: [...failure.steps.map((step) => ({ message: stepText(step, failure), ...at(step) })), ...causes] };
}

/** One line for each status that occurs, such as `Passed: 2 of 3`. */
function statusCountLines(results: readonly ResultView[]): readonly string[] {
  const labels: Readonly<Record<ResultView['status'], string>> = {
    failed: 'Failed',
    inconclusive: 'Inconclusive',
    info: 'Reproduced a failure of severity info',
    'not-run': 'Not run',
    skipped: 'Skipped',
    survived: 'Checked none of your code',
    passed: 'Passed',
  };
  return Object.entries(labels).flatMap(([status, label]) => {
    const count = results.filter((result) => result.status === status).length;
    return count > 0 ? `${label}: ${count} of ${results.length}` : [];
  });
}

export function progressText(event: RunProgress): string {
  const text = event.text ?? event.test;
  return `${positionText(event)}${event.remainingMs > 0 ? `, ${timeLeftText(event)}` : ''}${text ? `: ${text}` : ''}`;
}
