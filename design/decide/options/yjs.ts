import { yjs as library } from '../../../core/libraries/yjs';
import { optionFrom } from '../option-page';
import page from './yjs.md';

export const yjs = optionFrom(page, {
  decides: 'nobody',
  connected: 'trusted',
  keeps: 'disk',
  partition: library.partition,
  references: library.references,
});
