import { moduleOf } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';
import { hasGuard, visibleCandidatesIn } from './analysis/election';
import { nameRacesIn } from './analysis/name-races';
import { takeoversIn } from './analysis/takeovers';
import { nameRaceSuggestions } from './edits/name-race';
import { candidatesSuggestions } from './edits/node-order';
import { takeoverSuggestions } from './edits/takeover';

export default {
  id: 'election-without-quorum',
  summary: 'A node makes itself the leader without a quorum when the leader seems to be down.',
  category: 'partition-tolerance',
  severity: 'warning',
  hasSuggestions: true,
  triggers: {
    parts: ['lead', 'master', 'primary', 'coordinator', 'elect', 'standby', 'failover'],
    // Primary keys and selects are in every second file.
    pattern:
      /(?<![a-z-])(?:leader(?:ship)?|master|coordinator)(?![a-z-])|(?:[:.@]|(?:become|promote|assume|announce|register|set|as|is)_\w{0,30})primary\b|primary(?:_node|\?)?[:)]|\blead\(|:standby\b|:leading\b|Elect(?:or|ion)|Standby|Failover|Leader|Master\b|Coordinator\b/,
  },

  *check(file, { project }) {
    for (const race of nameRacesIn(file)) {
      yield {
        range: race.registration.range,
        message:
          'Leader elected by a `:global` name: each side of a partition registers its own. Lead only with a majority of the configured nodes, or use consensus.',
        suggestions: () => nameRaceSuggestions(file, race, project),
      };
    }
    const takeovers = takeoversIn(file);
    for (const takeover of takeovers) {
      const { reason, site } = takeover;
      if (hasGuard(moduleOf(file, site) ?? file, file)) continue;
      yield {
        range: reason.range,
        message:
          'Leader election without a quorum check: a partition can produce two leaders. Require a majority of the configured nodes, a lease or consensus.',
        related: [{ message: 'This node makes itself the leader.', range: site.range }],
        suggestions: () => takeoverSuggestions(file, takeover, project),
      };
    }
    if (takeovers.length > 0) return;
    for (const nodes of visibleCandidatesIn(file)) {
      yield {
        range: nodes.range,
        suggestions: () => candidatesSuggestions(file, nodes, project),
        message:
          'Election among the visible nodes: each side of a partition elects its own leader. Require a majority of the configured nodes, or use consensus.',
      };
    }
  },
} satisfies Rule;
