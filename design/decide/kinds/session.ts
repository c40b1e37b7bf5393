import type { OptionOverrides } from '../option';
import { kindFrom } from '../option-page';
import { cookieScopePenalty, soleCopyCacheOverrides } from '../variants';
import page from './session.md';

const anonymousWritePenalty: OptionOverrides = ({ anonymous }) =>
  anonymous && { against: [3, 'Every visitor and crawler would cost a write.'] };

export const session = kindFrom(page, {
  detail: 'Per-visitor state that lasts across requests.',
  keywords: ['login', 'auth', 'token', 'cookie', 'sticky'],
  requires: ['Eventual', 'Every node recognises a session.'],
  subject: 'sessions',
  normal: { runs: ['postgres'], anonymous: false, shared: false, regions: false },
  implied: ({ lives, offline, twice }) => ({ shared: lives === 'always' || offline === true || twice === 'merges' }),
  fits: {
    'session-rows': [9, 'A revoked login fails its next request, on every node.', anonymousWritePenalty],
    'signed-cookie': [
      8,
      'Every request carries its session, so no node stores it.',
      (answers) => ({
        ...cookieScopePenalty(answers),
        ...(answers.anonymous && {
          sentence: (subject) =>
            `Keep ${subject} in a signed cookie. Store a token on the server only for those who log in, so that it can be revoked.`,
        }),
      }),
    ],
    'key-value': [8, 'Every node reaches it, and it survives a deploy.', anonymousWritePenalty],
    redis: [7, 'Every node reaches it, and a failover can lose the latest logins and logouts.', anonymousWritePenalty],
    'local-cache': [4, 'Only one node knows a session, and a deploy logs everybody out.', soleCopyCacheOverrides],
    'delta-crdt': [
      7,
      'Every node can read every session without a database, also in a partition.',
      ({ shared }) => !shared && { against: [5, 'Every node would hold every session, which only one browser needs.'] },
    ],
    mnesia: [2, 'It needs connected nodes with disks, and a repair after each partition.'],
    ra: [1, 'Each login would wait for a quorum.'],
  },
});
