/** Finds the options of a mix.exs, and adds dependencies to it. */
import { bindingOf } from '../../analysis/values/bindings';
import { bodiesOf, calledFunction, clausesOf, dependenciesInFileOf, directDefinitionsOf, resultsOf } from '../../analysis/values/data-flow';
import { type FileFacts, firstFound, functionsIn, textOf } from '../../elixir/facts';
import { type Call, calledName, type Expr, isVariable, type List, valueOfPair } from '../../elixir/ir';
import type { TextEdit } from '../../text/positions';
import { type Doubt, dropsOnlyBlanks, insertItems, isWrittenList, syntaxDoubtIn } from './items';

export const dependencyCode = ({ name, requirement }: { readonly name: string; readonly requirement: string }): string =>
  `{:${name}, ${JSON.stringify(requirement)}}`;

export const bodyOf = (file: FileFacts, name: string): Expr | undefined =>
  bodiesOf(functionsIn(file).find((def) => def.name === name && def.minArity === 0))[0];

/** The value of an option of `project/0` or `application/0`, wherever in the file that function gets it. */
export function mixOptionOf(file: FileFacts, owner: 'project' | 'application', key: string): Expr | undefined {
  const body = bodyOf(file, owner);
  return firstFound(body ? dependenciesInFileOf(file, body) : [], (e) => valueOfPair(e, key));
}

const keepingFunctions = /^(?:Enum\.(?:concat|uniq|sort|sort_by|reverse)|List\.flatten|Keyword\.(?:merge|put|put_new)|Kernel\.\+\+)$/;

/** Whether the result of a call has all items of its first argument. A function of the file may only add to them. */
function keepsItems(file: FileFacts, call: Call): boolean {
  const def = calledFunction(file, call);
  const has = (e: Expr | undefined, list: Expr): boolean => {
    if (e?.kind === 'binary') return e.operator === '++' && (has(e.left, list) || has(e.right, list));
    if (e?.kind === 'call') return keepingFunctions.test(calledName(e)) && has(e.args[0], list);
    if (e?.kind === 'list') return has(e.tail, list);
    return e?.kind === 'variable' && isVariable(list, e.name) && bindingOf(file, e)?.source.from === 'parameter';
  };
  if (!def) return keepingFunctions.test(calledName(call)) || dropsOnlyBlanks(call);
  return clausesOf(def).every(({ patterns: [list], body }) => list && resultsOf(body).every((result) => has(result, list)));
}

/** The first written list that is part of the value on every path. */
export function listWithin(file: FileFacts, e: Expr | undefined, hops = 12): List | undefined {
  if (!e || hops === 0) return undefined;
  if (isWrittenList(file, e)) return e;
  const within = (part: Expr | undefined) => listWithin(file, part, hops - 1);
  if (e.kind === 'binary' && e.operator === '++') return within(e.left) ?? within(e.right);
  if (e.kind === 'call' && e.piped) return keepsItems(file, e) ? within(e.args[0]) : undefined;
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
