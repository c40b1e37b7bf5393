import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'discovery-finds-no-nodes',
  summary: 'The platform does not give discovery the nodes that it asks for.',
  whyNoEdit: "The cure changes the platform's resources, which other workloads may use too.",
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'] },
});
