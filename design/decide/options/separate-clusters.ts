import { optionFrom } from '../option-page';
import page from './separate-clusters.md';

export const separateClusters = optionFrom(page, {
  decides: 'nobody',
  keeps: 'disk',
  least: { nodes: [30, 'one cluster is enough for so few'] },
});
