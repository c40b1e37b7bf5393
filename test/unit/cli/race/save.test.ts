/** Tests what `--save` writes and says. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { saveFiles } from '../../../../cli/src/lab/save';
import type { Host } from '../../../../cli/src/terminal/host';
import { writeProject } from '../../../support/lab';

test('a race that an earlier run saved is named, and another race of that name gets a new file', () => {
  const root = writeProject({ 'mix.exs': '' });
  const notes: string[] = [];
  const host = { cwd: root, note: (text: string) => notes.push(text) } as unknown as Host;
  const save = (...texts: string[]) =>
    saveFiles(
      'race',
      texts.map((text) => ({ name: 'pay.race.exs', text })),
      root,
      host,
    );
  assert.deepEqual([save('one', 'one'), notes], [['test/netsplit/pay.race.exs'], []]);
  assert.deepEqual(save('one', 'two'), ['test/netsplit/pay_2.race.exs']);
  assert.deepEqual(notes, ['test/netsplit/pay.race.exs already has this race.']);
});
