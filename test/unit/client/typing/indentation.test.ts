/** Tests the indentation of lines as they are typed. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { indentationFor, opensBody } from '../../../../client/src/typing/indentation';

const widthOf = (above: string, line: string) => indentationFor(`${above}\n`, line, '  ')?.length;

test('a keyword that ends a body aligns with the start of its block', () => {
  for (const above of [
    '  case a do\n    1 ->\n      b',
    '  with a <- b,\n       c <- d do\n    c',
    '  def f(\n        a\n      )\n      when a > 0 do',
    'x =\n  if a do\r\n    b\r',
    'a\n  |> Enum.map(fn b ->\n    b',
    '  try do\n    if a, do: :do, else: r.end # do\n    fn -> ?" end',
    '  try do\n    ~r/do"/\n    ~S(#{)\n    "#{f("end")} \\" end"\n    valid?(?#)',
  ])
    for (const line of ['end', 'end)', 'else', 'rescue', 'catch', 'after']) assert.equal(widthOf(above, line), 2, above);
});

test('a clause and the first line of a body are one level inside their block', () => {
  assert.equal(widthOf('case a do\n  1 ->\n    b', '    {:ok, c} ->'), 2);
  assert.equal(widthOf('with a <- b,\n     c <- d do', ''), 2);
});

test('names, keys, inner arrows and text stay where they are', () => {
  for (const line of ['endpoint', 'end_at', 'after?', 'else: 1', '# end', '# a ->', '"a ->', 'f = fn a ->', '(a ->', 'when a ->'])
    assert.equal(widthOf('if a do\n  b', line), undefined, line);
  assert.equal(widthOf('if a do\n  """\n  text', 'end'), undefined);
  assert.equal(widthOf('if a do\n  """\n  what to do', ''), 2);
});

test('Enter indents only after code that opens a body', () => {
  for (const line of ['test "#1" do', 'if a do # why', '?" ->', '?# ->', 'if ok?("a") do', 'else']) assert.match(line, opensBody);
  for (const line of ['# to do', 'a # b ->', 'undo', ':do', 'a.after', '"to do', 'a -> b']) assert.doesNotMatch(line, opensBody);
});
