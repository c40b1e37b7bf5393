import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'cluster-looks-for-other-names',
  summary: 'The cluster strategy looks for a node name that the release does not use.',
  whyNoEdit: 'Either the name or the discovery can change, and which is right depends on the running nodes and on other environments.',
  triggers: { words: ['node_basename', 'kubernetes_node_basename', 'application_name', 'DNSCluster', 'FlyBackend'] },
});
