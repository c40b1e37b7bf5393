/** Khepri: a replicated tree database built on `:ra`. */
import { type Hover, hoverOf } from './hover';
import type { Library, LibraryFunctionTable, Packages } from './library';
import { needsMajorityPreset, type PartKind } from './part';

export const khepri: Library = {
  name: 'Khepri',
  partition: {
    majority: 'Stays available.',
    minority:
      'Reads return stale data, on a cut-off leader even after a fence or with `favor: :consistency`. Writes wait until their timeout, which is infinite by default.',
    heal: 'Members catch up. Nothing needs to be merged.',
  },
  needs: ['Three or five members with stable names and durable storage.', 'A data set that fits into the memory of each member.'],
  references: ['https://github.com/rabbitmq/khepri', 'https://rabbitmq.github.io/khepri/'],
};

export const functions: LibraryFunctionTable = [
  [':khepri', 'isolates', 'transaction'],
  [':khepri', 'writes store', 'put create update delete'],
];

export const packages: Packages = { khepri: { cluster: true, version: '0.18.0', requirement: '~> 0.17', otp: '26', recoversInMs: 30_000 } };

export const hovers: readonly Hover[] = [
  hoverOf(
    khepri,
    ':khepri',
    'put create update delete transaction get exists count get_many compare_and_swap',
    'ra-timeout-as-failure',
    'ra-stale-read',
  ),
];

export const parts: readonly PartKind[] = [
  { ...khepri, ...needsMajorityPreset, id: 'khepri', heading: 'Khepri', found: [{ calls: [':khepri.start', ':khepri_cluster.join'] }] },
];
