import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'cluster-looks-for-other-names',
  summary: 'The cluster strategy looks for a node name that the release does not use.',
  triggers: { words: ['node_basename', 'kubernetes_node_basename', 'application_name', 'DNSCluster', 'FlyBackend'] },
});
