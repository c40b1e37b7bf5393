import { oban as library } from '../../../core/libraries/oban';
import { optionFrom } from '../option-page';
import page from './oban.md';

export const oban = optionFrom(page, {
  on: ['postgres'],
  decides: 'outside',
  keeps: 'disk',
  most: { writesPerSecond: [5_000, 'each job is several updates on one primary'] },
  partition: library.partition,
  references: library.references,
});
