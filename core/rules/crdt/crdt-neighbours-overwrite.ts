import { type Binding, bindingOf } from '../../analysis/values/bindings';
import { dependenciesOf } from '../../analysis/values/data-flow';
import { type FileFacts, parentOf } from '../../elixir/facts';
import { type Expr, tagOf } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { setNeighboursCallsIn } from './analysis/neighbours';
import { allNeighboursSuggestions } from './edits/neighbours';

export default {
  id: 'crdt-neighbours-overwrite',
  summary: 'DeltaCrdt neighbours are set one node at a time, and each call replaces the previous list.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { calls: ['DeltaCrdt.set_neighbours'] },

  *check(file) {
    for (const { call, crdt, neighbours } of setNeighboursCallsIn(file)) {
      const [only, ...more] = neighbours?.items ?? [];
      if (!neighbours || !only || more.length > 0 || variesPerIteration(file, crdt, false) || !variesPerIteration(file, only, true))
        continue;
      yield {
        range: neighbours.range,
        message:
          'DeltaCrdt neighbours overwritten: `set_neighbours` replaces the list, so only the last node gets updates. Pass all neighbours in one call.',
        suggestions: () => allNeighboursSuggestions(file, call, only),
      };
    }
  },
} satisfies Rule;

/** Whether the value depends on a loop variable or, if `events` is set, on the node in a `:nodeup` message. */
function variesPerIteration(file: FileFacts, value: Expr, events: boolean): boolean {
  const bindings = [...dependenciesOf(file, value)].flatMap((e) => bindingOf(file, e) ?? []);
  const isAdded = ({ source, at }: Binding): boolean => source.from === 'parameter' && tagOf(parentOf(file, at)) === 'nodeup';
  return bindings.some((binding) => binding.source.from === 'element' || (events && isAdded(binding)));
}
