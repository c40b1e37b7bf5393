/** What a value carries inside: through constructors and variables, down to the expressions that are put into it. */

import type { FileFacts } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { children } from '../../elixir/ir';
import { functionsThat } from '../../libraries/functions';
import { branchEndsOf, definitionOf, reachedFrom } from './data-flow';

const constructors: ReadonlySet<string> = new Set([
  'Map.put',
  'Map.new',
  'Map.merge',
  'Map.put_new',
  'Keyword.put',
  'Keyword.merge',
  'Kernel.struct',
  'Kernel.struct!',
  'Kernel.inspect',
  'Kernel.to_string',
  'Integer.to_string',
  'Enum.concat',
  ...functionsThat('encodes'),
  ':erlang.term_to_binary',
]);

/** The expressions that end up inside the value of `e`: elements of its tuples, lists and maps, wherever they are put together in the function. */
export function containedIn(file: FileFacts, e: Expr): readonly Expr[] {
  const made = (at: Expr): Expr => (at.kind === 'variable' ? definitionOf(file, at) : at);
  const ends = [...reachedFrom([e], (at) => partsOf(made(at)) ?? [])].filter((at) => !partsOf(made(at)));
  return [...new Map(ends.map((at) => [made(at), at])).values()];
}

function partsOf(e: Expr): readonly Expr[] | undefined {
  if (e.kind === 'pair') return [e.value];
  if (e.kind === 'call') return constructors.has(`${e.module}.${e.name}`) ? e.args : undefined;
  return /^(?:tuple|list|map|string)$/.test(e.kind) ? children(e) : branchEndsOf(e);
}
