/** Detects from a project's config and code whether a repo connects through a transaction pooler. */

import { compositionOf, entrySetBy, mergeCompositions, type ValueComposition } from '../../../analysis/calls/value-composition';
import { collect, type FileFacts, functionClauseOf, moduleOf } from '../../../elixir/facts';
import { containsLabel, isAtom } from '../../../elixir/ir';
import { addressOptions, listeners, poolerNames, poolerPorts } from '../../../libraries/postgres';
import { compositionInProject } from '../../../project/child-arguments';
import { isInProduction } from '../../../project/environment';
import type { ConfigEntry, ProjectFacts } from '../../../project/project';
import { startsIn } from '../../../project/sites';

/**
 * Returns the repo's `prepare: :unnamed` setting, which suggests a pooler. `isNamed` is true if the host or port also looks like a
 * pooler's. If it does not, and the application itself uses `LISTEN` at that address, assumes there is no pooler and returns undefined.
 */
export function poolerOf(project: ProjectFacts, repo: string | undefined): (ConfigEntry & { readonly isNamed: boolean }) | undefined {
  const settings = project.config.filter((entry) => entry.keys.length === 2 && entry.keys[0] === repo && isInProduction(entry));
  const unnamed = settings.find(({ keys, value }) => keys[1] === 'prepare' && isAtom(value, 'unnamed'));
  if (!unnamed || repo === undefined) return undefined;
  const isNamed = settings.some(isPoolerAddress);
  return isNamed || !listensAtRepoAddress(project, repo) ? { ...unnamed, isNamed } : undefined;
}

const isPoolerAddress = ({ keys, value }: ConfigEntry): boolean =>
  addressOptions.includes(keys[1] ?? '') && (containsLabel(value, poolerNames) || containsLabel(value, poolerPorts));

/** Whether a connection for `LISTEN` is opened with the settings of the repo, and no address of its own. */
function listensAtRepoAddress(project: ProjectFacts, repo: string): boolean {
  return listeners
    .flatMap((module) => project.code.gather([module.slice(module.lastIndexOf('.') + 1)], listenerOptionsIn))
    .some(({ within, options }) => {
      const { calls, modules, ownKeys } = compositionInProject(project, within, options);
      return (calls.includes(`${repo}.config`) || modules.includes(repo)) && !ownKeys.some((key) => addressOptions.includes(key));
    });
}

const listenerOptionsIn = (file: FileFacts): readonly { readonly within: string | undefined; readonly options: ValueComposition }[] =>
  startsIn(file).flatMap(({ module: started, whole: e, args: options }) => {
    if (!listeners.includes(started)) return [];
    const module = moduleOf(file, e);
    const given = compositionOf(file, options);
    // Options taken from a callback's state were set elsewhere in the module, so search all its functions.
    const clauses =
      given.isGiven && functionClauseOf(file, e)?.def.name.startsWith('handle_') ? module?.functions.flatMap((def) => def.clauses) : [];
    const all = mergeCompositions([given, ...(clauses ?? []).map(({ clause }) => compositionOf(file, [clause.body]))]);
    const ownKeys = addressOptions.filter((key) => all.ownKeys.includes(key) && !isBuiltFromRepo(file, key));
    return { within: module?.name, options: { ...all, ownKeys } };
  });

/** Whether every value of the option `key` in the file is built from a repo's hostname and port, as a URL may be. */
function isBuiltFromRepo(file: FileFacts, key: string): boolean {
  const values = collect(file.exprs, (e) => {
    const [name, value] = entrySetBy(e);
    return isAtom(name, key) && value ? compositionOf(file, [value]) : [];
  });
  const readsRepo = ({ atoms, modules }: ValueComposition): boolean =>
    atoms.includes('hostname') && atoms.includes('port') && modules.some((name) => name.endsWith('Repo'));
  return values.length > 0 && values.every(readsRepo);
}
