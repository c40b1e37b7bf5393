import type { Rule } from '../../lint/rule';
import { formationFindings } from './edits/formation-findings';

export default {
  id: 'release-with-short-names',
  summary: 'Node discovery needs long node names, but the release starts with a short name.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['Kubernetes', 'DNSPoll', 'DNSSRV', 'Rancher', 'DNSCluster', 'Epmd', 'FlyBackend'] },

  check: (file, { project }) => formationFindings('release-with-short-names', project, file),
} satisfies Rule;
