import { dependenciesInFileOf } from '../../analysis/values/data-flow';
import { constantOf, evaluate, numberOf, optionsIn } from '../../analysis/values/evaluation/evaluate';
import { listOf } from '../../analysis/values/evaluation/value';
import { ancestorsOf, callsTo, type FileFacts } from '../../elixir/facts';
import { arrowValuesOf, type Expr, isAlias, isEnumeration, tupleItems } from '../../elixir/ir';
import { singletonWrapper } from '../../libraries/highlander';
import { replace } from '../../lint/edits/basic';
import { suggestFix } from '../../lint/edits/code';
import { addOption } from '../../lint/edits/lists';
import type { Rule } from '../../lint/rule';
import { defaultMaxRestarts } from './analysis/takeover-restarts';

export default {
  id: 'singletons-exhaust-restarts',
  summary: 'A supervisor has more cluster singletons than it allows restarts, so it exits when nodes meet.',
  category: 'availability',
  designKind: 'leader',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  whyNoEdit: 'The edit adds `max_restarts` only to options that are written out as a keyword list.',
  triggers: { words: [singletonWrapper.module], pattern: /Supervisor/ },

  *check(file) {
    for (const call of callsTo(file, ['Supervisor.start_link/2', 'Supervisor.init/2'])) {
      const [children, given] = call.args;
      const options = optionsIn(file, given);
      const limit = options.get('max_restarts');
      const allowed = limit ? numberOf(file, limit) : defaultMaxRestarts;
      // Under the other strategies one restart covers several children.
      if (!children || allowed === undefined || constantOf(file, options.get('strategy')) !== ':one_for_one') continue;
      const singletons = dependenciesInFileOf(file, children).filter((e) => isAlias(tupleItems(e, 2)[0], singletonWrapper.module));
      const count = singletons.reduce((sum, child) => sum + childCountOfSpec(file, child), 0);
      if (count <= allowed) continue;
      const raised = String(count + defaultMaxRestarts);
      yield {
        range: call.callee,
        message: `Restart limit too low: a node that joins can lose all ${count} singletons at once, and this supervisor exits after ${allowed} restarts. Raise \`max_restarts\`.`,
        related: singletons.map(({ range }) => ({ message: 'A name conflict restarts this child.', range })),
        suggestions: () =>
          suggestFix(
            'Allow a restart for each singleton',
            limit ? replace(limit.range, raised) : addOption(file, given, `max_restarts: ${raised}`),
          ),
      };
    }
  },
} satisfies Rule;

/** Returns how many children the spec produces: one per item if it is in a `for` or `map` over a known list, otherwise one. */
function childCountOfSpec(file: FileFacts, child: Expr): number {
  const loop = [...ancestorsOf(file, child)].find(isEnumeration);
  const [list] = loop?.kind === 'for' ? arrowValuesOf(loop) : loop?.kind === 'call' && loop.name === 'map' ? loop.args : [];
  return (list && listOf(evaluate(file, list)).items.length) || 1;
}
