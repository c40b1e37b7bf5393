import type { Rule } from '../../lint/rule';
import { formationFindings } from './edits/formation-findings';

const id = 'invalid-node-name';

export default {
  id,
  summary: 'The node name keeps the node from booting, or other nodes from connecting to it.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_NODE', 'name', 'sname'] },

  check: (file, { project }) => formationFindings(id, project, file),
  checkProject: (project) => formationFindings(id, project),
} satisfies Rule;
