/**
 * Types for parts: the distributed components that a review lists. A `PartKind` defines how one is detected and how it behaves in a
 * partition.
 */
import type { Library } from './library';

/** The purposes of parts in display order, from cluster-wide singletons to node-local caches. */
export const partPurposes = ['one holder', 'jobs', 'consensus', 'tables', 'merged data', 'messages', 'nodes', 'database', 'cache'] as const;

/** The partition behaviour in a few words per cell, for the overview table. */
export type PartitionSummary = readonly [majority: string, minority: string, heal: string];

/**
 * How a part stays consistent: through a `majority` of nodes, an `outside` database or service, or `merged` writes. A `lease` is also
 * granted externally, but its holder can lose it unnoticed. `one-per-side` and `unmerged` are split-brain by design.
 */
export type Consistency = 'majority' | 'outside' | 'lease' | 'merged' | 'one-per-side' | 'unmerged';

export interface PartKind extends Pick<Library, 'partition' | 'needs'> {
  /** Must be unique among all kinds. */
  readonly id: string;
  readonly references?: readonly string[];
  /** The section heading in the review. Plural if a project can have several such parts. */
  readonly heading: string;
  readonly purpose: (typeof partPurposes)[number];
  readonly glance: PartitionSummary;
  /** Absent if the part holds no state shared between nodes. */
  readonly consistency?: Consistency;
  /** Libraries with stronger guarantees. `one-per-side` kinds default to `singleHolderLibraries`. */
  readonly alternatives?: readonly Library[];
  /**
   * Matches the ids of this library's rules. Their findings are listed under this kind, or under one whose id starts with the same word.
   */
  readonly rules?: RegExp;
  /** Whether to hide the kind in projects that run on a single node. */
  readonly onlyInCluster?: true;

  /**
   * A fallback heading for when the detected parts may not really be of this kind. `unless` is the condition that confirms the kind: if any
   * part meets it, the normal heading is used. `premise` states the evidence.
   */
  readonly unproven?: {
    readonly unless: AnyCondition;
    readonly heading: string;
    readonly premise: string;
    /** Replaces the partition behaviour in the unproven case. The kind then has no `consistency`. */
    readonly instead?: Pick<PartKind, 'glance' | 'partition'>;
  };

  readonly found?: readonly DetectionPattern[];
  /** More specific kinds. A part belongs to the first variant whose `when` holds. */
  readonly variants?: readonly (PartKind & { readonly when: AnyCondition })[];
  /**
   * Conditional adjustments: a note beside the part, or a different `heal` text. `{definer}` in `heal` expands to the module that a
   * `defines` condition matched.
   */
  readonly cases?: readonly {
    readonly when: AnyCondition;
    readonly note?: string;
    readonly heal?: readonly [full: string, brief: string];
    /** Whether the note limits the kind's guarantees. The review repeats such notes next to its answers. */
    readonly isCaveat?: true;
    /** The part does not span the nodes, so a partition changes nothing for it. */
    readonly isPerNode?: true;
  }[];
}

/** A pattern that detects a part in code. Set one of `child`, `use`, `registry`, `calls` and `toOtherNode`. */
export interface DetectionPattern {
  /** Matches where this module is started, as a child or by `start_link`. */
  readonly child?: string;
  /** Matches modules that name this module in `use` or `@behaviour`. */
  readonly use?: string;
  /** Matches name registrations with this module, through a `registers name` function or `{:via, module, name}`. */
  readonly registry?: string;
  /** Matches calls to these functions, written as `Module.function` or `Module.function/2`. */
  readonly calls?: readonly string[];
  /** Matches messages sent to `{name, node}`. */
  readonly toOtherNode?: true;

  /**
   * A template for the part's display name: `{0}` is an argument, `{name}` an option, `{module}` the enclosing module. Given a list, the
   * first template that can be filled in is used.
   */
  readonly name?: string | readonly string[];
  readonly when?: AnyCondition;
  readonly unless?: AnyCondition;
  /** If all parts found by earlier patterns have the same variant, parts found by this pattern get that variant too. */
  readonly likeTheOthers?: true;
  /** Whether the pattern applies only if the earlier patterns find nothing. */
  readonly isFallback?: true;
  /** Whether a match only sets up a registry, supervisor or store, which stays empty until other code uses it. */
  readonly isSetup?: true;
}

/** A condition, or a list of which at least one must hold. */
export type AnyCondition = Condition | readonly Condition[];

/** Without `is` or `isNot`, a condition only tests for presence. docs/contributing/libraries.md has an example of each form. */
export type Condition = { readonly is?: string; readonly isNot?: string } & (
  | { readonly given: string | number }
  | { readonly setting: string }
  /** `calls` must also appear in a detection pattern. Calls whose first argument is `notFor` are ignored. */
  | { readonly calls: string; readonly notFor?: string }
  | { readonly mentions: string }
  | { readonly defines: string }
  | { readonly underSingleton: true }
  | { readonly omits: string; readonly orSetBy: readonly string[] }
);

const partPreset = (purpose: PartKind['purpose'], consistency: Consistency | undefined, ...glance: PartitionSummary) => ({
  purpose,
  glance,
  ...(consistency && { consistency }),
});
const needsDatabaseText = 'Available if the database is reachable';

// Presets for common behaviours: `{ ...library, ...processPerSidePreset, id, heading, found }` is a complete `PartKind`.
/** For libraries that start a process, and restart it on the side of a partition that lost it. */
export const processPerSidePreset = partPreset(
  'one holder',
  'one-per-side',
  'Runs its own copy',
  'Runs its own copy',
  'One copy is stopped',
);
/** For plain name registries, where each side of a partition can register the same name. */
export const namePerSidePreset = partPreset(
  'one holder',
  'one-per-side',
  'Can register a name',
  'Can register the same name',
  'One process is stopped',
);
export const needsMajorityPreset = partPreset(
  'consensus',
  'majority',
  'Available with a quorum',
  'Unavailable without a quorum',
  'Catches up',
);
export const needsDatabasePreset = partPreset('database', 'outside', needsDatabaseText, needsDatabaseText, 'Continues from the database');
export const mergesOnHealPreset = partPreset('merged data', 'merged', 'Accepts writes', 'Accepts writes', 'Merges both sides');
export const deliversPerSidePreset = partPreset(
  'messages',
  undefined,
  'Delivers on its own side',
  'Delivers on its own side',
  'Missed messages are lost',
);
/** For node-local copies of data. Whether one goes stale in a partition depends on the code that fills it. */
export const localCopyPreset = partPreset('cache', undefined, 'Uses its local copy', 'Uses its local copy', 'Stale if it missed an update');
