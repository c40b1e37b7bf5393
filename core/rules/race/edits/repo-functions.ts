/**
 * Tells whether a call that is named like a Repo's runs Ecto's function. A finding may rest on the name, but an edit must not: a
 * hand-written `UserRepo` can cache its reads, or ignore the options that the edit adds.
 */
import { forwardTargetsOf } from '../../../analysis/sources/repo-modules';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { bindingOf, usesOfPattern } from '../../../analysis/values/bindings';
import { resultsOfFunction } from '../../../analysis/values/data-flow';
import { ancestorsOf, type FileFacts, type FunctionDef, findModule, parentOf } from '../../../elixir/facts';
import { type Call, calledModuleOf, type Expr } from '../../../elixir/ir';
import { repoModule } from '../../../libraries/ecto';
import { libraryModuleOf } from '../../../libraries/functions';
import { repos } from '../../../libraries/web-servers';
import type { Suggestion } from '../../../lint/rule';
import { contains } from '../../../text/positions';
import { reposOf } from '../analysis/repos';
import { definitionNamed, type EditScope, fileAt } from './locking/scope';

/** `ecto` includes a function that only forwards to Ecto's. `unknown` means that the files do not tell. */
type Origin = 'ecto' | 'other' | 'unknown';

const maxForwards = 3;

function moduleNamed(scene: EditScope, module: string) {
  return [scene.home ?? [], scene.project.sources.homesOf(module)].flat().flatMap(({ path }) => {
    const file = fileAt(scene, path);
    return (file && findModule(file, module)) ?? [];
  })[0];
}

export const usesEctoRepo = (scene: EditScope, module: string | undefined): boolean =>
  module !== undefined && moduleNamed(scene, module)?.uses.some((use) => repos.includes(use.module)) === true;

/** Whether every clause ends by passing as many arguments to a function of its own name. One that caches, or drops options, does not. */
const returnsForwardedCall = (def: FunctionDef): boolean =>
  def.kind === 'defdelegate' || resultsOfFunction(def).every((e) => e.kind === 'call' && e.name === def.name && e.args.length >= def.arity);

export function originOfFunction(scene: EditScope, module: string, name: string, arity: number, hops = maxForwards): Origin {
  const written = definitionNamed(scene, module, name, arity);
  if (written) {
    const targets =
      hops > 0 && returnsForwardedCall(written.def)
        ? forwardTargetsOf(written.file, written.def).filter((target) => target !== module)
        : [];
    const origins = targets.map((target) => originOfFunction(scene, target, name, arity, hops - 1));
    if (origins.includes('ecto')) return 'ecto';
    return targets.some((target, at) => origins[at] === 'unknown' && libraryModuleOf(target) === repoModule) ? 'unknown' : 'other';
  }
  if (usesEctoRepo(scene, module) || scene.project.sources.macros.repos.functionsOf(module).includes(name)) return 'ecto';
  // A macro may define the function. A module from elsewhere may be the Repo, unless the project has its own.
  return moduleNamed(scene, module) || reposOf(scene.project.code).length === 0 ? 'unknown' : 'other';
}

export function originOfCall(scene: EditScope, file: FileFacts, call: Call): Origin {
  if (!isRepoCall(call)) return 'other';
  const module = calledModuleOf(call);
  if (module !== undefined) return originOfFunction(scene, module, call.name, call.args.length);
  // `Ecto.Multi.run` passes the Repo to its function.
  const source = bindingOf(file, call.receiver)?.source;
  const step = source?.from === 'argument' && source.index === 0 ? parentOf(file, source.fn) : undefined;
  return step?.kind === 'call' && step.module === 'Ecto.Multi' && step.name === 'run' ? 'ecto' : 'unknown';
}

/** Whether the call may be to a Repo, also to a function that the Repo adds or overrides. */
export const mayBeOnRepo = (scene: EditScope, file: FileFacts, call: Call): boolean =>
  isRepoCall(call) && (usesEctoRepo(scene, calledModuleOf(call)) || originOfCall(scene, file, call) !== 'other');

/** Whether a `transaction` or `transact` runs its function in a transaction. One that is not Ecto's must show it in every clause. */
export function opensTransaction(scene: EditScope, file: FileFacts, call: Call, hops = maxForwards): boolean {
  if (originOfCall(scene, file, call) !== 'other') return true;
  const own = hops > 0 && isRepoCall(call) ? definitionNamed(scene, calledModuleOf(call), call.name, call.args.length) : undefined;
  if (!own) return false;
  const home = own.def.module.name;
  const opens = (e: Call) => {
    if (e.name === 'super') return usesEctoRepo(scene, home);
    if (!e.name.startsWith('transact')) return false;
    return (e.local && originOfFunction(scene, home, e.name, e.args.length) === 'ecto') || opensTransaction(scene, own.file, e, hops - 1);
  };
  const isEnclosed = (use: Expr) =>
    [...ancestorsOf(own.file, use)].some((e) => e.kind === 'call' && e.args[0] && contains(e.args[0].range, use.range) && opens(e));
  return own.def.clauses.every(({ clause: { patterns, body } }) => {
    const uses = patterns[0] ? usesOfPattern(own.file, patterns[0]).filter(({ range }) => contains(body.range, range)) : [];
    return uses.length > 0 && uses.every(isEnclosed);
  });
}

/** Keeps suggestions that rely on Ecto's behaviour of `calls`, unless one of them is other code. Adds a caveat if the files do not tell. */
export function relyingOnEcto(
  scene: EditScope,
  file: FileFacts,
  calls: readonly Call[],
  suggestions: readonly Suggestion[],
): readonly Suggestion[] {
  const origins = suggestions.length > 0 ? calls.map((call) => originOfCall(scene, file, call)) : [];
  if (origins.includes('other')) return [];
  const unknown = calls[origins.indexOf('unknown')];
  if (!unknown) return suggestions;
  const check = `Check that \`${calledModuleOf(unknown) ?? 'repo'}\` is an Ecto Repo.`;
  return suggestions.map((each) => ({ ...each, caveat: each.caveat ? `${each.caveat} ${check}` : check }));
}
