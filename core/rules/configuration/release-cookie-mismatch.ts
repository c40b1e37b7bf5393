import type { Rule } from '../../lint/rule';
import { formationFindings } from './edits/formation-findings';

const id = 'release-cookie-mismatch';

export default {
  id,
  summary: 'The nodes of a cluster do not get the same cookie.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['cookie', 'Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_COOKIE', 'setcookie'] },

  check: (file, { project }) => formationFindings(id, project, file),
  checkProject: (project) => formationFindings(id, project),
} satisfies Rule;
