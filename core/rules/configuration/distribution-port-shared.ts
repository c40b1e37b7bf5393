import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'distribution-port-shared',
  summary: '`bin/app rpc` gets the same fixed distribution port as the server.',
  whyNoEdit: 'Firewalls and port mappings outside the repository may allow only this port.',
  triggers: { words: ['Strategy', 'DNSCluster', 'FlyBackend'], manifestWords: ['inet_dist_listen_min'] },
});
