/** Editor hovers on how library functions behave in a partition. They hold for OTP 25 to 28 and the versions in the library files. */

import type { Library } from './library';
import type { AnyCondition, PartKind } from './part';

export interface Hover {
  /** `Module.function` names, of any arity. Listing `child_spec` also shows the hover on `{Module, options}` children. */
  readonly functions: readonly string[];
  /** The behaviour during a partition (`split`) and after it (`heal`), each as one line of Markdown. */
  readonly split: string;
  readonly heal: string;
  /** Ids of the rules that detect misuse of these functions, most relevant first. */
  readonly rules: readonly string[];
  /** A documentation URL, for hovers without rules. */
  readonly reference?: string;
  /**
   * If a function has several hovers, one whose `when` holds wins. Otherwise the first whose `part` (a `PartKind` id) matches the call is
   * shown.
   */
  readonly when?: AnyCondition;
  readonly part?: string;
}

export const qualifiedFunctionNames = (module: string, names: string): readonly string[] =>
  names.split(' ').map((name) => `${module}.${name}`);

/** Builds a hover from the partition texts of a library or a `PartKind`. `names` is space-separated. */
export function hoverOf(about: Library | PartKind, module: string, names: string, ...rules: string[]): Hover {
  const { majority, minority, heal } = about.partition;
  const split = majority === minority ? majority : `Majority side: ${majority} Minority side: ${minority}`;
  const reference = rules.length === 0 && about.references?.[0];
  return {
    functions: qualifiedFunctionNames(module, names),
    split,
    heal,
    rules,
    ...(reference && { reference }),
    ...('id' in about && { part: about.id }),
  };
}

/** Builds a hover for the kind and for each of its variants. The editor shows the one that matches the project. */
export const hoversForKindAndVariants = (kind: PartKind, module: string, names: string, ...rules: string[]): readonly Hover[] =>
  [kind, ...(kind.variants ?? [])].map((each) => hoverOf(each, module, names, ...rules));
