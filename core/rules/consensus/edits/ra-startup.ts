/** Suggestions for the code and configuration that start `:ra`. */

import { lookUpDefinitionData, perModule } from '../../../analysis/summaries/descriptions';
import { usesOfPattern } from '../../../analysis/values/bindings';
import { definitionOf } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { type FileFacts, findFunction, parentOf } from '../../../elixir/facts';
import { type Call, type Expr, isAtom, tupleItems } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/edits/basic';
import { codeOf, elixir, replaceCode, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { editIn } from '../../../lint/edits/lists';
import { freshName } from '../../../lint/edits/names';
import { addRuntimeSetting } from '../../../lint/edits/settings';
import { insertBefore } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import type { Label } from '../../../text/labels';
import type { TextEdit } from '../../../text/positions';

/**
 * Suggests adding a `start_ra_system` helper; `use` builds the edit that calls it. Like `:ra.start/0`, the helper returns `:ok` or raises,
 * but it does not restart a running system.
 */
function suggestSystemStartHelper(
  file: FileFacts,
  near: Call,
  label: Label | string,
  use: (call: string) => TextEdit,
): readonly Suggestion[] {
  const name = freshName(file, near, 'start_ra_system');
  const helper = addFunction(
    file,
    near,
    elixir`
      defp ${name} do
        {:ok, _apps} = Application.ensure_all_started(:ra)

        case :ra_system.start_default() do
          {:ok, _pid} -> :ok
          {:error, {:already_started, _pid}} -> :ok
        end
      end`,
  );
  return helper ? suggestFix(label, use(`${name}()`), helper) : [];
}

export const keepRunningSuggestions = (file: FileFacts, start: Call): readonly Suggestion[] =>
  suggestSystemStartHelper(file, start, 'Start the default system without restarting :ra', (call) => replace(start.range, call));

/** Suggests starting the `:default` system. Other systems get no suggestion, because only the user knows their configuration. */
export function startSystemSuggestions(file: FileFacts, server: Call): readonly Suggestion[] {
  const [system] = server.args;
  if (!system || !isAtom(definitionOf(file, system), 'default')) return [];
  const label = { title: 'Start the default system first', caveat: 'Every member has to, at each boot.' };
  return suggestSystemStartHelper(file, server, label, (call) => insertBefore(file, server, `:ok = ${call}`));
}

export function dataDirSuggestions(project: ProjectFacts): readonly Suggestion[] {
  const setting = `config :ra, data_dir: String.to_charlist(${tabStop('System.fetch_env!("RA_DATA_DIR")')})`;
  const atBoot = addRuntimeSetting(project, setting);
  const caveat = `Point \`RA_DATA_DIR\` at a volume${atBoot ? '' : ' where production is built'}, and move an existing log there.`;
  return suggestTemplate(
    { title: 'Set data_dir in production', caveat },
    atBoot ?? editIn(project, 'config/prod.exs', (text) => insertAt(text.trimEnd().length, `\n\n${setting}`)),
  );
}

/** Suggests passing the machine's config as a map. `given` is the argument as written, and `value` its resolved definition. */
export function configMapSuggestions(file: FileFacts, given: Expr, value: Expr, project: ProjectFacts | undefined): readonly Suggestion[] {
  const isEmpty = isAtom(value, 'nil') || (value.kind === 'list' && value.items.length === 0);
  const isKeyword = value.kind === 'list' && !value.tail && value.items.every(({ kind }) => kind === 'pair');
  const code = codeOf(file, given.range);
  const literal = isEmpty ? '%{}' : value.kind === 'list' && value.bare ? `%{${code}}` : `%{${code.slice(1, -1)}}`;
  const map = !isEmpty && !isKeyword ? `%{${tabStop('config')}: ${code}}` : given === value ? literal : `Map.new(${code})`;
  const title = isEmpty ? 'Pass an empty map' : 'Pass a map';
  const edit = isAtom(value, 'nil') ? replace(value.range, '%{}') : replaceCode(file, given.range, map);
  const machine = tupleItems(parentOf(file, given))[1];
  const takesMap = lookUpDefinitionData(file, project?.code, constantOf(file, machine), initAcceptsMapByModule) ?? isEmpty;
  return (isEmpty || isKeyword) && takesMap
    ? suggestFix(title, edit)
    : suggestTemplate({ title, caveat: '`init/1` has to read it as one.' }, edit);
}

/** For each module with an `init/1`, returns whether it accepts a map: it ignores its argument, or reads it only with map operations. */
function initAcceptsMapByModule(file: FileFacts) {
  const readsMap = (e: Expr | undefined): boolean =>
    e?.kind === 'access' || e?.kind === 'field' || (e?.kind === 'call' && e.module === 'Map');
  const takesMap = (config: Expr | undefined): boolean =>
    config?.kind === 'map' || (config?.kind === 'variable' && usesOfPattern(file, config).every((use) => readsMap(parentOf(file, use))));
  return perModule(file, (module) => findFunction(module, 'init', 1)?.clauses.every(({ clause }) => takesMap(clause.patterns[0])));
}
