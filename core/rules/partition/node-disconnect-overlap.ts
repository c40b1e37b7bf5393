import { callsTo, type FileFacts, moduleOf, onceFor } from '../../elixir/facts';
import { type Call, isAtom } from '../../elixir/ir';
import { strategyBehaviour } from '../../libraries/libcluster';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';

const disconnectFunctions = ['Node.disconnect/1', ':erlang.disconnect_node/1'];

export default {
  id: 'node-disconnect-overlap',
  summary: 'Disconnecting one node can make `:global` disconnect both nodes from all others.',
  category: 'partition-tolerance',
  severity: 'info',
  whyNoEdit: 'The cure is a change of operations, and the code does not show which node should leave.',
  triggers: { calls: disconnectFunctions },

  *check(file, { project }) {
    if (project && (allowsOverlap(project) || usesHiddenConnections(project) || (project.otp?.major ?? 25) < 25)) return;
    for (const call of callsTo(file, disconnectFunctions)) {
      if (modulesThatConnect(file).has(moduleOf(file, call)) || isInLibclusterStrategy(file, call)) continue;
      yield {
        range: call.callee,
        message:
          'Overlapping partition: since OTP 25, cutting one connection can make `:global` disconnect both nodes from all others. To remove a node, stop it instead.',
      };
    }
  },
} satisfies Rule;

function allowsOverlap(project: ProjectFacts): boolean {
  const setting = 'prevent_overlapping_partitions';
  return (
    project.config.some(({ app, keys, value }) => app === 'kernel' && keys[0] === setting && isAtom(value, 'false')) ||
    project.release.some(({ name, value }) => (name.includes(setting) && /false/.test(value)) || /connect_all$|^-hidden$/.test(name))
  );
}

/** Whether the project makes hidden connections, which `:global` ignores. */
const usesHiddenConnections = ({ code }: ProjectFacts): boolean => code.mayCall(':net_kernel.hidden_connect_node');

const connectOrStartFunctions = [
  'Node.connect',
  ':net_kernel.connect_node',
  ':net_kernel.hidden_connect_node',
  'Node.start',
  ':net_kernel.start',
];
/**
 * Returns the modules that open connections or start distribution. They are assumed to close only connections that are hidden or that they
 * opened.
 */
const modulesThatConnect = onceFor(
  (file: FileFacts) => new Set(callsTo(file, connectOrStartFunctions).map((call) => moduleOf(file, call))),
);

/** Whether the call is in a libcluster strategy, whose job includes disconnecting nodes that discovery no longer lists. */
function isInLibclusterStrategy(file: FileFacts, call: Call): boolean {
  const module = moduleOf(file, call);
  return module !== undefined && [...module.behaviours, ...module.uses.map((use) => use.module)].includes(strategyBehaviour);
}
