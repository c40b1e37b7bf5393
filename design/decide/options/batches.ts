import { optionFrom } from '../option-page';
import page from './batches.md';

export const batches = optionFrom(page, {
  on: ['postgres', 'store'],
  decides: 'nobody',
  local: 'requests',
  keeps: 'disk',
  propagationDelay: ['seconds', 'Other nodes see a change only after it is flushed.'],
  least: { writesPerSecond: [100, 'a write for each change is simpler'] },
});
