import assert from 'node:assert/strict';
import test from 'node:test';
import { removeItem } from '../../../../../core/lint/edits/lists';
import { removeSetting } from '../../../../../core/lint/edits/manifests';
import { insertAfter } from '../../../../../core/project/additions/items';
import { applyEdits, type Range, type TextEdit } from '../../../../../core/text/positions';
import { parser } from '../../../../support/parser';

/** The text after an edit of the range between « and ». */
function edited(marked: string, build: (text: string, range: Range) => TextEdit | undefined) {
  const text = marked.replace(/[«»]/g, '');
  const edit = build(text, { start: marked.indexOf('«'), end: marked.indexOf('»') - 1 });
  return edit && applyEdits(text, [edit]);
}

test('an item is added on the line of its neighbour, or on its own, and comments stay with their items', () => {
  const cases = {
    '[«a», b]': '[a, new, b]',
    '[\n  «a»,\n  b\n]': '[\n  a,\n  new,\n  b\n]',
    '[\n  «a», # first\n  b\n]': '[\n  a, # first\n  new,\n  b\n]',
    '[\n  «a» # last\n]': '[\n  a, # last\n  new\n]',
    '[\n  «a», b\n]': '[\n  a, new, b\n]',
  };
  for (const [before, after] of Object.entries(cases))
    assert.equal(
      edited(before, (text, range) => insertAfter(text, { range }, 'new')),
      after,
    );
});

test('a list item is removed with its comma, and a sole config setting with its whole call', () => {
  const cases = {
    '[«a», b]': '[b]',
    '[a, «b»]': '[a]',
    '[\n  «a»\n]': '[]',
    '[\n  a,\n  «b»,\n  c\n]': '[\n  a,\n  c\n]',
    '[\n  a: "#{x}",\n  «b: 1»\n]': '[\n  a: "#{x}"\n]',
    '[\n  a,\n  # why, then\n  «b»\n]': '[\n  a\n  # why, then\n]',
    '[\r\n  a,\r\n  «b»\r\n]': '[\r\n  a\r\n]',
    'import Config\n\nconfig :a, A,\n  «b: 1»\n\nconfig :c, d: 2\n': 'import Config\n\nconfig :c, d: 2\n',
    'config :a, b: 1, «c: 2»\n': 'config :a, b: 1\n',
    'x = 1\nconfig  @app , A, «b: 1»\n': 'x = 1\n',
    'x = 1\nconfig :a, # the only one\n  «b: 1»\n': 'x = 1\n',
    '[\n  a,\n  # config :a,\n  «b: 1»\n]': '[\n  a\n  # config :a,\n]',
    'if x,\n  do:\n    config(:a, «b: 1»)\n': undefined,
  };
  const remove = (text: string, range: Range) => removeItem(parser.extract('config/config.exs', text), range);
  for (const [before, after] of Object.entries(cases)) assert.equal(edited(before, remove), after);
});

test('a flag or variable is removed without breaking a continued line', () => {
  const cases = {
    'FROM a\nENV «A=1»\nCMD b\n': 'FROM a\nCMD b\n',
    'FROM a\nENV «A 1»\r\nCMD b': 'FROM a\nCMD b',
    'ENV «A=1» \\\n    B=2\n': 'ENV B=2\n',
    'ENV B=2 \\\n    «A=1» \\\n    C=3\n': 'ENV B=2 \\\n    C=3\n',
    'ENV B=2 \\\n    «A=1»\n': 'ENV B=2\n',
    'ERL_FLAGS="+K true «-setcookie a»"': 'ERL_FLAGS="+K true"',
    'ERL_FLAGS="«-setcookie a» +K true"': 'ERL_FLAGS="+K true"',
  };
  for (const [before, after] of Object.entries(cases)) assert.equal(edited(before, removeSetting), after);
});
