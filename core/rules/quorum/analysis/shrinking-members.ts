/** Member sets that a module keeps itself, and from which it removes a node that is lost. */

import { handlesNodedown, isRemoval } from '../../../analysis/nodes/visible-nodes';
import { dependenciesOf, localCallsOf } from '../../../analysis/values/data-flow';
import { hasWord } from '../../../analysis/values/name-words';
import {
  ancestorsOf,
  exprsIn,
  type FileFacts,
  type FunctionDef,
  functionClauseOf,
  type ModuleDef,
  moduleOf,
  onceFor,
} from '../../../elixir/facts';
import { descendants, type Expr } from '../../../elixir/ir';

/** Names of functions that take a member out: triggers. */
export const departures: readonly string[] = ['member', 'node', 'peer'].flatMap((who) => [`${who}_left`, `${who}_down`, `remove_${who}`]);

const nameOf = (e: Expr): string => (e.kind === 'field' || e.kind === 'variable' ? e.name : e.kind === 'atom' ? e.value : '');

/** Whether the collection is made from such a set. */
export function losesMembers(file: FileFacts, collection: Expr): boolean {
  const module = moduleOf(file, collection);
  const names = module && shrinkingSetsIn(module, file);
  return !!names?.size && [...dependenciesOf(file, collection)].some((e) => names.has(nameOf(e)));
}

const runsOnNodedown = onceFor((def: FunctionDef, file: FileFacts) => localCallsOf(file, def).some((call) => handlesNodedown(file, call)));

const shrinkingSetsIn = onceFor((module: ModuleDef, file: FileFacts): ReadonlySet<string> => {
  const exprs = exprsIn(file, module);
  // A team or a lobby also has members who leave, and a leader.
  const isAboutNodes = [module.name, ...exprs.map(nameOf)].some((name) => hasWord(name, /^(?:nodes?|cluster)$/));
  const followsLoss = (e: Expr): boolean => {
    const def = functionClauseOf(file, e)?.def;
    if (!def) return false;
    return (isAboutNodes && departures.some((name) => def.name.endsWith(name))) || handlesNodedown(file, e) || runsOnNodedown(def, file);
  };
  const names = exprs.filter((e) => isRemoval(e) && followsLoss(e)).flatMap((removal) => namesOfSet(file, removal));
  return new Set(names.filter((name) => /(?:^|_)(?:members|nodes|peers)$/.test(name)));
});

/** `members` of `List.delete(state.members, node)` and of `Map.update!(state, :members, &Map.delete(&1, node))`. */
function namesOfSet(file: FileFacts, removal: Expr): readonly string[] {
  const update = [...ancestorsOf(file, removal)].find((e) => e.kind === 'call' && /^update(?:!|_in)?$/.test(e.name));
  return [...descendants(update ?? removal)].map(nameOf);
}
