import assert from 'node:assert/strict';
import test from 'node:test';
import type { Node } from 'web-tree-sitter';
import { nodeKinds, type SyntaxNode } from '../../../../core/elixir/node';
import { loadParser } from '../../../../core/elixir/parser';
import { rules } from '../../../../core/rules/index';
import { casesOf } from '../../../support/rule-cases';

const { parse, read } = await loadParser();
const known: ReadonlySet<string> = new Set(nodeKinds);

/** Asserts that each node matches tree-sitter's documented but slow node API. Returns tree-sitter's comment nodes. */
function compare(root: SyntaxNode, libraryRoot: Node): Node[] {
  const comments: Node[] = [];
  const stack: [SyntaxNode, Node][] = [[root, libraryRoot]];
  for (let next = stack.pop(); next; next = stack.pop()) {
    const [node, expected] = next;
    const named = expected.namedChildren;
    const kids = named.filter((kid) => kid.type !== 'comment');
    comments.push(...named.filter((kid) => kid.type === 'comment'));
    assert.deepEqual(
      [node.kind, node.start, node.end, node.kids.length],
      [known.has(expected.type) ? expected.type : 'other', expected.startIndex, expected.endIndex, kids.length],
    );
    for (const [index, kid] of kids.entries()) stack.push([node.kids[index] as SyntaxNode, kid]);
  }
  return comments.sort((a, b) => a.startIndex - b.startIndex);
}

const examples = rules.flatMap((rule) => casesOf(rule).flatMap(({ bad, good }) => [bad, good].filter((text) => text !== undefined)));

test("the syntax tree matches tree-sitter's for all rule examples, whole and cut in half", () => {
  let compared = 0;
  for (const example of examples) {
    for (const text of [example, `# 😀 é\n${example.slice(0, example.length / 2)}`]) {
      const tree = parse(text);
      const syntax = read(text);
      const comments = compare(syntax.root, tree.rootNode);
      assert.deepEqual(
        syntax.comments.map(({ start, end }) => [start, end]),
        comments.map((comment) => [comment.startIndex, comment.endIndex]),
      );
      assert.equal(syntax.broken, tree.rootNode.hasError);
      tree.delete();
      compared++;
    }
  }
  assert.ok(compared > 200);
});

test('a file of 3,000 functions, each with a `case`, parses without errors', () => {
  const functions = Array.from({ length: 3000 }, (_, index) => `def f${index}(x) do\n    case x do\n      1 -> x.end\n    end\n  end`);
  const { root, broken } = read(`defmodule Long do\n  ${functions.join('\n  ')}\nend\n`);
  assert.equal(broken, false);
  assert.equal(root.kids[0]?.kids.at(-1)?.kids.length, functions.length);
});

test('two backslashes in an uppercase sigil do not escape its delimiter', () => {
  const delimiters = ['()', '[]', '{}', '<>', '||', '//', '""', "''"];
  for (const sigil of delimiters.flatMap(([open, close]) => [`~S${open}\\\\${close}`, `~SQL${open}a\\\\\\${close}b${close}`])) {
    // If the sigil overran its delimiter, it could end at the call's `)` without a syntax error, so compare the items too.
    const text = `[${sigil}, g(1)]`;
    const { root, broken } = read(text);
    assert.deepEqual([broken, root.kids[0]?.kids.map(({ start, end }) => text.slice(start, end))], [false, [sigil, 'g(1)']], text);
  }
  assert.equal(read(String.raw`~S(\)`).broken, true);
});

test('every node kind that lowering uses exists in the grammar', () => {
  const tree = parse('');
  const types = new Set(tree.language.types);
  tree.delete();
  assert.deepEqual(
    nodeKinds.filter((kind) => kind !== 'other' && !types.has(kind)),
    [],
  );
});

test('unusual separators that Elixir accepts are not syntax errors', () => {
  const accepted = [
    'fn x ->\n  a\n  b;\nend',
    `%{\n  shelf\n  | books: [], # kept\n${'  # maps: [],\n'.repeat(30)}}`,
    'fn x ->\r\n  ok?; # why\r\n  # not\r\nend',
    'case a do\n  1 -> b;\n  2 -> c;\nend\nif a do\n  ?;\nend',
    'fn (\n  a,\n  b\n) when a > b ->\n  1\nend',
    'fn\n  (\n    a,\n    b\n  )\n  when a > b -> 1\n  # fn (\nend',
  ];
  for (const text of accepted) assert.equal(read(text).broken, false, text);
  for (const text of ['fn x ->\n  [b;\nend', 'f(a;\n)', '%{shelf | books: [],,\n  # a\n  # b\n}'])
    assert.equal(read(text).broken, true, text);
});
