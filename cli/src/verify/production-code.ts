/** Tells whether a change can affect production, or only touches comments, layout, documentation and branches for the tests. */
import path from 'node:path';
import { factsOf } from '../../../core/elixir/extract';
import { lower } from '../../../core/elixir/lower';
import type { NodeKind, SyntaxNode } from '../../../core/elixir/node';
import { type ElixirParser, loadParser } from '../../../core/elixir/parser';
import { contains, type Range } from '../../../core/text/positions';
import { withForwardSlashes } from '../../../host/disk';
import type { VerifyRun } from '../../../lab/verify/result';
import { createCachingDisk } from '../files/disk-snapshot';
import { diskAtCommit, readCommit } from '../git/files-at-commit';
import { productionBranchesIn } from './production-branches';

export async function isProductionUnchanged({ root, repository, commit, changedCode = [] }: VerifyRun): Promise<boolean> {
  if (!changedCode.every((file) => /\.(?:exs?|[eh]rl)$/.test(file))) return false;
  const parser = await loadParser();
  const now = createCachingDisk();
  const past = diskAtCommit(readCommit({ root: repository, base: commit }, root, changedCode, '`--against`'), now);
  return changedCode.every((file) => {
    const [before, after] = [past, now].map((disk) => {
      const source = disk.read(withForwardSlashes(path.join(root, file)));
      if (source.kind !== 'text') return source.kind === 'missing' ? '' : undefined;
      return file.endsWith('rl') ? erlangTokensOf(source.text) : productionCodeOf(source.text, parser);
    });
    return before !== undefined && before === after;
  });
}

const erlangTokensOf = (text: string): string =>
  (text.match(/\$\\?.|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|%[^\n]*|\w+|\S/gs) ?? []).filter((token) => !token.startsWith('%')).join(' ');

const literalKinds: readonly NodeKind[] = ['string', 'charlist', 'sigil', 'char', 'quoted_atom', 'quoted_keyword'];

/** Returns a form of the Elixir source that is equal for two versions only if production runs the same code. */
export function productionCodeOf(source: string, parser: ElixirParser): string {
  const original = source.replaceAll('\r\n', '\n');
  const tree = parser.read(original);
  const { root, comments, broken } = tree;
  if (broken) return original;
  const text = comments.reduce((rest, { start, end }) => rest.slice(0, start).padEnd(end) + rest.slice(end), original);
  const textOf = (node: SyntaxNode) => text.slice(node.start, node.end);
  const file = factsOf('', original, lower(tree, original));
  const branches = new Map([...productionBranchesIn(file)].map(([{ range }, parts]) => [keyOf(range), parts]));

  function print(node: SyntaxNode): string {
    const { kind, kids, start, end } = node;
    if (literalKinds.includes(kind)) return JSON.stringify(textOf(node));
    if (kind === 'unary_operator' && /^@(?:doc|moduledoc|typedoc|spec|typep?)\s/.test(textOf(node))) return '';
    const branch = !isWrapper(node) && branches.get(keyOf(node));
    if (branch) return branch.flatMap(({ range }) => nodesWithin(root, range).map(print)).join('');
    const tokensBefore = (index: number) => text.slice(kids[index - 1]?.end ?? start, kids[index]?.start ?? end).replace(/\s/g, '');
    const inner = kids.map((kid, index) => tokensBefore(index) + print(kid)).join('') + tokensBefore(kids.length);
    return kind === 'arguments' && inner.startsWith('(') ? `<${inner.slice(1, -1)}>` : `<${inner}>`;
  }

  return root.kids.map(print).join('');
}

const keyOf = ({ start, end }: Range): string => `${start}-${end}`;

/** Returns the outermost nodes below `node` that lie within the range, other than wrappers. */
const nodesWithin = (node: SyntaxNode, range: Range): readonly SyntaxNode[] =>
  node.kids
    .filter(({ start, end }) => start < range.end && end > range.start)
    .flatMap((kid) => (contains(range, kid) && !isWrapper(kid) ? [kid] : nodesWithin(kid, range)));

/** A wrapper can have the same range as the only expression in it. */
const isWrapper = ({ kind }: SyntaxNode): boolean => kind === 'body' || kind === 'arguments';
