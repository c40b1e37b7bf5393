import assert from 'node:assert/strict';
import test from 'node:test';
import ignore from 'ignore';
import { createMatcher } from '../../../../core/text/globs';
import { randomFrom } from '../../../support/random-changes';

test('skipping the paths without the fixed text of any glob changes no answer', () => {
  const random = randomFrom(7);
  const joined = (parts: readonly string[], most: number) =>
    Array.from({ length: 1 + random(most) }, () => parts[random(parts.length)]).join('');
  const plain = ['a', 'B', 'ab', '.ex', '-', 'é', '#', '!', ' ', '/a'];
  const answers = new Set<unknown>();
  for (let round = 0; round < 3000; round++) {
    const globs = [0, 1].map(() => joined([...plain, '*', '**', '?', '/', '[a-c]', '[!a]', '\\a', '\\ '], 3));
    const [path, ignorecase] = [`${joined(['a', 'b', 'ab'], 1)}${joined(plain, 2)}${joined(['', '/'], 1)}`, random(2) === 0];
    const { ignored, unignored } = ignore({ ignorecase, allowRelativePaths: true }).add(globs).test(path);
    const answer = createMatcher(globs, ignorecase)(path);
    assert.equal(answer, ignored || (unignored ? false : undefined), JSON.stringify([globs, path]));
    answers.add(answer);
  }
  assert.equal(answers.size, 3);
});
