/** Suggestions for the code and configuration that start `:ra`. */

import { definitionOf } from '../../../analysis/values/data-flow';
import type { FileFacts } from '../../../elixir/facts';
import { type Call, type Expr, isAtom } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/edits/basic';
import { codeOf, elixir, replaceCode, suggest } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { editIn } from '../../../lint/edits/lists';
import { freshName } from '../../../lint/edits/names';
import { addRuntimeSetting, configuredNodes, nodesSetting, withSetting } from '../../../lint/edits/settings';
import { insertBefore } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import { replaceableNodeList } from '../../../project/usage/node-lists';
import type { Label } from '../../../text/labels';
import type { TextEdit } from '../../../text/positions';

/** Like `:ra.start/0` the function returns `:ok` or raises, but it leaves a running system alone. */
function withSystemStart(file: FileFacts, near: Call, label: Label | string, use: (call: string) => TextEdit): readonly Suggestion[] {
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
  return helper ? suggest(label, use(`${name}()`), helper) : [];
}

export const keepRunningSuggestions = (file: FileFacts, start: Call): readonly Suggestion[] =>
  withSystemStart(file, start, 'Start the default system without restarting :ra', (call) => replace(start.range, call));

/** None for another system, whose configuration only the user knows. */
export function startSystemSuggestions(file: FileFacts, server: Call): readonly Suggestion[] {
  const [system] = server.args;
  if (!system || !isAtom(definitionOf(file, system), 'default')) return [];
  const label = { title: 'Start the default system first', caveat: 'Every member has to, at each boot.' };
  return withSystemStart(file, server, label, (call) => insertBefore(file, server, `:ok = ${call}`));
}

export function configuredMembersSuggestions(file: FileFacts, project: ProjectFacts | undefined, members: Expr): readonly Suggestion[] {
  const visible = replaceableNodeList(file, members);
  const configured = configuredNodes(file, project, 'ra_nodes');
  const edit = visible && configured ? replace(visible.range, configured) : undefined;
  const label = { title: 'Take the members from the configuration', caveat: 'Set the same nodes on every member.' };
  return withSetting(file, project, nodesSetting('ra_nodes'), suggest(label, edit));
}

export function dataDirSuggestions(project: ProjectFacts): readonly Suggestion[] {
  const title = 'Set data_dir in production';
  const read = addRuntimeSetting(project, `config :ra, data_dir: String.to_charlist(System.fetch_env!("${tabStop('RA_DATA_DIR')}"))`);
  if (read) return suggest({ title, caveat: 'Point `RA_DATA_DIR` at a volume, and move an existing log there.' }, read);
  const literal = `\n\nconfig :ra, data_dir: ~c"${tabStop('/var/lib/ra')}"`;
  return suggest(
    { title, caveat: 'Name a path on a volume, and move an existing log there.' },
    editIn(project, 'config/prod.exs', (text) => insertAt(text.trimEnd().length, literal)),
  );
}

/** `given` is the argument, and `value` what it stands for. */
export function configMapSuggestions(file: FileFacts, given: Expr, value: Expr): readonly Suggestion[] {
  const isEmpty = isAtom(value, 'nil') || (value.kind === 'list' && value.items.length === 0);
  const isKeyword = value.kind === 'list' && !value.tail && value.items.every(({ kind }) => kind === 'pair');
  const code = codeOf(file, given.range);
  const literal = isEmpty ? '%{}' : value.kind === 'list' && value.bare ? `%{${code}}` : `%{${code.slice(1, -1)}}`;
  const map = !isEmpty && !isKeyword ? `%{${tabStop('config')}: ${code}}` : given === value ? literal : `Map.new(${code})`;
  const label = isEmpty ? { title: 'Pass an empty map' } : { title: 'Pass a map', caveat: '`init/1` has to read it as one.' };
  return [{ ...label, edits: [isAtom(value, 'nil') ? replace(value.range, '%{}') : replaceCode(file, given.range, map)] }];
}
