/** Whether a repo connects through a transaction pooler, as far as the project shows it. */

import { entrySetBy, type Makeup, makeupOf, merged } from '../../../analysis/calls/value-composition';
import { collect, type FileFacts, functionClauseOf, moduleOf } from '../../../elixir/facts';
import { isAtom } from '../../../elixir/ir';
import { addressOptions, listeners, poolerNames, poolerPorts } from '../../../libraries/postgres';
import { makeupInProject } from '../../../project/child-arguments';
import { isInProduction } from '../../../project/environment';
import type { ConfigEntry, ProjectFacts } from '../../../project/project';
import { startsIn } from '../../../project/sites';

/** The repo's `prepare: :unnamed`, unless it is the only sign of a pooler and the application's own `LISTEN` contradicts it. `isNamed`: its address names a pooler. */
export function poolerOf(project: ProjectFacts, repo: string | undefined): (ConfigEntry & { readonly isNamed: boolean }) | undefined {
  const settings = project.config.filter((entry) => entry.keys.length === 2 && entry.keys[0] === repo && isInProduction(entry));
  const unnamed = settings.find(({ keys, value }) => keys[1] === 'prepare' && isAtom(value, 'unnamed'));
  if (!unnamed || repo === undefined) return undefined;
  const isNamed = settings.some((entry) => namesPooler(project, entry));
  return isNamed || !listensThrough(project, repo) ? { ...unnamed, isNamed } : undefined;
}

function namesPooler(project: ProjectFacts, { keys, path, value }: ConfigEntry): boolean {
  const written = addressOptions.includes(keys[1] ?? '') ? (project.textOf(path)?.slice(value.range.start, value.range.end) ?? '') : '';
  return poolerNames.test(written) || poolerPorts.test(written);
}

/** Whether a connection for `LISTEN` is opened with the settings of the repo, and no address of its own. */
function listensThrough(project: ProjectFacts, repo: string): boolean {
  return listeners
    .flatMap((module) => project.code.gather([module.slice(module.lastIndexOf('.') + 1)], listenerOptionsIn))
    .some(({ within, options }) => {
      const { calls, modules, ownKeys } = makeupInProject(project, within, options);
      return (calls.includes(`${repo}.config`) || modules.includes(repo)) && !ownKeys.some((key) => addressOptions.includes(key));
    });
}

const listenerOptionsIn = (file: FileFacts): readonly { readonly within: string | undefined; readonly options: Makeup }[] =>
  startsIn(file).flatMap(({ module: started, whole: e, args: options }) => {
    if (!listeners.includes(started)) return [];
    const module = moduleOf(file, e);
    const given = makeupOf(file, options);
    // Options that a callback takes from its state were put there by another function of the module.
    const clauses =
      given.isGiven && functionClauseOf(file, e)?.def.name.startsWith('handle_') ? module?.functions.flatMap((def) => def.clauses) : [];
    const all = merged([given, ...(clauses ?? []).map(({ clause }) => makeupOf(file, [clause.body]))]);
    const ownKeys = addressOptions.filter((key) => all.ownKeys.includes(key) && !isBuiltFromRepo(file, key));
    return { within: module?.name, options: { ...all, ownKeys } };
  });

/** Whether each value of an option in the file is put together from the settings of a repo, as a URL may be. */
function isBuiltFromRepo(file: FileFacts, key: string): boolean {
  const values = collect(file.exprs, (e) => {
    const [name, value] = entrySetBy(e);
    return isAtom(name, key) && value ? makeupOf(file, [value]) : [];
  });
  const readsRepo = ({ atoms, modules }: Makeup): boolean =>
    atoms.includes('hostname') && atoms.includes('port') && modules.some((name) => name.endsWith('Repo'));
  return values.length > 0 && values.every(readsRepo);
}
