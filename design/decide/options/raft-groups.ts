import { ra } from '../../../core/libraries/ra';
import { optionFrom } from '../option-page';
import page from './raft-groups.md';

export const raftGroups = optionFrom(page, {
  decides: 'majority',
  mostVoters: 3,
  connected: 'trusted',
  keeps: 'disk',
  multiRegionDrawback: 'Each write waits for a majority, which may span regions.',
  least: { nodes: [3, 'one or two members tolerate no failure'] },
  references: ra.references,
});
