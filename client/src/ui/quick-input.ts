/** Helpers for VS Code's quick pick. */
import { type QuickPickItem, QuickPickItemKind, window } from 'vscode';

export interface PickItem<Value> extends QuickPickItem {
  readonly value: Value;
}

/** A line between groups of items, which cannot be chosen. */
export function separator<Value>(label: string, value: Value): PickItem<Value> {
  return { label, kind: QuickPickItemKind.Separator, value };
}

/** Shows a quick pick. Returns the chosen item's value, or undefined if the user dismisses it. */
export async function askOne<Value>(placeHolder: string, items: readonly PickItem<Value>[]): Promise<Value | undefined> {
  const chosen = await window.showQuickPick(items, { placeHolder, matchOnDetail: true, matchOnDescription: true, ignoreFocusOut: true });
  return chosen?.value;
}

/** Like `askOne`, but calls `search` for the items whenever the query changes, and keeps their order. */
export function askBySearch<Value>(
  title: string,
  placeholder: string,
  search: (query: string) => readonly PickItem<Value>[],
): Promise<Value | undefined> {
  const pick = window.createQuickPick<PickItem<Value>>();
  const list = (query: string) => {
    pick.items = search(query).map((item) => ({ ...item, alwaysShow: true }));
  };
  // By default VS Code puts the shortest matching label first. `sortByLabel` is missing from its stable typings.
  Object.assign(pick, { title, placeholder, sortByLabel: false, matchOnDescription: true, ignoreFocusOut: true });
  list('');
  return new Promise((resolve) => {
    pick.onDidChangeValue(list);
    pick.onDidAccept(() => {
      const [chosen] = pick.selectedItems;
      if (!chosen) return;
      resolve(chosen.value);
      pick.hide();
    });
    pick.onDidHide(() => {
      resolve(undefined);
      pick.dispose();
    });
    pick.show();
  });
}
