/** Tests on real nodes that a rule's first edit fixes its bug. Only proofs that need nothing but Elixir run here. */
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
