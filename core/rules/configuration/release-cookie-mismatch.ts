import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'release-cookie-mismatch',
  summary: 'The nodes of a cluster do not get the same cookie.',
  triggers: { words: ['cookie', 'Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_COOKIE', 'setcookie'] },
});
