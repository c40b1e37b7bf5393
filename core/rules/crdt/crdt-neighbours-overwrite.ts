import { repetitionOf } from '../../analysis/solver/repeated-values';
import type { Rule } from '../../lint/rule';
import { setNeighboursCallsIn } from './analysis/neighbours';
import { allNeighboursSuggestions } from './edits/neighbours';

export default {
  id: 'crdt-neighbours-overwrite',
  summary: 'DeltaCrdt neighbours are set one node at a time, and each call replaces the previous list.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs the loop over the nodes, or the `:nodeup` clause, in the same function as this call.',
  triggers: { calls: ['DeltaCrdt.set_neighbours'] },

  *check(file, { project }) {
    for (const { call, crdt, neighbours } of setNeighboursCallsIn(file)) {
      const [only, ...more] = neighbours?.items ?? [];
      if (!neighbours || !only || more.length > 0) continue;
      if (!repetitionOf(project?.code, file, only) || repetitionOf(project?.code, file, crdt) === 'loop') continue;
      yield {
        range: neighbours.range,
        message:
          'DeltaCrdt neighbours overwritten: `set_neighbours` replaces the list, so only the last node gets updates. Pass all neighbours in one call.',
        suggestions: () => allNeighboursSuggestions(file, call, only),
      };
    }
  },
} satisfies Rule;
