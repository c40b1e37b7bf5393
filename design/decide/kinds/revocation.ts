import { kindFrom } from '../option-page';
import page from './revocation.md';

export const revocation = kindFrom(page, {
  detail: 'Signed tokens or keys that must stop working before they expire.',
  keywords: ['JWT', 'revoke', 'denylist', 'blocklist', 'blacklist', 'logout', 'Guardian', 'API key', 'ban'],
  requires: ['Eventual', 'Every node refuses a revoked token, within the delay that you accept.'],
  subject: 'revoked tokens',
  normal: { runs: ['postgres'], late: 'now', reads: 'often', survives: true },
  fits: {
    postgres: [
      10,
      'The next check on any node sees a committed revocation.',
      ({ reads }) => reads === 'often' && { against: [2, 'Nearly every request makes a query.'] },
    ],
    redis: [
      9,
      'An entry expires with its token, but each check is a round trip, and a failover can undo a revocation.',
      ({ twice }) => twice === 'damage' && { lacks: 'A Redis failover can make a revoked token valid again.' },
    ],
    'pubsub-cache': [
      9,
      'Checks are served from memory, and a broadcast drops the cached answer.',
      { connected: 'trusted', on: ['postgres'] },
    ],
    'key-value': [8, 'A consistent read on any node sees the revocation.'],
    'delta-crdt': [
      8,
      'Every node checks its own memory, and the merge keeps revocations made during a partition.',
      { readEverywhere: true },
    ],
    ra: [5, 'It needs no service, but every check asks the leader.'],
  },
});
