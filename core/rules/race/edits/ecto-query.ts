/** Helpers for generating queries: how to refer to `Ecto.Query` macros and to a row's schema. */

import { schemaOf } from '../../../analysis/stores/queries';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { lookUpDefinitionData } from '../../../analysis/summaries/descriptions';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingOf, callBehind, usesOf } from '../../../analysis/values/bindings';
import { sameValue } from '../../../analysis/values/data-flow';
import { type FileFacts, moduleOf, parentOf, textOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { writtenModuleOf } from '../../../lint/edits/code';
import { addDirective } from '../../../lint/edits/definitions';
import type { TextEdit } from '../../../text/positions';
import { schemasDefinedIn } from '../analysis/schemas';

/** The name to call, and the edits that make it available: a directive, or a private function. */
export type Callable = { readonly name: string; readonly edits: readonly TextEdit[] };

/**
 * Returns how to call an `Ecto.Query` macro. Uses the qualified name if a new `import … only:` could narrow an existing import, including
 * one from a `use`.
 */
export function queryMacro(file: FileFacts, near: Expr, name: 'from' | 'lock' | 'where'): Callable {
  const module = moduleOf(file, near);
  const arity = name === 'where' ? 3 : 2;
  const imported = module?.imports.find((each) => each.module === 'Ecto.Query');
  const isDefined = module?.functions.some((def) => def.name === name);
  const isImported = imported ? (imported.only?.includes(`${name}/${arity}`) ?? true) : file.calls.has(`?.${name}`);
  if (isImported && !isDefined) return { name, edits: [] };
  if (imported || isDefined || module?.uses.some((use) => use.module !== 'GenServer')) {
    return { name: `Ecto.Query.${name}`, edits: imported ? [] : addDirective(file, module, 'require Ecto.Query') };
  }
  return { name, edits: addDirective(file, module, `import Ecto.Query, only: [${name}: ${arity}]`) };
}

/**
 * Infers a row's schema from its pattern, its query or a schema function it is passed to. `name` is code for the module, falling back on
 * `row.__struct__`.
 */
export function schemaOfRow(code: Code, file: FileFacts, row: Expr) {
  const binding = bindingOf(file, row);
  const head = binding && parentOf(file, binding.at);
  const struct = head?.kind === 'match' ? [head.pattern, head.value].find((e) => e.kind === 'map')?.struct : undefined;
  const read = callBehind(file, row);
  const named = struct ?? (read && isRepoCall(read) && /^get(?:_by)?!?$/.test(read.name) ? read.args[0] : undefined);
  const changer = (binding ? usesOf(file, binding) : [])
    .map((use) => parentOf(file, use))
    .find(
      (e): e is Call =>
        e?.kind === 'call' &&
        !e.local &&
        e.args[0]?.kind === 'variable' &&
        code.moduleNamed(e.module ?? '')?.schema === true &&
        sameValue(file, e.args[0], row),
    );
  const [module, name] =
    named?.kind === 'alias' ? [named.name, textOf(file, named.range)] : changer ? [changer.module, writtenModuleOf(file, changer)] : [];
  const home = module ?? (read && schemaOf(file, isRepoCall(read) ? read.args[0] : undefined));
  const schema = lookUpDefinitionData(file, code, home, schemasDefinedIn);
  return { ...schema, module: home, name: name ?? `${textOf(file, row.range)}.__struct__`, key: schema?.key?.name ?? 'id' };
}
