/** Finds the options of a mix.exs, and adds dependencies to it. */
import { bodiesOf, dependenciesInFileOf, directDefinitionsOf, resultsOf } from '../../analysis/values/data-flow';
import { type FileFacts, firstFound, functionsIn, textOf } from '../../elixir/facts';
import { type Expr, type List, valueOfPair } from '../../elixir/ir';
import type { TextEdit } from '../../text/positions';
import { type Doubt, insertItems, isWrittenList, syntaxDoubtIn } from './items';

export const dependencyCode = ({ name, requirement }: { readonly name: string; readonly requirement: string }): string =>
  `{:${name}, ${JSON.stringify(requirement)}}`;

export const bodyOf = (file: FileFacts, name: string): Expr | undefined =>
  bodiesOf(functionsIn(file).find((def) => def.name === name && def.minArity === 0))[0];

/** The value of an option of `project/0` or `application/0`, wherever in the file that function gets it. */
export function mixOptionOf(file: FileFacts, owner: 'project' | 'application', key: string): Expr | undefined {
  const body = bodyOf(file, owner);
  return firstFound(body ? dependenciesInFileOf(file, body) : [], (e) => valueOfPair(e, key));
}

/** The first written list that is part of the value on every path. A pipeline is taken to keep the items of the list that it starts with. */
export function listWithin(file: FileFacts, e: Expr | undefined, hops = 12): List | undefined {
  if (!e || hops === 0) return undefined;
  if (isWrittenList(file, e)) return e;
  const within = (part: Expr | undefined) => listWithin(file, part, hops - 1);
  if (e.kind === 'binary' && e.operator === '++') return within(e.left) ?? within(e.right);
  if (e.kind === 'call' && e.piped) return within(e.args[0]);
  const [only, other] = e.kind === 'block' ? e.body.slice(-1) : directDefinitionsOf(file, e);
  return other ? undefined : within(only);
}

/** Adds items such as `{:ra, "~> 3.1"}` to `deps:`. Undefined if the file shows no place for them. */
export function insertDependencies(file: FileFacts, items: readonly string[]): { edit: TextEdit; doubt: Doubt | undefined } | undefined {
  const option = mixOptionOf(file, 'project', 'deps');
  const list = listWithin(file, option ?? bodyOf(file, 'deps'));
  const code = `[${items.join(', ')}]`;
  if (option && list) return { edit: insertItems(file.text, list, items), doubt: syntaxDoubtIn(file) };
  if (option)
    return {
      edit: { range: option.range, newText: `Enum.concat(${textOf(file, option.range)}, ${code})` },
      doubt: { message: 'The dependencies are computed. Check that they do not have the new ones already.', range: option.range },
    };
  const [options, other] = [bodyOf(file, 'project') ?? []].flat().flatMap(resultsOf);
  if (!other && isWrittenList(file, options) && !options.tail)
    return { edit: insertItems(file.text, options, [`deps: ${code}`]), doubt: syntaxDoubtIn(file) };
  return (
    list && {
      edit: insertItems(file.text, list, items),
      doubt: { message: 'Check that `project/0` has this list as `deps:`.', range: list.range },
    }
  );
}
