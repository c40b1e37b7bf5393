import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'ipv6-without-proto-dist',
  summary: 'The node is named after an IPv6 address, but distribution runs over IPv4.',
  whyNoEdit: 'The flag must reach exactly the environments that have IPv6 names, and the files do not show which those are.',
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['RELEASE_NODE', 'name', 'proto_dist'] },
});
