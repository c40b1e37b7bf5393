import assert from 'node:assert/strict';
import test from 'node:test';
import type { Project } from '../../../../lab/nodes/project';
import { sharedStoreOf } from '../../../../lab/nodes/shared-stores';

test('a database driver is shared only if the project calls it and has no scratch database', () => {
  const lab = { project: { dependencies: ['lib/postgrex/ebin'] } as unknown as Project, reachedStore: undefined };
  assert.equal(sharedStoreOf(lab, {}, false, 'use Ecto.Repo, adapter: Ecto.Adapters.Postgres'), undefined);
  assert.equal(sharedStoreOf(lab, {}, false, '{Postgrex, name: Shop.Connection}'), 'postgrex');
  assert.equal(sharedStoreOf(lab, {}, true, 'Postgrex.query!(conn, sql, [])'), undefined);
});
