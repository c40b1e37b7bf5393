import { kindsWithDerivedPatterns } from '../../libraries/kinds';
import { pruning } from '../../libraries/libcluster';
import type { Rule } from '../../lint/rule';
import { isInProduction } from '../../project/environment';
import { findParts } from '../../project/parts';
import type { ProjectFacts } from '../../project/project';
import { type TopologyExpr, topologiesIn } from '../../project/topologies';
import type { Place } from '../../text/positions';

export default {
  id: 'libcluster-pruning-discovery',
  summary: 'One incomplete DNS response disconnects the cluster, and every singleton then runs twice.',
  category: 'partition-tolerance',
  severity: 'info',
  strict: true,
  whyNoEdit: 'The cure keeps nodes connected that discovery has dropped, so you must decide how a node leaves the cluster.',
  triggers: { words: ['DNSPoll', 'DNS', 'DNSSRV'] },

  *check(file, { project }) {
    const strategy = topologiesIn(file).find(isPruning)?.strategy;
    const singleton = strategy && project && singletonOf(project);
    if (!singleton) return;
    yield {
      range: strategy.value.range,
      message:
        'One incomplete DNS response disconnects live nodes, so singletons run twice. Set `disconnect: {Module, :function, []}` to a no-op that returns `true`.',
      related: [{ message: 'This must run only once in the cluster.', ...singleton }],
    };
  },
} satisfies Rule;

const isPruning = (topology: TopologyExpr): boolean =>
  !topology.disconnect && isInProduction(topology) && pruning.test(topology.strategyName ?? '');

const singletonKinds = kindsWithDerivedPatterns
  .filter(({ consistency }) => consistency === 'one-per-side')
  .map((kind) => ({ ...kind, found: kind.found?.filter((by) => by.child ?? by.registry) ?? [] }));

/** Returns a place where the project starts or registers a cluster singleton. */
function singletonOf(project: ProjectFacts): Place | undefined {
  const [part] = singletonKinds.flatMap((kind) => findParts(kind, { project }));
  return part && { path: part.path, range: part.range };
}
