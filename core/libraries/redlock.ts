/** Redlock: expiring locks granted by a majority of Redis servers. */
import { hoverOf } from './hover';
import type { Library, LibraryFunctionTable, Packages } from './library';
import { needsDatabasePreset, type PartKind } from './part';

export const packages: Packages = { redlock: { service: 'redis', version: '1.0.21' } };

export const functions: LibraryFunctionTable = [
  ['Redlock', 'isolates', 'transaction/3'],
  ['Redlock', 'takes lock', 'lock/2'],
];

const partitionText = 'Takes locks if it reaches a majority of the Redis servers. A holder is not notified when its lock expires.';
const briefPartitionText = 'Locks if most Redis servers are reachable';

const redlock: Library = {
  name: 'Redlock',
  partition: { majority: partitionText, minority: partitionText, heal: 'Locks that could not be released expire.' },
  needs: ['An odd number of independent Redis servers.', 'Work that finishes within the `ttl`, in seconds: there is no fencing token.'],
  references: ['https://hexdocs.pm/redlock'],
};

export const parts: readonly PartKind[] = [
  {
    ...redlock,
    ...needsDatabasePreset,
    id: 'redlock',
    heading: 'Redlock locks',
    purpose: 'one holder',
    consistency: 'lease',
    glance: [briefPartitionText, briefPartitionText, 'Stale locks expire'],
    found: [{ child: 'Redlock' }, { calls: ['Redlock.lock/2', 'Redlock.transaction/3'] }],
    cases: [{ when: { given: 'cluster' }, note: 'Each key needs the majority of its own group of servers.' }],
  },
];

export const hovers = [hoverOf(redlock, 'Redlock', 'child_spec lock transaction extend unlock')];
