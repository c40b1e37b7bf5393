import { advisoryLock } from '../../../core/libraries/postgres';
import { optionFrom } from '../option-page';
import page from './postgres-lock.md';

export const postgresLock = optionFrom(page, {
  on: ['postgres'],
  postgresOnly: 'It uses PostgreSQL’s advisory locks. MySQL’s `GET_LOCK` and SQL Server’s `sp_getapplock` behave differently.',
  decides: 'outside',
  keeps: 'shared',
  most: { writesPerSecond: [2_000, 'each grant is a round trip to one primary'] },
  references: advisoryLock.references,
  partition: advisoryLock.partition,
});
