import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'invalid-node-name',
  summary: 'The node name keeps the node from booting, or other nodes from connecting to it.',
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_NODE', 'name', 'sname'] },
});
