import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import test from 'node:test';
import { affectedBy } from '../../../../scripts/testing/affected';
import { changedSince, commitOf } from '../../../../scripts/testing/changed';
import { writeProject } from '../../../support/lab';

test('a change selects the tests that import, run or read the file', () => {
  const sources = new Map([
    ['core/a/index', "import { b } from './b';"],
    ['test/unit/a.test', "import { a } from '../../core/a';"],
    ['test/lab/a.test', "import { c } from '../support/c';"],
  ]);
  const all = ['unit/a', 'unit/b', 'cli/a', 'lab/a', 'hex/generated'];
  const selected = (...changed: string[]) => all.filter((name) => affectedBy(changed, sources)(`test/${name}.test.ts`));
  assert.deepEqual(selected(), []);
  assert.deepEqual(selected('core/a/b.ts'), ['unit/a', 'cli/a']);
  assert.deepEqual(selected('test/unit/b.test.ts'), ['unit/b']);
  assert.deepEqual(selected('test/support/c.ts'), ['lab/a']);
  assert.deepEqual(selected('design/code/a.ts'), ['cli/a', 'hex/generated']);
  assert.deepEqual(selected('test/rules/a.md'), ['unit/a', 'unit/b', 'cli/a']);
  assert.deepEqual(selected('package-lock.json'), all);
});

test('a changed page selects only the tests that read it or its folder', () => {
  const sources = new Map([
    ['test/unit/links.test', "pagesIn('docs/lab')"],
    ['test/support/guide', "read('docs/lab/race.md')"],
    ['test/lab/guide.test', "import { guide } from '../support/guide';"],
    ['test/cli/readme.test', "read('README.md'); hover('lost-update')"],
  ]);
  const all = ['unit/links', 'unit/other', 'lab/guide', 'cli/readme', 'acceptance/other'];
  const selected = (...changed: string[]) => all.filter((name) => affectedBy(changed, sources)(`test/${name}.test.ts`));
  assert.deepEqual(selected('docs/lab/race.md'), ['unit/links', 'lab/guide']);
  assert.deepEqual(selected('docs/lab/drill.md'), ['unit/links']);
  assert.deepEqual(selected('README.md'), ['cli/readme']);
  assert.deepEqual(selected('docs/rules/lost-update.md'), ['cli/readme']);
  assert.deepEqual(selected('CHANGELOG.md'), []);
  // The wizard's texts are part of the product.
  assert.deepEqual(selected('design/decide/questions.md'), ['unit/links', 'unit/other', 'cli/readme', 'acceptance/other']);
});

test('changes include both names of a moved file and untracked files, and only a commit is a ref', () => {
  const cwd = writeProject({ old: 'a', same: 'b' });
  const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  for (const args of ['init', 'add .', 'commit -m first', 'mv old moved'])
    execFileSync('git', [...identity, ...args.split(' ')], { cwd, stdio: 'pipe' });
  writeProject({ 'new file': '' }, cwd);
  assert.deepEqual(changedSince(commitOf('HEAD', cwd) ?? '', cwd), ['moved', 'old', 'new file']);
  for (const ref of ['absent', 'same', '--all']) assert.equal(commitOf(ref, cwd), undefined);
});
