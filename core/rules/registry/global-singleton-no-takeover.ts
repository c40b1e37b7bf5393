import { hasClauseForMessage } from '../../analysis/processes/received-messages';
import { type FileFacts, type ModuleDef, onceFor, ownCallsTo } from '../../elixir/facts';
import { restartsOnOtherNode } from '../../libraries/functions';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { isInSingletonWrapper } from '../../project/single';
import { namedStartsIn } from '../../project/usage/cluster-names';
import { isRestartedElsewhere } from './analysis/restarted-children';
import { standbySuggestions } from './edits/standby';

export default {
  id: 'global-singleton-no-takeover',
  summary: 'A singleton returns `:ignore` when another node runs it, so there is no failover when that node goes down.',
  category: 'availability',
  designKind: 'leader',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  whyNoEdit: 'The edit covers only a `start_link` whose result it can match on without changing other code.',
  triggers: { words: ['already_started'], pattern: /\b(?:global|via)\b/ },

  *check(file, { project }) {
    for (const start of namedStartsIn(file)) {
      const ignored = start.taken?.kind === 'ignore' && !restartsOnOtherNode(start.name.registry) && start.taken.at;
      if (!ignored || monitorsProcessesOrNodes(start.clause.def.module, file)) continue;
      const module = start.clause.def.module.name;
      if (project && isRestartedElsewhere(project, module)) continue;
      const places = project?.children.get(module) ?? [];
      const isCalled = project?.code.mayCall(`${module}.start_link`) ?? false;
      const isSeen =
        project && !isCalled && (places.some((place) => !isInSingletonWrapper(project, place)) || !project.code.isNamedElsewhere(module));
      yield {
        range: ignored.range,
        ...(!isSeen && { strict: true }),
        message:
          'Singleton without failover: when the node that runs it goes down, no other node starts it. Monitor the pid and retry, or use `Highlander`.',
        related: [{ message: 'This name is unique in the cluster.', range: start.name.at.range }],
        ...offering(() => standbySuggestions(file, start.clause.def.module, start.call, ignored, project)),
      };
    }
  },
} satisfies Rule;

const monitorsProcessesOrNodes = onceFor((module: ModuleDef, file: FileFacts): boolean => {
  if (['DOWN', 'nodedown', 'EXIT'].some((tag) => [2, 3, 5].some((size) => hasClauseForMessage(file, module, tag, size)))) return true;
  return (
    ownCallsTo(file, ['Process.monitor', 'Process.link', 'Node.monitor', ':net_kernel.monitor_nodes', ':erlang.monitor'], module).length > 0
  );
});
