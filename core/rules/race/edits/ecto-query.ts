/** Queries in suggestions: how they call the macros of `Ecto.Query`, and name a schema. */

import { bindingOf } from '../../../analysis/values/bindings';
import { type FileFacts, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { codeOf, replaceCode, suggest } from '../../../lint/edits/code';
import { addDirective } from '../../../lint/edits/definitions';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { TextEdit } from '../../../text/positions';
import { isRepo } from '../analysis/commits';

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

/** Code for the schema of a row: as its pattern or its query names it, or else asked of the struct. */
export function schemaOfRow(file: FileFacts, row: Expr): string {
  const binding = bindingOf(file, row);
  const head = binding && parentOf(file, binding.at);
  const struct = head?.kind === 'match' ? [head.pattern, head.value].find((e) => e.kind === 'map')?.struct : undefined;
  const read = binding?.source.from === 'value' ? binding.source.expr : undefined;
  const named = struct ?? (read?.kind === 'call' && /^get(?:_by)?!?$/.test(read.name) ? read.args[0] : undefined);
  return named?.kind === 'alias' ? textOf(file, named.range) : `${textOf(file, row.range)}.__struct__`;
}

export function ownRowsOnly(file: FileFacts, call: Call): readonly Suggestion[] {
  const [schema] = call.args;
  if (!isRepo(call) || schema?.kind !== 'alias') return [];
  const from = queryMacro(file, call, 'from');
  const query = `${from.name}(r in ${codeOf(file, schema.range)}, where: r.${tabStop('node')} == ^to_string(node()))`;
  return suggest(
    { title: 'Delete only the rows of this node', caveat: 'It needs a column that names the node.' },
    ...from.edits,
    replaceCode(file, schema.range, query),
  );
}
