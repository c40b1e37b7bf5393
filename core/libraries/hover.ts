/** What a hover tells of a function. Facts hold for OTP 25 to 28 and the versions that the libraries name. */

import type { Library } from './library';
import type { PartKind, When } from './part';

export interface Hover {
  /** `Module.function`, of any arity. With `child_spec` it is shown on the child `{Module, options}`, too. */
  readonly functions: readonly string[];
  /** What happens while the network is split, and what once it is whole again: a line each, Markdown. */
  readonly split: string;
  readonly heal: string;
  /** Rules that look for its mistakes, the closest first. */
  readonly rules: readonly string[];
  /** Where it is documented, for one that no rule is about. */
  readonly reference?: string;
  /** Of several hovers of a function, one whose condition holds is shown; else the first for a kind of part that the call is about. */
  readonly when?: When;
  readonly part?: string;
}

export const functionsOf = (module: string, names: string): readonly string[] => names.split(' ').map((name) => `${module}.${name}`);

/** A hover in the words of the library, or of one kind of its parts. */
export function hoverOf(about: Library | PartKind, module: string, names: string, ...rules: string[]): Hover {
  const { majority, minority, heal } = about.partition;
  const split = majority === minority ? majority : `Majority side: ${majority} Minority side: ${minority}`;
  const reference = rules.length === 0 && about.references?.[0];
  return {
    functions: functionsOf(module, names),
    split,
    heal,
    rules,
    ...(reference && { reference }),
    ...('id' in about && { part: about.id }),
  };
}

/** The same for a kind of part and each of its variants: the one that the project has is shown. */
export const hoversOf = (kind: PartKind, module: string, names: string, ...rules: string[]): readonly Hover[] =>
  [kind, ...(kind.variants ?? [])].map((each) => hoverOf(each, module, names, ...rules));
