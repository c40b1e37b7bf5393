import assert from 'node:assert/strict';
import test from 'node:test';
import { elapsed, timeOf } from '../../../doctor/log/time';

const since = (line: string) => elapsed(timeOf('2027-01-05T23:00:00Z [info] a'), timeOf(line));

test('one instant has one time, whatever its offset', () => {
  const lines = [
    '2027-01-06T01:00:00+02:00 [info]',
    '2027-01-06T04:30:00.000000+05:30 info: a',
    '2027-01-05T18:00:00-0500 host shop[1]: a',
    '2027-01-06 01:00:00 +0200 a',
    '2027-01-06 01:00:00,000+02 a',
    '{"time":"2027-01-05T15:00:00-08:00"}',
    '[06/Jan/2027 01:00:00 +0200]',
    'Jan 06 01:00:00 GMT+2 a',
    '18:00:00.000-05:00 a',
  ];
  for (const line of lines) assert.equal(since(line), 0, line);
});

test('a duration, a range or a dash after the time is no offset', () => {
  for (const rest of [' +10ms', '+10ms', '-11:30:05', ' - 02 nodes', ' -1 retries', ' +12 nodes', '+02.5'])
    assert.equal(since(`2027-01-05 23:00:00${rest}`), 0, rest);
});
