import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'discovery-finds-no-nodes',
  summary: 'The platform does not give discovery the nodes that it asks for.',
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'] },
});
