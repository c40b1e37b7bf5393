import { definitionOf } from '../../analysis/values/data-flow';
import { coverageOf } from '../../lint/coverage';
import type { Rule } from '../../lint/rule';
import { isOneOf } from '../../text/one-of';
import { machineConfigsIn } from './analysis/ra';
import { configMapSuggestions } from './edits/ra-startup';

export default {
  id: 'ra-machine-config-not-map',
  summary: 'A `:ra` machine is configured with something other than a map.',
  category: 'correctness',
  severity: 'error',
  hasSuggestions: true,
  reportsAtOrigin: true,
  whyNoEdit: 'The edit converts only a configuration that is written in this file.',
  triggers: { calls: [':ra.start_cluster', ':ra.start_or_restart_cluster', ':ra.start_server'] },

  *check(file, { project }) {
    if (coverageOf(project, 'ra') === 'incompatible') return;
    for (const config of machineConfigsIn(file)) {
      const value = definitionOf(file, config);
      if (!isOneOf(value.kind, 'list', 'atom', 'integer', 'float', 'string', 'charlist', 'tuple')) continue;
      yield {
        range: value.range,
        message: '`:ra` machine configuration is not a map: the server fails to start, and the cluster is not formed. Pass a map.',
        suggestions: () => configMapSuggestions(file, config, value, project),
      };
    }
  },
} satisfies Rule;
