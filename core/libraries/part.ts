/** A kind of distributed part, as a review shows it: how it is found, and what happens to it in a partition. */
import type { Library } from './library';

/** What parts are there for, in the order of a review: what must be single first, what each node has for itself last. */
export const purposes = ['one holder', 'jobs', 'consensus', 'tables', 'merged data', 'messages', 'nodes', 'database', 'cache'] as const;

/** The partition in a few words, for a table. */
export type AtAGlance = readonly [majority: string, minority: string, heal: string];

/**
 * What keeps it consistent: a majority of the nodes, a database or service outside of the cluster, or a merge of what both sides wrote.
 * `one-per-side` and `unmerged` are split-brain by design.
 */
export type Consistency = 'majority' | 'outside' | 'merged' | 'one-per-side' | 'unmerged';

export interface PartKind extends Pick<Library, 'partition' | 'needs'> {
  readonly id: string;
  /** In the plural where there may be several. */
  readonly heading: string;
  readonly purpose: (typeof purposes)[number];
  readonly glance: AtAGlance;
  /** Absent where it holds no state that the nodes share. */
  readonly consistency?: Consistency;
  /** What guarantees more. For `one-per-side` the review knows some by itself. */
  readonly alternatives?: readonly Library[];
  /** Ids of the rules whose findings belong to it. Where it is not there, a kind whose id begins with the same word shows them. */
  readonly rules?: RegExp;

  /** A part is each child of these modules, each name in these registries, and each module that calls these functions. */
  readonly children?: readonly string[];
  readonly registries?: readonly string[];
  readonly calls?: readonly string[];
  /** So is each module that uses one of these; with this `adapter:`, where one is named. */
  readonly uses?: readonly string[];
  readonly adapter?: string;
}

const usual = (purpose: PartKind['purpose'], consistency: Consistency | undefined, ...glance: AtAGlance) => ({
  purpose,
  glance,
  ...(consistency && { consistency }),
});
const reachable = 'Available if the database is reachable';

// How most libraries behave: `{ ...library, ...copyPerSide, id, heading, children }` is a whole kind.
export const copyPerSide = usual('one holder', 'one-per-side', 'Runs its own copy', 'Runs its own copy', 'One copy is stopped');
export const namePerSide = usual('one holder', 'one-per-side', 'Registers the name', 'Registers the same name', 'One process is stopped');
export const needsMajority = usual('consensus', 'majority', 'Available', 'Unavailable', 'Catches up');
export const needsDatabase = usual('database', 'outside', reachable, reachable, 'Nothing to repair');
export const merges = usual('merged data', 'merged', 'Accepts writes', 'Accepts writes', 'Merges both sides');
export const delivers = usual('messages', undefined, 'Delivers on its own side', 'Delivers on its own side', 'Missed messages are lost');
export const unaffected = usual('cache', undefined, 'Unaffected', 'Unaffected', 'Nothing to repair');
