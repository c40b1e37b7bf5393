import assert from 'node:assert/strict';
import test from 'node:test';
import { formatClauseLines } from '../../../lab/source';

const body = (source: string) => formatClauseLines('setup', source)[1];

test('a heredoc is indented with its closing quotes, which keeps its text', () => {
  assert.equal(body('q(~S"""\n\'a\rb\u2028c\'\n\n d\n""")\nf()'), '    q(~S"""\n    \'a\rb\u2028c\'\n\n     d\n    """)\n    f()');
});

test('any other string that spans lines is not indented', () => {
  for (const source of ['q("a\nb")', 'q(~s(a\nb))', 'q("""\n#{"a\nb"}\n""")', 'q("""\na\n""", "b\nc")'])
    assert.equal(body(source), `    ${source}`);
});
