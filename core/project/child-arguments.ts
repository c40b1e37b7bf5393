/** Tracks the arguments that supervisors pass to their children. */

import { compositionOf, extendAcrossFiles, mergeCompositions, type ValueComposition } from '../analysis/calls/value-composition';
import { exprsAt, type FileFacts } from '../elixir/facts';
import { childrenIn } from './children';
import type { ProjectFacts } from './project';

const childArgumentsIn = (file: FileFacts): readonly (ValueComposition & { readonly child: string })[] =>
  childrenIn(file).flatMap(({ module, range }) =>
    exprsAt(file, range).flatMap((spec) => (spec.kind === 'tuple' ? { ...compositionOf(file, spec.items.slice(1)), child: module } : [])),
  );

/** Resolves a value's inputs across files. If one is a parameter, includes the arguments in the child specs of `module`. */
export function compositionInProject(
  { children, code }: ProjectFacts,
  module: string | undefined,
  makeup: ValueComposition,
): ValueComposition {
  const paths = new Set(makeup.isGiven ? children.get(module ?? '')?.map(({ path }) => path) : []);
  const given = [...paths].flatMap((path) => code.gatherIn(path, childArgumentsIn)).filter(({ child }) => child === module);
  return extendAcrossFiles(code, mergeCompositions([makeup, ...given]));
}
