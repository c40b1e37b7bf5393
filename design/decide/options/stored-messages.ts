import { postgres } from '../../../core/libraries/postgres';
import { optionFrom } from '../option-page';
import page from './stored-messages.md';

export const storedMessages = optionFrom(page, {
  on: ['postgres'],
  decides: 'outside',
  sends: 'New messages are announced between the nodes: readers on one that is cut off see them only when they load.',
  keeps: 'disk',
  multiRegionDrawback: 'Each message from another region waits for the primary: 50 to 200 ms.',
  most: { writesPerSecond: [20_000, 'one primary orders all writes'] },
  references: postgres.references.slice(0, 1),
});
