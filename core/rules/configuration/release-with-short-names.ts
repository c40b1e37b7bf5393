import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'release-with-short-names',
  summary: 'Node discovery needs long node names, but the release starts with a short name.',
  hasSuggestions: true,
  whyNoEdit: 'A long name needs a host that the other nodes can reach, and only your deployment knows which that is.',
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_NODE'] },
});
