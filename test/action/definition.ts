/** Parses action.yml for the tests of the GitHub Action. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';

export type StringMap = Readonly<Record<string, string>>;

export interface Step {
  readonly name?: string;
  readonly id?: string;
  readonly if?: string;
  readonly run?: string;
  readonly shell?: string;
  readonly env?: StringMap;
  readonly uses?: string;
  readonly with?: StringMap;
}

export const action: {
  readonly inputs: Readonly<Record<string, { readonly description: string; readonly default?: string }>>;
  readonly outputs: Readonly<Record<string, { readonly description: string; readonly value: string }>>;
  readonly runs: { readonly steps: readonly Step[] };
} = parse(readFileSync('action.yml', 'utf8'));

export const mapValues = <T, U>(record: Readonly<Record<string, T>>, change: (value: T) => U): Record<string, U> =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value)]));

export const defaults: StringMap = mapValues(action.inputs, (input) => input.default ?? '');
