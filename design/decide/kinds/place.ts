import type { Option } from '../option';
import { kindFrom } from '../option-page';
import type { Answers } from '../questions';
import { lacksPermanentHold, redisAsArbiter, reuseFromKind } from '../variants';
import { concurrency } from './concurrency';
import page from './place.md';

const renewedPlaceOverrides = ({ survives }: Answers): Partial<Option> => ({ held: {}, ...(survives && lacksPermanentHold) });
const staleHolderPenalty = ({ survives }: Answers): Partial<Option> =>
  survives ? {} : { against: [2, 'A holder that only disconnects keeps its place.'] };

export const place = kindFrom(page, {
  detail: 'A limited number of members in a room, a team or a course.',
  keywords: ['capacity', 'membership', 'lobby', 'enrolment', 'RSVP', 'waitlist', 'licence', 'occupancy', 'spot'],
  requires: ['Strong', 'A room never has more holders than places.'],
  subject: 'the places',
  normal: { runs: ['postgres'], twice: 'damage', survives: true },
  fits: {
    postgres: [10, 'A place is a row: it lasts through disconnects and deploys, with nothing to renew.', staleHolderPenalty],
    claim: [
      8,
      'A connection renews its place, so one that vanishes frees it within a minute.',
      reuseFromKind('concurrency', concurrency, 'claim', renewedPlaceOverrides),
    ],
    redis: [
      9,
      'A connection renews its place, and Redis frees those that are not renewed, but a failover can overfill a room.',
      reuseFromKind('concurrency', concurrency, 'redis', (answers) => ({ ...renewedPlaceOverrides(answers), ...redisAsArbiter(answers) })),
    ],
    'key-value': [8, 'One record lists the holders, and a conditional write rejects a join that raced.', staleHolderPenalty],
    ra: [7, 'One replicated log orders all joins, without a database.', reuseFromKind('inventory', { fits: {} }, 'ra', staleHolderPenalty)],
    presence: [7, 'A place ends with its process, but joins at the same moment can overfill a room.'],
  },
});
