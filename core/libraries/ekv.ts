/** EKV: a durable, replicated key-value store. The last write wins, unless a key is written with compare-and-swap. */
import { hoverOf } from './hover';
import type { Library, Packages } from './library';
import { mergesOnHealPreset, type PartKind } from './part';

const ekv: Library = {
  name: 'EKV',
  partition: {
    majority: 'Accepts plain writes, and compare-and-swap if it has a majority of `cluster_size`.',
    minority: 'Accepts plain writes. Compare-and-swap returns `{:error, :no_quorum}`.',
    heal: 'For each key, the plain write with the later timestamp wins. A member that was away for longer than `tombstone_ttl`, 7 days by default, is quarantined.',
  },
  needs: [
    'A `data_dir` that survives restarts, and for compare-and-swap a `cluster_size`.',
    '`if_vsn:`, `consistent: true` or `EKV.update/4` for every write to a key that must not lose an update.',
  ],
  references: ['https://hexdocs.pm/ekv'],
};

export const packages: Packages = { ekv: { cluster: true, version: '0.4.10' } };

export const hovers = [hoverOf(ekv, 'EKV', 'child_spec start_link put delete update')];

export const parts: readonly PartKind[] = [
  {
    ...ekv,
    ...mergesOnHealPreset,
    id: 'ekv',
    heading: 'EKV stores',
    glance: ['Accepts writes', 'Accepts writes, but no compare-and-swap', 'The last write to a key wins'],
    found: [{ child: 'EKV' }],
  },
];
