import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'release-cookie-mismatch',
  summary: 'The nodes of a cluster do not get the same cookie.',
  whyNoEdit: 'A cookie must change on all nodes at once, and belongs in a secret outside the repository.',
  triggers: { words: ['cookie', 'Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_COOKIE', 'setcookie'] },
});
