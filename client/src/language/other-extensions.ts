/** Fallbacks for what an Elixir extension such as ElixirLS or Expert would provide. */
import { Disposable, extensions } from 'vscode';

/** The part of `contributes` in an extension's manifest that is read here. */
export interface Contributions {
  readonly languages?: readonly { readonly id: string; readonly configuration?: string }[];
  readonly grammars?: readonly { readonly language?: string }[];
}

/** Registers a fallback while no extension matches `contributes`. Rechecks whenever extensions are installed or removed. */
export function unlessContributed(
  contributes: (contributions: Contributions) => boolean | undefined,
  register: () => Disposable,
): Disposable {
  let fallback: Disposable | undefined;
  function update(): void {
    if (!extensions.all.some(({ packageJSON }) => contributes(packageJSON.contributes ?? {}))) fallback ??= register();
    else {
      fallback?.dispose();
      fallback = undefined;
    }
  }
  update();
  return Disposable.from(extensions.onDidChange(update), { dispose: () => fallback?.dispose() });
}
