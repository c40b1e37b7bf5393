/**
 * The entry point of the single bundle for desktop and browser. Host-specific code is imported lazily, because the other host cannot load
 * it.
 */
import type { ExtensionContext } from 'vscode';

export { deactivate } from './extension';

declare const process: { readonly versions?: { readonly node?: string } } | undefined;

export async function activate(context: ExtensionContext): Promise<void> {
  const { activate } = await (typeof process === 'object' && process.versions?.node ? import('./main.node') : import('./main.browser'));
  return activate(context);
}
