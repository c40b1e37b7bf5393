import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'invalid-node-name',
  summary: 'The node name keeps the node from booting, or other nodes from connecting to it.',
  whyNoEdit: 'Other nodes, scripts and stored data may depend on the name, and several deployments may share the file that sets it.',
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_NODE', 'name', 'sname'] },
});
