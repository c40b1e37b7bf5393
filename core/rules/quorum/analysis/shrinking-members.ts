/** Recognizes member sets that a module maintains itself and from which it removes lost nodes. */

import { isRemoval, runsOnMessage, shrinkageSpec } from '../../../analysis/nodes/visible-nodes';
import { traceBack } from '../../../analysis/values/flow/backward';
import { hasWord } from '../../../analysis/values/name-words';
import { exprsIn, type FileFacts, functionClauseOf, type ModuleDef, onceFor } from '../../../elixir/facts';
import type { Expr } from '../../../elixir/ir';

/** Name suffixes of functions that remove a member. Also used as rule triggers. */
export const memberRemovalNames: readonly string[] = ['member', 'node', 'peer'].flatMap((who) => [
  `${who}_left`,
  `${who}_down`,
  `remove_${who}`,
]);

/** Whether the collection derives from a member set from which lost nodes are removed. */
export function losesMembers(file: FileFacts, collection: Expr): boolean {
  return traceBack(file, { ...shrinkageSpec, from: removesLostNode }, [[collection, []]]).sources.length > 0;
}

function removesLostNode(file: FileFacts, e: Expr): boolean {
  const def = isRemoval(e) ? functionClauseOf(file, e)?.def : undefined;
  if (!def) return false;
  return (
    (memberRemovalNames.some((name) => def.name.endsWith(name)) && isAboutNodes(def.module, file)) || runsOnMessage(file, e, 'nodedown')
  );
}

/** Whether the module mentions nodes or a cluster. This excludes a team or a lobby, which also has a leader and members who leave. */
const isAboutNodes = onceFor((module: ModuleDef, file: FileFacts): boolean =>
  [module.name, ...exprsIn(file, module).map(nameOf)].some((name) => hasWord(name, /^(?:nodes?|cluster)$/)),
);

const nameOf = (e: Expr): string => (e.kind === 'field' || e.kind === 'variable' ? e.name : e.kind === 'atom' ? e.value : '');
