/** How a suggestion calls the macros of `Ecto.Query`. */

import { type FileFacts, moduleOf } from '../../../elixir/facts';
import type { Expr } from '../../../elixir/ir';
import { addDirective } from '../../../lint/edits/definitions';
import type { TextEdit } from '../../../text/positions';

/** The name to call, and the edits that make it available. A new `import … only:` would narrow an import that a `use` brings. */
export function queryMacro(
  file: FileFacts,
  near: Expr,
  name: 'from' | 'lock',
): { readonly name: string; readonly edits: readonly TextEdit[] } {
  const module = moduleOf(file, near);
  const imported = module?.imports.find((each) => each.module === 'Ecto.Query');
  const isDefined = module?.functions.some((def) => def.name === name);
  const isImported = imported ? (imported.only?.includes(`${name}/2`) ?? true) : file.calls.has(`?.${name}`);
  if (isImported && !isDefined) return { name, edits: [] };
  if (imported || isDefined || module?.uses.some((use) => use.module !== 'GenServer')) {
    return { name: `Ecto.Query.${name}`, edits: imported ? [] : addDirective(file, module, 'require Ecto.Query') };
  }
  return { name, edits: addDirective(file, module, `import Ecto.Query, only: [${name}: 2]`) };
}
