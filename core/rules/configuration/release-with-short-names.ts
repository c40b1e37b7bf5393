import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'release-with-short-names',
  summary: 'Node discovery needs long node names, but the release starts with a short name.',
  hasSuggestions: true,
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_NODE'] },
});
