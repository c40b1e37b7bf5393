/** Resolves a call to the single operation that it performs, and to the chain of wrappers in between. */

import { type FileFacts, findFunction, findModule, type ModuleDef, onceFor } from '../../elixir/facts';
import { type Call, calledName, descendants } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { isOperation } from '../../libraries/operations';
import type { SourceFile } from '../sources/project-sources';
import type { Code } from '../summaries/project-code';
import { utilityModules } from '../summaries/summary';
import { callsOfWrapper, type Wrapper, wrapperOf } from '../summaries/wrappers';

export interface WrapperChain {
  /** The wrappers, outermost first. Empty if the call is the operation itself. */
  readonly path: readonly Wrapper[];
  /** The operation's full name, such as `:ets.insert`. */
  readonly operation: string;
}

/** Resolves a call to its wrapper chain. `within` is the calling module, which is needed to resolve imported names. */
export type ChainResolver = (call: Call, within?: ModuleDef) => WrapperChain | undefined;

/** The most wrappers in one chain. */
const maxWrapperDepth = 3;

/** Creates a resolver for the calls in `file`. Without a file, it knows only the wrappers that `code` provides. */
export function chainResolverFor(
  file: FileFacts | undefined,
  code: Code | undefined,
): ChainResolver & { through(wrapper: Wrapper): WrapperChain | undefined } {
  function wrapperFor({ module, name, args, local, blocks }: Call, within?: ModuleDef): Wrapper | undefined {
    if (blocks || utilityModules.has(module ?? '')) return undefined;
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

  function from(call: Call, above: readonly Wrapper[], within?: ModuleDef): WrapperChain | undefined | 'too complex' {
    countSteps();
    if (isOperation(call)) return { path: [], operation: calledName(call) };
    const wrapper = wrapperFor(call, within);
    return wrapper && through(wrapper, above);
  }

  function through(wrapper: Wrapper, above: readonly Wrapper[]): WrapperChain | undefined | 'too complex' {
    if (above.length >= maxWrapperDepth || above.includes(wrapper)) return 'too complex';
    const chains: WrapperChain[] = [];
    for (const { call, isConditional } of callsOfWrapper(wrapper)) {
      const chain = from(call, [...above, wrapper]);
      // A function that runs an operation conditionally, or runs several, is not a wrapper.
      if (chain === 'too complex' || (chain && isConditional && !isSelfOrNodeCall(chain))) return 'too complex';
      if (chain) chains.push(chain);
    }
    const [chain = chains[0], another] = chains.filter((each) => !isSelfOrNodeCall(each));
    return another ? 'too complex' : chain && { path: [wrapper, ...chain.path], operation: chain.operation };
  }

  const known = (chain: ReturnType<typeof from>) => (chain === 'too complex' ? undefined : chain);
  const chainOf: ChainResolver = (call, within) => known(from(call, [], within));
  return Object.assign(chainOf, { through: (wrapper: Wrapper) => known(through(wrapper, [])) });
}

/** Whether the operation is `self()` or `node()`. These appear as arguments of other operations, so they do not count as a second one. */
export const isSelfOrNodeCall = ({ operation }: WrapperChain): boolean => /\.(?:self|node)$/.test(operation);

/** Returns extra text for the trigger prefilter: the bodies of other files' wrappers that this file may call, with aliases resolved. */
export function wrappedCodeIn(source: SourceFile, code: Code): string {
  const { through } = chainResolverFor(undefined, code);
  return [...new Set(code.wrappersCalledIn(source).flatMap((wrapper) => through(wrapper)?.path ?? []))].map(textOfWrapper).join('');
}

const textOfWrapper = onceFor(({ body, parameters }: Wrapper): string => {
  const parts = [body, ...parameters.flatMap(({ fallback }) => fallback ?? [])].flatMap((e) => [...descendants(e)]);
  const names = parts.flatMap((e) =>
    e.kind === 'alias' ? e.name : e.kind === 'call' ? `${calledName(e)}()` : e.kind === 'atom' ? `:${e.value}` : [],
  );
  return `\n${body.range.text}\n${names.join(' ')}\n`;
});
