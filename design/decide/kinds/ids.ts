import type { Option } from '../option';
import { kindFrom } from '../option-page';
import { durableRedis } from '../variants';
import page from './ids.md';

const sequenceOverrides: Partial<Option> = {
  recipe: 'sequence',
  sentence: (subject) => `Take ${subject} from a Postgres sequence: it waits for no transaction, and a rollback leaves a gap.`,
  steps: [
    'Add a `:bigserial` column with a unique index.',
    'Declare its field with `read_after_writes: true`.',
    'Do not poll for numbers above the last one seen: a lower one can commit later.',
  ],
};

const snowflakeOverrides: Partial<Option> = {
  recipe: 'snowflake',
  without: {},
  most: { nodes: [1_024, 'the node number has 10 bits'] },
  sentence: (subject) =>
    `Let each node generate ${subject} in the Snowflake layout: 41 bits of time, 10 for its number, and 12 for a counter.`,
  steps: [
    'Give each running node its own `NODE_NUMBER` from 0 to 1023, such as the ordinal of a StatefulSet.',
    'Synchronize the clock before the application starts.',
    'Send the ids to JavaScript as strings: its numbers are exact only up to 53 bits.',
  ],
  watch: [
    'Two nodes with one number issue the same ids: old and new nodes overlap in a rolling deploy.',
    'A node that restarts with its clock set back can repeat ids: reject duplicates where you store them.',
  ],
};

export const ids = kindFrom(page, {
  detail: 'Keys and references. Names that people choose are ordinary data.',
  keywords: ['UUID', 'UUIDv7', 'ULID', 'sortable', 'time-ordered', 'sequence', 'Snowflake', 'invoice numbers', 'unique'],
  requires: ['None', 'No id is issued twice.'],
  subject: 'the ids',
  normal: { runs: ['postgres'], numbering: 'time' },
  implied: ({ ordered }) => (ordered ? { numbering: 'gapless' } : {}),
  fits: {
    ids: [
      10,
      'Unique and roughly sorted by time, without coordination, even while a node is disconnected.',
      ({ numbering }) =>
        numbering === '64-bit'
          ? snowflakeOverrides
          : numbering !== 'time' && { lacks: 'UUIDs are not consecutive, and their order across nodes is approximate.' },
    ],
    postgres: [
      8,
      'For numbers that people read: consecutive, and without gaps if you need that.',
      ({ numbering }) => (numbering === 'increasing' || numbering === '64-bit') && sequenceOverrides,
    ],
    redis: [4, 'A failover can issue a number twice.', durableRedis],
    ra: [4, 'A quorum can issue numbers, but that is a lot to operate for a counter.'],
  },
});
