/** The first edit of a rule cures its bug on real nodes: the proofs that need only Elixir. */
import { cpSync } from 'node:fs';
import test from 'node:test';
import { batchesOf } from '../proofs/list';
import { prove } from '../proofs/prove';
import { temporaryDirectory } from '../support/lab';

for (const batch of batchesOf('ci')) {
  test(`proofs, ${batch.name}: each fails before its first edit and passes after it`, (t) => {
    const root = temporaryDirectory();
    cpSync(batch.directory, root, { recursive: true });
    return prove(t, batch, root);
  });
}
