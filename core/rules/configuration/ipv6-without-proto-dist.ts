import type { Rule } from '../../lint/rule';
import { formationFindings } from './edits/formation-findings';

const id = 'ipv6-without-proto-dist';

export default {
  id,
  summary: 'The node is named after an IPv6 address, but distribution runs over IPv4.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_NODE', 'name', 'proto_dist'] },

  check: (file, { project }) => formationFindings(id, project, file),
  checkProject: (project) => formationFindings(id, project),
} satisfies Rule;
