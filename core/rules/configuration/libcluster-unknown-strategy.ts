import { codeAround } from '../../analysis/summaries/project-code';
import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { lookUp } from '../../analysis/values/evaluation/value';
import type { FileFacts } from '../../elixir/facts';
import { foreignStrategies, inventedStrategies, strategies } from '../../libraries/libcluster';
import { findingsForVersion, unknownNameBasisOf } from '../../lint/coverage';
import { noEdit, offering } from '../../lint/edits/attempt';
import { replace } from '../../lint/edits/basic';
import type { Context, Finding, Rule } from '../../lint/rule';
import { isUnreleased } from '../../project/project';
import { areTopologiesNeverStarted, isTopologyUnused, topologiesIn } from '../../project/topologies';
import { nearest } from '../../text/nearest';
import { suggestStrategy } from './edits/topology';

export default {
  id: 'libcluster-unknown-strategy',
  summary: 'A topology names a strategy that libcluster does not have.',
  category: 'correctness',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'No strategy of libcluster has a similar name or fits these options, so only you know which one is meant.',
  triggers: { words: ['Strategy'] },

  check: (file, context) => findingsForVersion(context.project, 'libcluster', findingsIn(file, context)),
} satisfies Rule;

function* findingsIn(file: FileFacts, context: Context): Iterable<Finding> {
  if (isUnreleased(context.project, 'libcluster')) return;
  for (const topology of topologiesIn(file)) {
    const { strategy, strategyName, config } = topology;
    if (!strategy || strategyName === undefined || !isUnknownStrategy(file, context, strategyName)) continue;
    const meant = intendedStrategy(strategyName);
    if (meant === undefined && !context.project) continue;
    const given = config && evaluate(file, config.value);
    const fits =
      meant !== undefined && strategy.value.kind === 'alias' && strategies.get(meant)?.required.every((key) => lookUp(given, key));
    yield {
      ...(isTopologyUnused(file, topology, context.project) && { severity: 'info' as const }),
      basis: unknownNameBasisOf(
        strategyName,
        strategies.keys(),
        strategyName === strategyNamespace || inventedStrategies.has(strategyName),
      ),
      range: strategy.value.range,
      message: `Unknown libcluster strategy \`${strategyName}\`: \`Cluster.Supervisor\` fails at boot. ${meant === undefined ? 'Use a built-in strategy, or define this module.' : `Use \`${meant}\`.`}`,
      ...(fits
        ? { fix: { title: `Use ${meant.replace('Cluster.Strategy.', '')}`, edits: [replace(strategy.value.range, meant)] } }
        : offering(() =>
            areTopologiesNeverStarted(file, context.project)
              ? noEdit('Nothing starts this topology, so start `Cluster.Supervisor` or remove the topology first.')
              : suggestStrategy(file, topology, meant, context.project),
          )),
    };
  }
}

const strategyNamespace = 'Cluster.Strategy';

function isUnknownStrategy(file: FileFacts, context: Context, name: string): boolean {
  if (name !== strategyNamespace && !name.startsWith(`${strategyNamespace}.`)) return false;
  const { project } = context;
  if (strategies.has(name) || foreignStrategies.has(name) || codeAround(file, project).defines(name)) return false;
  return !project || ![...project.dependencies.keys()].some((dependency) => dependency.startsWith('libcluster_'));
}

function intendedStrategy(name: string): string | undefined {
  const shortNameOf = (full: string): string => full.slice(strategyNamespace.length + 1);
  const last = nearest(shortNameOf(name), [...strategies.keys()].map(shortNameOf));
  return inventedStrategies.get(name) ?? (last && `${strategyNamespace}.${last}`);
}
