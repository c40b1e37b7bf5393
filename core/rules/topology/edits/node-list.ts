/** Suggestions for a child that is given the connected nodes before there are any. */

import { lastPart } from '../../../analysis/sources/project-sources';
import { bindingsUsedIn } from '../../../analysis/values/bindings';
import { snakeCaseOf } from '../../../analysis/values/name-words';
import { type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { mnesiaCache } from '../../../libraries/pow';
import { codeOf, elixir, replaceCode, suggest, writtenModuleOf } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { configuredNodes, nodesSetting, withSetting } from '../../../lint/edits/settings';
import type { Suggestion } from '../../../lint/rule';
import { isBefore, type ProjectFacts } from '../../../project/project';
import { contains } from '../../../text/positions';
import { lazyOptionOf } from '../analysis/node-list-reads';

const caveat = 'Discovery must connect during its own start.';

/** For a child that is listed after discovery. */
export function readAtStartSuggestions(
  file: FileFacts,
  project: ProjectFacts | undefined,
  child: string,
  spec: Expr,
  read: Call,
): readonly Suggestion[] {
  const title = { title: 'Read the nodes when this child starts', caveat };
  if (lazyOptionOf(child, spec) === read && read.args.length === 0 && !isBefore(project, mnesiaCache.package, mnesiaCache.takesMfaSince)) {
    const module = read.local ? read.module : writtenModuleOf(file, read);
    return suggest(title, replaceCode(file, read.range, `{${module}, :${read.name}, []}`));
  }
  const usesOuterVariable = bindingsUsedIn(file, spec).some(({ at }) => !contains(spec.range, at.range));
  if (usesOuterVariable || parentOf(file, spec)?.kind !== 'list' || !functionClauseOf(file, read)) return [];
  const name = freshName(file, spec, `start_${snakeCaseOf(lastPart(child))}`);
  const start = elixir`
    @doc false
    def ${name} do
      child = ${codeOf(file, spec.range)}
      Supervisor.start_link([child], strategy: :one_for_one)
    end`;
  const deferred = `%{id: :${name}, start: {__MODULE__, :${name}, []}, type: :supervisor}`;
  return suggest(title, replaceCode(file, spec.range, deferred), addFunction(file, spec, start));
}

export function configuredPeersSuggestions(file: FileFacts, project: ProjectFacts | undefined, read: Expr): readonly Suggestion[] {
  const setting = nodesSetting('nodes');
  const nodes = configuredNodes(file, project, setting.key);
  if (!nodes) return [];
  const omitsSelf = read.kind !== 'call' || (read.args.length === 0 && /^(?:Node|:erlang)$/.test(read.module ?? ''));
  const code = omitsSelf ? `List.delete(${nodes}, node())` : nodes;
  return withSetting(file, project, setting, suggest('Use a configured node list', replaceCode(file, read.range, code)));
}

/** Configuration cannot read the application environment that it is building. */
export const nodesFromVariableSuggestions = (file: FileFacts, read: Call): readonly Suggestion[] =>
  suggest(
    { title: 'Read the other nodes from the environment', caveat: 'Set `CLUSTER_NODES`.' },
    replaceCode(file, read.range, 'Enum.map(String.split(System.fetch_env!("CLUSTER_NODES"), ","), &String.to_atom/1)'),
  );
