/** *Test it on real nodes*: remembers the drill files that the wizard created, and runs them through the Testing view. */

import { type Event, EventEmitter, type Memento, Uri } from 'vscode';
import { isRunning, type Trial, type TrialDrill, type TrialRun, type TrialSubject } from '../../webview/design/trial-state';
import { isShownDrill, type ShownDrill } from '../../webview/drill/messages';
import type { ResultOrigin } from '../../webview/messages';
import type { Proposal } from '../lab/blocked';
import type { Lab } from '../lab/lab';
import type { RunWatcher } from '../lab/runs';
import { whyOutdated } from '../ui/freshness';
import type { NextStep } from '../ui/next-step';
import { exists } from '../workspace/folders';

export interface Trials {
  readonly onDidChange: Event<void>;
  add(folder: Uri, subject: TrialSubject): Promise<void>;
  /** Leaves out drill files that were deleted. */
  list(folder: Uri): Promise<readonly Trial[]>;
  start(folder: Uri, path: string): Promise<void>;
  /** Presses a button of the last run's next step. */
  takeStep(folder: Uri, path: string, button: string): Promise<void>;
  cancel(folder: Uri, path: string): void;
}

export function createTrials(memory: Memento, lab: Lab): Trials {
  const changed = new EventEmitter<void>();
  const runs = new Map<string, TrialRun>();
  const steps = new Map<string, NextStep>();
  const projects = new Map<string, readonly Uri[]>();
  /** Has an entry from the click until the run ends, so that a double click starts one run. */
  const cancellers = new Map<string, (() => void) | undefined>();
  const memoryKey = (folder: Uri) => `netsplit.design.drills:${Uri.joinPath(folder, 'mix.exs')}`;
  const subjectsIn = (folder: Uri) => memory.get<readonly TrialSubject[]>(memoryKey(folder), []);
  const runKey = (folder: Uri, path: string) =>
    `${Uri.joinPath(folder, path)} ${subjectsIn(folder).find((subject) => subject.path === path)?.design}`;

  async function start(folder: Uri, path: string, proposal?: Proposal): Promise<void> {
    const key = runKey(folder, path);
    if (cancellers.has(key)) return;
    cancellers.set(key, undefined);
    let run: TrialRun = { state: 'running', text: 'Waiting for another run to end', drills: [], startedAt: Date.now() };
    const update = (change: Partial<TrialRun>) => {
      run = { ...run, ...change };
      runs.set(key, run);
      changed.fire();
    };
    // A run that is cancelled in the queue ends long before its turn, so wait for `end` too.
    await new Promise<void>((resolve, reject) => {
      const watcher: RunWatcher = {
        begin(cancellation, roots) {
          cancellers.set(key, () => cancellation.cancel());
          cancellation.token.onCancellationRequested(() => isRunning(run) && update({ state: 'cancelling' }));
          projects.set(key, roots);
          update({ startedAt: Date.now() });
        },
        report: (text, pages) => update({ text, drills: drillsOf(pages) }),
        offer(step) {
          steps.set(key, step);
          update({ step: { message: step.message, buttons: step.buttons } });
        },
        runAgain: (proposed) => start(folder, path, proposed),
        end(outcome) {
          if (!isRunning(run)) return;
          const drills = drillsOf(outcome?.pages ?? []);
          const error = outcome?.error ?? (drills.length === 0 ? outcome?.summary || 'no drill has a result.' : undefined);
          update({ state: run.state === 'cancelling' ? 'cancelled' : error ? 'error' : 'ended', text: error ?? '', drills });
          resolve();
        },
      };
      lab.runDrillFile(Uri.joinPath(folder, path), { watcher, proposal }).then(resolve, reject);
    }).finally(() => cancellers.delete(key));
  }

  return {
    onDidChange: changed.event,
    async add(folder, subject) {
      await memory.update(memoryKey(folder), [...subjectsIn(folder).filter(({ path }) => path !== subject.path), subject]);
      const key = runKey(folder, subject.path);
      if (!isRunning(runs.get(key))) runs.delete(key);
      changed.fire();
    },
    async list(folder) {
      const subjects = subjectsIn(folder);
      const found = await Promise.all(subjects.map(({ path }) => exists(Uri.joinPath(folder, path)).catch(() => false)));
      return subjects
        .filter((_, index) => found[index])
        .map((subject) => {
          const key = runKey(folder, subject.path);
          const [run, roots = [folder]] = [runs.get(key), projects.get(key)];
          const outdated = run && !isRunning(run) ? whyOutdated({ roots, at: run.startedAt, kind: 'run' }) : undefined;
          return { ...subject, run, outdated };
        });
    },
    start,
    takeStep: async (folder, path, button) => steps.get(runKey(folder, path))?.choose(button),
    cancel: (folder, path) => cancellers.get(runKey(folder, path))?.(),
  };
}

const drillsOf = (pages: readonly ResultOrigin[]): readonly TrialDrill[] => pages.filter(isShownDrill).map(drillOf);

function drillOf({ item, picture: { name, status, failures, scenarios, stopped, consistency } }: ShownDrill): TrialDrill {
  const failure = failures.find(({ severity }) => severity !== 'warning') ?? failures[0];
  const reason = failure?.message ?? scenarios.find((scenario) => scenario.status === status)?.notes[0] ?? stopped;
  return { item, name, status, consistency, reason: status === 'passed' ? undefined : reason };
}
