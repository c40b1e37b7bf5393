import type { Rule } from '../../lint/rule';
import { formationFindings } from './edits/formation-findings';

export default {
  id: 'cluster-looks-for-other-names',
  summary: 'The cluster strategy looks for a node name that the release does not use.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['node_basename', 'kubernetes_node_basename', 'application_name', 'DNSCluster', 'FlyBackend'] },

  check: (file, { project }) => formationFindings('cluster-looks-for-other-names', project, file),
} satisfies Rule;
