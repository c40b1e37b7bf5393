/** Tells whether a change can affect production, or only touches comments, layout, documentation and branches for the tests. */
import path from 'node:path';
import type { NodeKind, SyntaxNode } from '../../../core/elixir/node';
import { type ElixirParser, loadParser } from '../../../core/elixir/parser';
import { withForwardSlashes } from '../../../host/disk';
import type { VerifyRun } from '../../../lab/verify/result';
import { createCachingDisk } from '../files/disk-snapshot';
import { diskAtCommit, readCommit } from '../git/files-at-commit';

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
const environment = /^(?:config_env|Mix\.env)(?:\(\))?/;

/** Returns a form of the Elixir source that is equal for two versions only if production runs the same code. */
export function productionCodeOf(source: string, parser: ElixirParser): string {
  const original = source.replaceAll('\r\n', '\n');
  const { root, comments, broken } = parser.read(original);
  if (broken) return original;
  const text = comments.reduce((rest, { start, end }) => rest.slice(0, start).padEnd(end) + rest.slice(end), original);
  const textOf = (node: SyntaxNode | undefined) => (node ? text.slice(node.start, node.end) : '');

  /** For a branch on the Mix environment, returns the parts that production can run. */
  function productionBranchOf({ kids: [name, args, block] }: SyntaxNode): readonly SyntaxNode[] | undefined {
    const [subject, options] = args?.kids ?? [];
    if (!environment.test(textOf(subject))) return undefined;
    const comparison = textOf(subject).replace(environment, '').replace(/\s/g, '');
    if (textOf(name) === 'case' && comparison === '') return block?.kids.filter((clause) => !/^:(?:test|dev)\s*->/.test(textOf(clause)));
    const holds = holdsInProduction(comparison);
    if (holds === undefined || !['if', 'unless'].includes(textOf(name))) return undefined;
    const takesDo = holds === (textOf(name) === 'if');
    if (!block)
      return options?.kids.filter((pair) => textOf(pair).startsWith(takesDo ? 'do:' : 'else:')).flatMap(({ kids }) => kids.slice(1));
    const otherwise = block.kids.find(({ kind }) => kind === 'else_block');
    return takesDo ? block.kids.filter((kid) => kid !== otherwise) : (otherwise?.kids ?? []);
  }

  function print(node: SyntaxNode): string {
    const { kind, kids, start, end } = node;
    if (literalKinds.includes(kind)) return JSON.stringify(textOf(node));
    if (kind === 'unary_operator' && /^@(?:doc|moduledoc|typedoc|spec|typep?)\s/.test(textOf(node))) return '';
    const branch = kind === 'call' && productionBranchOf(node);
    if (branch) return branch.map(print).join('');
    const tokensBefore = (index: number) => text.slice(kids[index - 1]?.end ?? start, kids[index]?.start ?? end).replace(/\s/g, '');
    const inner = kids.map((kid, index) => tokensBefore(index) + print(kid)).join('') + tokensBefore(kids.length);
    return kind === 'arguments' && inner.startsWith('(') ? `<${inner.slice(1, -1)}>` : `<${inner}>`;
  }

  return root.kids.map(print).join('');
}

/** Evaluates a comparison such as `==:test`. Undefined if it names another environment, which may be deployed. */
function holdsInProduction(comparison: string): boolean | undefined {
  const [, operator, names] = /^([=!]==?|in|notin)\[?((?::(?:test|dev|prod),?)+)\]?$/.exec(comparison) ?? [];
  return operator && names ? names.includes(':prod') !== /^[!n]/.test(operator) : undefined;
}
