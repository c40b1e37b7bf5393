/** Which calls stand for one operation, and through which wrappers. */

import { type FileFacts, findFunction, findModule, type ModuleDef, onceFor } from '../../elixir/facts';
import { type Call, calledName, descendants } from '../../elixir/ir';
import { step } from '../../elixir/step-budget';
import { isOperation } from '../../libraries/operations';
import type { SourceFile } from '../sources/project-sources';
import type { Code } from '../summaries/project-code';
import { plain } from '../summaries/summary';
import { callsOfWrapper, type Wrapper, wrapperOf } from '../summaries/wrappers';

export interface Chain {
  /** The outermost first; none for a call that is the operation itself. */
  readonly path: readonly Wrapper[];
  /** `:ets.insert`. */
  readonly operation: string;
}

/** `within` is the module of the call, which says what an imported name means. */
export type ChainOf = (call: Call, within?: ModuleDef) => Chain | undefined;

/** Wrappers that call one another are followed this far. */
const maxDepth = 3;

/** Without a file, only the wrappers that the project has as plain data are known. */
export function chainsIn(file: FileFacts | undefined, code: Code | undefined): ChainOf & { through(wrapper: Wrapper): Chain | undefined } {
  function wrapperFor({ module, name, args, local, blocks }: Call, within?: ModuleDef): Wrapper | undefined {
    if (blocks || plain.has(module ?? '')) return undefined;
    const own = file && findModule(file, module);
    const def = own && findFunction(own, name, args.length);
    if (own) return def && wrapperOf(def, file);
    const homes =
      module !== undefined
        ? [module]
        : local
          ? (within?.imports.flatMap((from) => (from.only?.includes(`${name}/${args.length}`) === false ? [] : from.module)) ?? [])
          : [];
    const found = homes.flatMap((home) => code?.wrappersNamed(`${home}.${name}`) ?? []);
    return found.find(({ minArity, parameters }) => minArity <= args.length && args.length <= parameters.length);
  }

  function from(call: Call, above: readonly Wrapper[], within?: ModuleDef): Chain | undefined | 'too complex' {
    step();
    if (isOperation(call)) return { path: [], operation: calledName(call) };
    const wrapper = wrapperFor(call, within);
    return wrapper && through(wrapper, above);
  }

  function through(wrapper: Wrapper, above: readonly Wrapper[]): Chain | undefined | 'too complex' {
    if (above.length >= maxDepth || above.includes(wrapper)) return 'too complex';
    const chains: Chain[] = [];
    for (const { call, isConditional } of callsOfWrapper(wrapper)) {
      const chain = from(call, [...above, wrapper]);
      // A function that decides whether an operation runs, or runs several, answers for that itself.
      if (chain === 'too complex' || (chain && isConditional && !namesSelf(chain))) return 'too complex';
      if (chain) chains.push(chain);
    }
    const [chain = chains[0], another] = chains.filter((each) => !namesSelf(each));
    return another ? 'too complex' : chain && { path: [wrapper, ...chain.path], operation: chain.operation };
  }

  const known = (chain: ReturnType<typeof from>) => (chain === 'too complex' ? undefined : chain);
  const chainOf: ChainOf = (call, within) => known(from(call, [], within));
  return Object.assign(chainOf, { through: (wrapper: Wrapper) => known(through(wrapper, [])) });
}

/** `self()` and `node()` accompany other operations as arguments. */
export const namesSelf = ({ operation }: Chain): boolean => /\.(?:self|node)$/.test(operation);

/** The text of the wrappers in other files that a file may call, with the full names of what they call: for the prefilter. */
export function wrappedCodeIn(source: SourceFile, code: Code): string {
  const { through } = chainsIn(undefined, code);
  return [...new Set(code.wrappersCalledIn(source).flatMap((wrapper) => through(wrapper)?.path ?? []))].map(textOfWrapper).join('');
}

const textOfWrapper = onceFor(({ body, parameters }: Wrapper): string => {
  const parts = [body, ...parameters.flatMap(({ fallback }) => fallback ?? [])].flatMap((e) => [...descendants(e)]);
  const names = parts.flatMap((e) =>
    e.kind === 'alias' ? e.name : e.kind === 'call' ? `${calledName(e)}()` : e.kind === 'atom' ? `:${e.value}` : [],
  );
  return `\n${body.range.text}\n${names.join(' ')}\n`;
});
