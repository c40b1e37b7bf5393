import { nodeListingCallBehind } from '../../analysis/nodes/visible-nodes';
import { exprsRunBy } from '../../analysis/values/data-flow';
import { constantOf } from '../../analysis/values/evaluation/evaluate';
import { patternHasTag } from '../../analysis/values/pattern-matching';
import { callsTo, type FileFacts } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { quorumStrategy } from '../../libraries/horde';
import type { Finding, Rule } from '../../lint/rule';
import { startSitesOfModule } from '../../project/sites';

export default {
  id: 'horde-quorum-with-auto-members',
  summary: "Horde's quorum is computed from the visible nodes, so each side of a partition has one.",
  category: 'partition-tolerance',
  severity: 'warning',
  whyNoEdit: 'Static members need stable node names and one list on every node, which the deployment decides.',
  triggers: { words: ['UniformQuorumDistribution', 'set_members', 'members'], pattern: /\bHorde\b/ },

  *check(file, { project }) {
    // Skip Horde's own source, which has to implement these options.
    if (project?.apps.some((app) => app.name === 'horde')) return;
    const supervisors = startSitesOfModule('Horde.DynamicSupervisor', { file, project });
    const quorate = supervisors.filter(({ given }) => given.distribution_strategy?.constants.includes(quorumStrategy));
    for (const { given } of quorate) {
      if (given.members?.path !== file.path) continue;
      const { range, constants, visibleNodes } = given.members;
      if (!visibleNodes && !constants.includes(':auto')) continue;
      yield dynamicMembersFinding(
        range,
        visibleNodes && [{ message: 'This lists only the nodes that are currently visible.', range: visibleNodes }],
      );
    }
    const names = quorate.map(({ given, callback }) => (callback ? undefined : given.name?.constants[0]));
    for (const call of membersSetOnNodedown(file)) {
      const [supervisor, members] = call.args;
      const name = constantOf(file, supervisor);
      const nodes = members && nodeListingCallBehind(file, members);
      if (nodes && names.some((other) => !other || (name ? name === other : supervisor?.kind === 'variable'))) {
        yield dynamicMembersFinding(call.callee, [
          { message: 'This list no longer includes the node that went down.', range: nodes.range },
        ]);
      }
    }
  },
} satisfies Rule;

function dynamicMembersFinding(range: Finding['range'], related: Finding['related']): Finding {
  return {
    range,
    message:
      'Horde quorum with dynamic membership: unreachable nodes stop counting, so each side of a partition has a quorum. Use a static, configured member list.',
    ...(related && { related }),
  };
}

/** Calls of `Horde.Cluster.set_members` that run when a node goes down: in the clause for `:nodedown`, or a function that it calls. */
function membersSetOnNodedown(file: FileFacts): readonly Call[] {
  const downs = file.exprs.filter((e) => e.kind === 'clause' && e.patterns.some((pattern) => patternHasTag(pattern, 'nodedown')));
  const reached = new Set(exprsRunBy(file, downs));
  return callsTo(file, ['Horde.Cluster.set_members']).filter((call) => reached.has(call));
}
