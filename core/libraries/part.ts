/** A kind of distributed part, as a review shows it: how it is found, and what happens to it in a partition. */
import type { Library } from './library';

/** What parts are there for, in the order of a review: what must be single first, what each node has for itself last. */
export const purposes = ['one holder', 'jobs', 'consensus', 'tables', 'merged data', 'messages', 'nodes', 'database', 'cache'] as const;

/** The partition in a few words, for a table. */
export type AtAGlance = readonly [majority: string, minority: string, heal: string];

/**
 * What keeps it consistent: a majority of the nodes, a database or service outside of the cluster, or a merge of what both sides wrote.
 * A `lease` is granted outside too, but its holder can lose it unnoticed. `one-per-side` and `unmerged` are split-brain by design.
 */
export type Consistency = 'majority' | 'outside' | 'lease' | 'merged' | 'one-per-side' | 'unmerged';

export interface PartKind extends Pick<Library, 'partition' | 'needs'> {
  /** Any word that no other kind has. */
  readonly id: string;
  readonly references?: readonly string[];
  /** In the plural where there may be several. */
  readonly heading: string;
  readonly purpose: (typeof purposes)[number];
  readonly glance: AtAGlance;
  /** Absent where it holds no state that the nodes share. */
  readonly consistency?: Consistency;
  /** What guarantees more. For `one-per-side` the review knows some by itself. */
  readonly alternatives?: readonly Library[];
  /** Ids of the rules about this library, if there are any. Their findings stand under its heading, or that of a kind with the same first word. */
  readonly rules?: RegExp;
  /** It is shown only where there may be several nodes. */
  readonly onlyInCluster?: true;

  /** Where no part meets `unless`, the files do not prove `heading`: this one replaces it, and `premise` says what was seen. */
  readonly unproven?: {
    readonly unless: When;
    readonly heading: string;
    readonly premise: string;
    /** What was seen behaves so, and has no consistency model. */
    readonly instead?: Pick<PartKind, 'glance' | 'partition'>;
  };

  readonly found?: readonly Trace[];
  /** Kinds that the same parts are of under a condition. The first that fits counts. */
  readonly variants?: readonly (PartKind & { readonly when: When })[];
  /** Smaller differences: a note beside the part, or another end of the partition. `{definer}` in `heal` is the module that `defines` found. */
  readonly cases?: readonly {
    readonly when: When;
    readonly note?: string;
    readonly heal?: readonly [full: string, brief: string];
    /** The note limits what the kind guarantees, so the review shows it beside its answers. */
    readonly isCaveat?: true;
    /** The part does not span the nodes, so a partition changes nothing for it. */
    readonly isPerNode?: true;
  }[];
}

/** How code shows a part: by one of the first five. */
export interface Trace {
  /** The module is started, as a child or by `start_link`. */
  readonly child?: string;
  /** A module says `use` of this one, or has its behaviour. */
  readonly use?: string;
  /** A process gets a name in this module, by a function that `registers name` or by `{:via, module, name}`. */
  readonly registry?: string;
  /** As `Module.function` or `Module.function/2`. */
  readonly calls?: readonly string[];
  /** A message goes to `{name, node}`. */
  readonly toOtherNode?: true;

  /** `scope {0}`: `{0}` is an argument, `{name}` an option, `{module}` the module around it. Of several, the first that can be filled in. */
  readonly name?: string | readonly string[];
  readonly when?: When;
  readonly unless?: When;
  /** It adds to the parts of the traces before it, and is of their variant where they agree. */
  readonly likeTheOthers?: true;
  /** It counts only where the traces before it find nothing. */
  readonly isFallback?: true;
  /** It only sets up a registry, supervisor or store, which holds nothing until other code uses it. */
  readonly isSetup?: true;
}

/** Of several conditions one must hold. */
export type When = Condition | readonly Condition[];

/** Without `is` and `isNot`, that the thing is there. docs/contributing/libraries.md has an example of each. */
export type Condition = { readonly is?: string; readonly isNot?: string } & (
  | { readonly given: string | number }
  | { readonly setting: string }
  /** `notFor`: a first argument with which a call does not count. The function must be one that a trace names. */
  | { readonly calls: string; readonly notFor?: string }
  | { readonly mentions: string }
  | { readonly defines: string }
  | { readonly underSingleton: true }
  | { readonly omits: string; readonly orSetBy: readonly string[] }
);

const usual = (purpose: PartKind['purpose'], consistency: Consistency | undefined, ...glance: AtAGlance) => ({
  purpose,
  glance,
  ...(consistency && { consistency }),
});
const reachable = 'Available if the database is reachable';

// How most libraries behave: `{ ...library, ...copyPerSide, id, heading, found }` is a whole kind.
/** The library starts the process, and starts it again on the side that has lost it. */
export const copyPerSide = usual('one holder', 'one-per-side', 'Runs its own copy', 'Runs its own copy', 'One copy is stopped');
/** The library only keeps names: each side lets the project register the same one. */
export const namePerSide = usual(
  'one holder',
  'one-per-side',
  'Can register a name',
  'Can register the same name',
  'One process is stopped',
);
export const needsMajority = usual('consensus', 'majority', 'Available with a quorum', 'Unavailable without a quorum', 'Catches up');
export const needsDatabase = usual('database', 'outside', reachable, reachable, 'Continues from the database');
export const merges = usual('merged data', 'merged', 'Accepts writes', 'Accepts writes', 'Merges both sides');
export const delivers = usual('messages', undefined, 'Delivers on its own side', 'Delivers on its own side', 'Missed messages are lost');
/** Whether a copy on one node misses anything in a partition depends on the code that fills it. */
export const localCopy = usual('cache', undefined, 'Uses its local copy', 'Uses its local copy', 'Stale if it missed an update');
