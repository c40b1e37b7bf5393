import { exitTrapOf } from '../../analysis/processes/entry-points';
import { isLogging } from '../../analysis/values/logging';
import { type FileFacts, findFunction, type ModuleDef, moduleOf } from '../../elixir/facts';
import { type Expr, statementsOf } from '../../elixir/ir';
import type { Finding, RelatedPlace, Rule } from '../../lint/rule';
import { clusterNameSharingOf, namedStartsIn, ownRegistration, registrationsIn } from '../../project/usage/cluster-names';

export default {
  id: 'global-default-resolver-kills',
  summary: 'The default `:global` resolver kills one of two processes with the same name after a partition.',
  category: 'partition-tolerance',
  designKind: 'leader',
  severity: 'info',
  yieldsTo: ['global-name-already-started'],
  whyNoEdit: "Only you know which process should survive, and whether the loser's clean-up leaves the winner's data alone.",
  triggers: { words: ['global'], pattern: /:global\s*[.,]/ },

  *check(file) {
    for (const { call, registry, resolver, process } of registrationsIn(file)) {
      if (registry !== ':global' || resolver || !process) continue;
      const module = moduleOf(file, call);
      const isOwn = module !== undefined && ownRegistration(file, module)?.at === call;
      yield finding(call.callee, isOwn ? cleanupEvidenceOf(file, module) : undefined);
    }
    for (const { clause, name } of namedStartsIn(file)) {
      const isShared = name.registry === ':global' && clusterNameSharingOf(file, name) !== undefined;
      const { module } = clause.def;
      const end = isShared && !registrationsIn(file, module).some(({ resolver }) => resolver) ? cleanupEvidenceOf(file, module) : undefined;
      if (end) yield finding(name.at.range, end);
    }
  },
} satisfies Rule;

function finding(range: Finding['range'], end: RelatedPlace | undefined): Finding {
  return {
    range,
    message: `When a partition heals, \`:global\` kills one of two processes with this name${end ? ' without cleanup' : ''}. Register with a resolver that lets it stop cleanly.`,
    ...(end && { related: [end] }),
  };
}

/** Returns evidence that the process relies on a clean shutdown: work in `terminate/2`, or trapped exits. */
function cleanupEvidenceOf(file: FileFacts, module: ModuleDef): RelatedPlace | undefined {
  const terminate = findFunction(module, 'terminate', 2);
  if (terminate?.clauses.some(({ clause }) => !statementsOf(clause.body).every(isTrivialStatement))) {
    return { message: '`terminate/2` does not run when the process is killed.', range: terminate.nameRange };
  }
  const trap = exitTrapOf(file, module);
  return trap && { message: 'Trapping exits does not stop a `:kill` signal.', range: trap.range };
}

/** Whether the statement is only an atom, a variable or a log call. */
const isTrivialStatement = (e: Expr): boolean => e.kind === 'atom' || e.kind === 'variable' || isLogging(e);
