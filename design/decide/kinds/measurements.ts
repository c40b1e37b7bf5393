import { bufferedRowsPerSecond } from '../code-limits';
import { kindFrom } from '../option-page';
import { batches } from '../options/batches';
import { amountOf } from '../questions';
import { statementForEachWrite } from '../variants';
import page from './measurements.md';

export const measurements = kindFrom(page, {
  detail: 'Append-only rows that are read as aggregates.',
  keywords: ['time series', 'metrics', 'logs', 'analytics', 'ingest', 'telemetry'],
  requires: ['Eventual', 'Rows are only appended, and may appear a few seconds late.'],
  subject: 'rows',
  normal: { runs: ['postgres'], writesPerSecond: 1_000, survives: true, days: 30 },
  notRedis: 'It would hold every row in memory.',
  fits: {
    batches: [
      10,
      'A thousand rows cost one statement; a crash loses the last seconds.',
      ({ writesPerSecond = 0, nodes = 3 }) => ({
        most: { writesPerSecond: [500_000, 'one database takes no more, even in batches'] },
        partition: { ...batches.partition, heal: 'Nothing to merge: rows are only added.' },
        without: {},
        ...(writesPerSecond > nodes * bufferedRowsPerSecond && {
          unwritten: `At ${amountOf('writesPerSecond', writesPerSecond)} on ${amountOf('nodes', nodes)}, the code refuses rows. Add nodes, or raise \`@most\` and measure it.`,
        }),
      }),
    ],
    log: [9, 'It buffers rows while the database is slow, and other consumers can read them too.'],
    postgres: [
      8,
      'An insert for each row is the simplest, up to a few hundred a second.',
      (answers) => ({
        ...statementForEachWrite(answers),
        most: { writesPerSecond: [5_000, 'each row is a transaction on one primary'] },
      }),
    ],
    shards: [6, 'Only worth it when one database is full even with batches.'],
    'counters-per-node': [5, 'Enough where only sums are needed, and a restart may lose them.'],
    'delta-crdt': [0, 'Every node would hold every row in memory.'],
  },
});
