/** What a hover tells of a function. Facts hold for OTP 25 to 28 and the versions that the libraries name. */
import type { Library } from './library';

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
}

export const functionsOf = (module: string, names: string): readonly string[] => names.split(' ').map((name) => `${module}.${name}`);

/** A hover in the words of the library. */
export function hoverOf({ partition, references: [reference] }: Library, module: string, names: string, ...rules: string[]): Hover {
  const { majority, minority, heal } = partition;
  const split = majority === minority ? majority : `Majority side: ${majority} Minority side: ${minority}`;
  return { functions: functionsOf(module, names), split, heal, rules, ...(rules.length === 0 && reference && { reference }) };
}
