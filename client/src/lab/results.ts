/** Turns the events of one run of the CLI into test states, messages, output and squiggles. */
import { type CancellationToken, Location, Position, type TestItem, TestMessage, type TestRun, Uri } from 'vscode';
import type { Place } from '../../../core/picture/types';
import type { EarlyLine } from '../../webview/messages';
import type { Blocked, LabEvent, Progress, Report, Scenario, ScenarioResult } from './cli';
import type { Job } from './jobs';
import { resultFor } from './later-run';
import type { FailureOf, Presenter, ResultOrigin } from './presenter';
import type { Squiggles } from './squiggles';
import { childrenOf, isBuiltInDrill, kindOf, markStatus, rootOf, type TestTree, withDescendants } from './tree';

export interface ResultViews<Shown> {
  readonly tree: TestTree;
  readonly squiggles: Squiggles<Shown>;
  /** The failures of each item's last run, by the `contextValue` of their test messages. */
  readonly messages: Map<string, Shown>;
  /** The page of each item's last run, by item id. Filled only if the presenter has `pageOfResult`. */
  readonly pages: Map<string, Shown>;
}

export interface RunEventHandler<Event, Shown> {
  handle(event: Event): void;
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

export function createRunEventHandler<Result extends ScenarioResult, Whole extends Report, Shown extends ResultOrigin>(
  presenter: Presenter<Result, Whole, Shown>,
  job: Job,
  run: TestRun,
  token: CancellationToken,
  { tree, squiggles, messages, pages }: ResultViews<Shown>,
  progress: (message: string) => void,
): RunEventHandler<LabEvent<Result, Whole>, Shown> {
  const root = rootOf(job.project);
  const items = new Map<string, TestItem>();
  const results = new Map<string, Result>();
  /** The ids of the run's items when it started, including any that it later removes. */
  const asked = new Set(job.targets.flatMap(withDescendants).map(({ id }) => id));
  const outcome: RunEventHandler<unknown, Shown>['outcome'] = { findings: [], pages: [], blocked: [], early: [] };
  const originOf = ({ id }: TestItem): ResultOrigin => ({ root: root.toString(), item: id });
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

  function messageOf(item: TestItem, result: Result, failure: FailureOf<Result>): TestMessage {
    const message = new TestMessage([failure.message, '', ...presenter.detailsOf(failure)].join('\n'));
    message.location = locationOf(failure);
    message.contextValue = `netsplit.${presenter.tool}:${item.id} ${result.failures.indexOf(failure)} ${failure.rule} ${failure.path}:${failure.line}`;
    messages.set(message.contextValue, presenter.pageOfFailure(originOf(item), result, failure));
    return message;
  }

  function finish(result: Result): void {
    const { id, status, failures } = result;
    const durationMs = presenter.durationOf(result);
    const item = items.get(id);
    if (!item) return;
    results.set(id, result);
    write(presenter.linesOf(result).join('\n  '), item);
    markStatus(item, status);
    const page = presenter.pageOfResult?.(originOf(item), result);
    if (page) {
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
      run.errored(item, new TestMessage(`Inconclusive: ${presenter.reasonOf(result)}`), durationMs);
    else if (status === 'passed') run.passed(item, durationMs);
    else run.skipped(item);
    if (status === 'passed' || status === 'survived' || status === 'info') squiggles.clear((other) => other === item.id);
    updatePage();
  }

  /** Updates the open page with its item's new result, or marks it outdated. `end` is the final report or error, once there is one. */
  function updatePage(end?: Whole | string): void {
    presenter.update((shown) => {
      if (shown.root !== root.toString()) return undefined;
      const isGone =
        end !== undefined && kindOf({ id: shown.item }) === 'scenario' && !withDescendants(job.project).some(({ id }) => id === shown.item);
      const all = [...results.values()].map((result) => ({ item: items.get(result.id)?.id ?? '', result }));
      const ran = resultFor({ item: shown.item, name: presenter.nameOf(shown), isGone }, all);
      const wasCutShort = ran?.result.status === 'not-run' || (ran?.result.status === 'inconclusive' && token.isCancellationRequested);
      // Wait for the final report before showing a pass, because only the report has the coverage.
      if (ran?.result.status === 'passed' && end === undefined && presenter.uncheckedIn) return undefined;
      if (ran && !wasCutShort) {
        const page = presenter.pageAfter(
          shown,
          { root: shown.root, item: ran.item },
          ran.result,
          typeof end === 'object' ? end : undefined,
        );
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
  function report(whole: Whole): void {
    if (job.unwritten) presenter.onBuiltInReport?.(job.unwritten.id, whole);
    const only = presenter.resultOf?.(whole);
    if (only) {
      plan([only]);
      finish(only);
    }
    const failed = new Set([...results.values()].flatMap(({ id, status }) => (status === 'failed' ? (items.get(id)?.id ?? []) : [])));
    squiggles.clear((id) => failed.has(id));
    for (const finding of whole.findings) {
      const cause = presenter.causeOf(finding);
      const all = cause.scenarios.flatMap((id) => {
        const [item, result] = [items.get(id), results.get(id)];
        const failure = result?.failures.find(
          ({ rule, path, line }) => rule === finding.rule && path === finding.path && line === cause.failure.line,
        );
        const page = item && result && presenter.pageOfFailure(originOf(item), result, failure ?? cause.failure);
        return page ? [presenter.withFinding?.(page, finding) ?? page] : [];
      });
      const related = presenter.relatedOf?.(finding) ?? finding.related;
      for (const shown of all) squiggles.add({ ...finding, related }, shown, presenter.confirmedBy?.(finding));
      if (finding.severity !== 'info' || cause.failure.severity !== 'info') outcome.findings.push(...all.slice(0, 1));
    }
    const lead = whole.unfinished
      ? [whole.unfinished.coverage, 'Raise the time budget in the setting `netsplit.race.arguments` to run the rest.']
      : [];
    const summary = [...lead, ...presenter.summaryOf(whole)];
    if (summary.length > 0) write(summary.join('\n'));
    const [reason] = [...results.values()].flatMap((result) => (result.status === 'not-run' ? (presenter.reasonOf(result) ?? []) : []));
    if (whole.stopped === 'error' && reason !== undefined) outcome.error = reason;
    withdrawPasses(presenter.uncheckedIn?.(whole));
    markInconclusive(whole.problems ?? []);
    updatePage(whole);
    outcome.summary = [...lead, ...statusCountLines([...results.values()]), ...(whole.problems ?? []), ...presenter.summaryOf(whole)].join(
      '\n',
    );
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
          progress(event.text.startsWith('This runs') ? 'Starting' : event.text);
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

/** One line for each status that occurs, such as `Passed: 2 of 3`. */
function statusCountLines(results: readonly ScenarioResult[]): readonly string[] {
  const labels: Readonly<Record<ScenarioResult['status'], string>> = {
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

export function progressText({ finished, total, remainingMs, test, text = test }: Progress): string {
  const left = remainingMs < 90_000 ? `${Math.ceil(remainingMs / 1000)} s` : `${Math.round(remainingMs / 60_000)} min`;
  return `${test ? 'Test' : 'Scenario'} ${Math.min(finished + 1, total)} of ${total}${remainingMs > 0 ? `, about ${left} left` : ''}${text ? `: ${text}` : ''}`;
}
