/** How the working tree differs from the commit, in a real git repository. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { findBase } from '../../../../lab/verify/base';
import { labEnv, mixExs, temporaryDirectory, writeProject } from '../../../support/lab';
import { commitAndTag } from '../../../support/lab-versions';

test('the edited test files include helpers and deleted ones, but no new test and none of a project beside this one', async () => {
  const changed = ['app/test/shop_test.exs', 'app/lib/shop.ex', 'other/test/other_test.exs', 'other/test/support/case.ex'];
  const filesWith = (text: string) => Object.fromEntries(changed.map((name) => [name, text]));
  const deleted = 'app/test/support/café au lait.ex';
  const top = commitAndTag('v1', { 'app/mix.exs': mixExs('shop'), [deleted]: '', ...filesWith('old') });
  writeProject({ 'app/test/new_test.exs': '', ...filesWith('new') }, top);
  rmSync(path.join(top, deleted));
  const { edited } = await findBase({ cwd: path.join(top, 'app'), env: labEnv, cache: temporaryDirectory() }, 'HEAD');
  assert.deepEqual(edited, ['../other/test/support/case.ex', 'test/shop_test.exs', 'test/support/café au lait.ex']);
});
