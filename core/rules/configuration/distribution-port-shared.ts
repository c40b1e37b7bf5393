import type { Rule } from '../../lint/rule';
import { formationFindings } from './edits/formation-findings';

const id = 'distribution-port-shared';

export default {
  id,
  summary: '`bin/app rpc` gets the same fixed distribution port as the server.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['inet_dist_listen_min'] },

  check: (file, { project }) => formationFindings(id, project, file),
  checkProject: (project) => formationFindings(id, project),
} satisfies Rule;
