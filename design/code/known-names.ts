/** The names in a project that a new snippet refers to, or must not take. */
import type { SourceFile } from '../../core/analysis/sources/source-file';
import { type FileFacts, moduleOf, parentOf } from '../../core/elixir/facts';
import { children, descendants, isAlias, labelOf, pairsOf } from '../../core/elixir/ir';
import { topologySettingsIn, topologySettingsOf } from './deployment/existing';
import type { KnownNames } from './snippets';
import { factsIn, readsSetting } from './syntax';
import type { ProjectFacts } from './types';

/** `document` is the snippet's. `sources` are the files in which to look for a module that it refers to, the most relevant first. */
export function knownNamesIn(document: string, project?: ProjectFacts, sources: readonly SourceFile[] = []): KnownNames {
  const own = factsIn(document);
  const gather = <Item>(trigger: RegExp, find: (file: FileFacts) => readonly Item[]) => [
    ...find(own),
    ...sources.flatMap(({ has, derived }) => (has(trigger) ? derived(find) : [])),
  ];
  const topologies = [...topologySettingsIn('', document), ...(project ? topologySettingsOf(project) : [])];
  return {
    modules: own.modules.map(({ name }) => name),
    machines: gather(/:ra_machine/, machinesIn),
    readers: gather(/_env!?\(\s*:\w+,\s*[A-Z_]/, readersIn),
    topologies: topologies.flatMap(({ value }) => pairsOf(value)).map(({ key }) => labelOf(key)),
  };
}

const machinesIn = ({ modules }: FileFacts): readonly string[] =>
  modules.flatMap(({ name, behaviours }) => (behaviours.includes(':ra_machine') ? name : []));

function readersIn(file: FileFacts): KnownNames['readers'] {
  return file.exprs.filter(readsSetting).flatMap((call) => {
    const [[app, key], module] = [children(call), moduleOf(file, call)?.name];
    if (app?.kind !== 'atom' || module === undefined || !isAlias(key, module)) return [];
    return {
      module,
      app: app.value,
      keys: [...descendants(parentOf(file, call) ?? call)].flatMap((e) => (e.kind === 'atom' ? e.value : [])),
    };
  });
}
