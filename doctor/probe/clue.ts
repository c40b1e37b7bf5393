/** Clues: observations in the probe's output that each point to a cause in the catalogue. */

import { joinWithAnd } from '../../core/text/words';
import type { Likelihood, Observation } from '../diagnosis';

export interface ProbeClue {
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

const clueFactory =
  (likelihood: Likelihood) =>
  (cause: string, text: string, peer?: string): ProbeClue => ({ cause, likelihood, text, ...(peer !== undefined && { peer }) });

export const certain = clueFactory('certain');
export const likely = clueFactory('likely');
export const possible = clueFactory('possible');

const maxListedItems = 6;

/** Joins items as "a, b and c", shortening a long list with "and N more". */
export function listOf(items: Iterable<string>): string {
  const all = [...items];
  const shown = all.length > maxListedItems ? [...all.slice(0, maxListedItems - 1), `${all.length - maxListedItems + 1} more`] : all;
  return joinWithAnd(shown);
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
