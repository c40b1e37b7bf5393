import test from 'node:test';
import { temporaryDirectory } from '../support/lab';
import { followGuide } from '../support/rooms';
import { copyGuests } from './guests';

test('docs/second-node.md leads from the finding to Fixed, on the real LiveView and with the default scenarios', async () => {
  const cwd = temporaryDirectory();
  await followGuide(cwd, [], copyGuests(cwd, 'examples/rooms'));
});
