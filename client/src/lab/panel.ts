/** The panel of a race or a drill, which opens beside the code. */
import { type CancellationTokenSource, type ExtensionContext, Uri, ViewColumn, window } from 'vscode';
import type { EarlyLine, RunStatus } from '../../webview/messages';
import type { StepHost } from '../ui/next-step';
import { createResultPanel, type OnVerdictRequest, type ResultPage, type ResultPanel } from '../ui/result-panel';
import type { ToolName } from './tools';

export const verifyCommand = 'netsplit.verify';

/** Shows a run's progress in the panel. If `tab` is given, reveals the panel immediately; a newly opened panel gets `tab` as its title. */
export type TrackRun = (run: {
  readonly name: string;
  /** The folders of its projects. */
  readonly roots: readonly Uri[];
  readonly tab: string | undefined;
  readonly cancellation: CancellationTokenSource;
}) => TrackedRun;

interface TrackedRun extends StepHost {
  report(progress: string, early?: readonly EarlyLine[]): void;
  /** Ends the run. Shows `summary`, unless the run has already updated the result on the page. */
  end(summary?: string): void;
  /**
   * Ends the run and shows `answer`, such as a verdict: in the panel, which is reopened if needed, or as a notification if another run is
   * queued.
   */
  conclude(answer: Pick<RunStatus, 'text' | 'verification'>, onRequest?: OnVerdictRequest): void;
}

export interface RunPanel<Shown> extends Pick<ResultPanel<Shown>, 'update'> {
  show(shown: Shown, options?: { readonly preserveFocus: boolean }): void;
  readonly track: TrackRun;
}

export function createRunPanel<Shown extends { readonly root: string; readonly item: string; readonly ranAt?: number }>(
  context: ExtensionContext,
  {
    tool,
    title,
    ...page
  }: Pick<ResultPage<Shown>, 'isShown' | 'receive' | 'subjectsOf'> & { readonly tool: ToolName; title(shown: Shown): string },
): RunPanel<Shown> {
  /** The runs that have not ended, oldest first. The page shows the status of the first. */
  const runs: { status: RunStatus; hasShownResult: boolean; readonly cancel: () => void }[] = [];
  let onVerdictRequest: OnVerdictRequest | undefined;
  const panel = createResultPanel<Shown>(context, {
    ...page,
    kind: tool,
    type: tool,
    titleOf: title,
    // A saved history has no item.
    basisOf: ({ root, item, ranAt = 0 }) => (item === '' ? undefined : { roots: [Uri.parse(root, true)], at: ranAt, kind: 'run' }),
    cancelRun: () => runs[0]?.cancel(),
    onVerdictRequest: (request, column) => onVerdictRequest?.(request, column),
  });
  const column = (): ViewColumn => (window.activeTextEditor ? ViewColumn.Beside : ViewColumn.Active);

  const track: TrackRun = ({ name, roots, tab, cancellation }) => {
    let startedAt: number | undefined;
    const run: (typeof runs)[number] = {
      status: { title: name, text: 'Waiting for another run to end', state: 'running' },
      hasShownResult: false,
      cancel: () => cancellation.cancel(),
    };
    function change(status: Partial<RunStatus>): void {
      run.status = { ...run.status, ...status };
      if (run === runs[0]) panel.setStatus(run.status);
    }
    runs.push(run);
    panel.setStep(undefined);
    change({});
    if (tab !== undefined) panel.reveal(tab, { viewColumn: column(), preserveFocus: true });
    const listener = cancellation.token.onCancellationRequested(() => change({ state: 'cancelling' }));
    function end(answer?: Pick<RunStatus, 'text' | 'verification'>): void {
      if (!runs.includes(run)) return;
      listener.dispose();
      runs.splice(runs.indexOf(run), 1);
      if (runs[0] || !answer) panel.setStatus(runs[0]?.status);
      else panel.setStatus({ ...answer, title: name, state: 'ended' }, { roots, at: startedAt ?? Date.now(), kind: 'run' });
    }
    return {
      offer: panel.setStep,
      report(text, early = []) {
        startedAt ??= Date.now();
        change({ text, early: [...early] });
      },
      end: (summary) => end(summary && !run.hasShownResult ? { text: summary } : undefined),
      conclude(answer, onRequest) {
        onVerdictRequest = onRequest;
        end(answer);
        // The panel now shows the next queued run, so show the answer as a notification.
        if (runs.length > 0) void window.showInformationMessage(answer.text);
        else panel.reveal(tab ?? name, { viewColumn: column(), preserveFocus: true });
      },
    };
  };

  return {
    track,
    show: (shown, options) => panel.show(shown, { ...options, viewColumn: column() }),
    update: (change) =>
      panel.update((shown) => {
        const changed = change(shown);
        if (changed && runs[0]) runs[0].hasShownResult = true;
        return changed;
      }),
  };
}
