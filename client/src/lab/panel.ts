/** The panel of a race or a drill, which opens beside the code. */
import { type ExtensionContext, ViewColumn, window } from 'vscode';
import { createResultPanel, type ResultPage, type ResultPanel } from '../result-panel';
import type { ToolName } from './tools';

export interface RunPanel<Shown> extends Pick<ResultPanel<Shown>, 'update'> {
  show(shown: Shown, options?: { readonly preserveFocus: boolean }): void;
}

export function createRunPanel<Shown>(
  context: ExtensionContext,
  { tool, title, ...page }: Pick<ResultPage<Shown>, 'isShown' | 'receive'> & { readonly tool: ToolName; title(shown: Shown): string },
): RunPanel<Shown> {
  const panel = createResultPanel<Shown>(context, { ...page, kind: tool, type: tool, titleOf: title });
  return {
    show: (shown, options) =>
      panel.show(shown, { ...options, viewColumn: window.activeTextEditor ? ViewColumn.Beside : ViewColumn.Active }),
    update: panel.update,
  };
}
