import type { Rule } from '../../lint/rule';
import { formationFindings } from './edits/formation-findings';

const id = 'discovery-finds-no-nodes';

export default {
  id,
  summary: 'The platform does not give discovery the nodes that it asks for.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'] },

  check: (file, { project }) => formationFindings(id, project, file),
} satisfies Rule;
