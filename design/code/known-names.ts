/** The names in a project that a new snippet refers to, or must not take. */
import { type FileFacts, moduleOf, parentOf } from '../../core/elixir/facts';
import { children, descendants, isAlias, labelOf, pairsOf } from '../../core/elixir/ir';
import { topologySettingsIn, topologySettingsOf } from './deployment/existing';
import type { KnownNames } from './snippets';
import { factsIn, readsSetting } from './syntax';
import type { ProjectFacts } from './types';

/** `sources` are the snippet's document, and then the texts in which to look for a module that it refers to, the most relevant first. */
export function knownNamesIn(sources: readonly string[], project?: ProjectFacts): KnownNames {
  const [document = ''] = sources;
  const files = sources.filter((text) => text === document || /:ra_machine|_env!?\(/.test(text)).map((text) => factsIn(text));
  const modules = files.flatMap((file) => file.modules);
  const topologies = [...topologySettingsIn('', document), ...(project ? topologySettingsOf(project) : [])];
  return {
    modules: modules.map(({ name }) => name),
    machines: modules.flatMap(({ name, behaviours }) => (behaviours.includes(':ra_machine') ? name : [])),
    readers: files.flatMap(readersIn),
    topologies: topologies.flatMap(({ value }) => pairsOf(value)).map(({ key }) => labelOf(key)),
  };
}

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
