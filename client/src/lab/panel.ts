/** The panel of a race or a drill: it opens beside the code, and says when its item has passed since. */
import { type ExtensionContext, ViewColumn, window } from 'vscode';
import { createResultPanel, type ResultPage } from '../result-panel';
import type { ToolName } from './tools';

export interface RunPanel<Shown> {
  show(shown: Shown, options?: { readonly preserveFocus: boolean }): void;
  /** If the page shows the result of this item, it says that this has passed since. */
  passed(item: string): void;
}

export function createRunPanel<Shown extends { readonly item: string; readonly hasPassed?: true }>(
  context: ExtensionContext,
  { tool, title, ...page }: Pick<ResultPage<Shown>, 'isShown' | 'receive'> & { readonly tool: ToolName; readonly title: string },
): RunPanel<Shown> {
  const panel = createResultPanel<Shown>(context, { ...page, kind: tool, type: tool, titleOf: () => title });
  return {
    show: (shown, options) =>
      panel.show(shown, { ...options, viewColumn: window.activeTextEditor ? ViewColumn.Beside : ViewColumn.Active }),
    passed: (item) => panel.update((shown) => (shown.item === item ? { ...shown, hasPassed: true } : undefined)),
  };
}
