/** Clues: observations in the probe's output that each point to a cause in the catalogue. */

import { enumerated } from '../../core/text/words';
import type { Likelihood, Observation } from '../diagnosis';

export interface Sign {
  /** The id of the cause. */
  readonly cause: string;
  readonly likelihood: Likelihood;
  readonly text: string;
  /** The node that the confirming command should ask about. */
  readonly peer?: string;
  /** The `:ra` server that the confirming command should query. */
  readonly server?: string;
  /** The kernel setting or flag that the confirming command should read. */
  readonly setting?: string;
  /** The registered process that the confirming command should inspect, in Elixir notation. */
  readonly process?: string;
  readonly place?: NonNullable<Observation['place']>;
}

const sign =
  (likelihood: Likelihood) =>
  (cause: string, text: string, peer?: string): Sign => ({ cause, likelihood, text, ...(peer !== undefined && { peer }) });

export const certain = sign('certain');
export const likely = sign('likely');
export const possible = sign('possible');

const mostListed = 6;

/** Joins items as "a, b and c", shortening a long list with "and N more". */
export function listOf(items: Iterable<string>): string {
  const all = [...items];
  const shown = all.length > mostListed ? [...all.slice(0, mostListed - 1), `${all.length - mostListed + 1} more`] : all;
  return enumerated(shown);
}

export function groupBy<Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key | undefined): ReadonlyMap<Key, readonly Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const key = keyOf(item);
    if (key !== undefined && !groups.get(key)?.push(item)) groups.set(key, [item]);
  }
  return groups;
}

export const namesOf = (nodes: readonly { readonly node: string }[]): string => listOf(new Set(nodes.map(({ node }) => node)));
