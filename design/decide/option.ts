/**
 * Types for options (solutions) and kinds (use cases). Each has a file in `options` or `kinds`, and `rank.ts` scores the options for a
 * kind. An option's texts are in Markdown: see `option-page.ts`.
 */
import type { Assessment, NamedUseCase, UseCase } from './assessment';
import type { OptionId } from './ids';
import type { Answers, delayLevels, HoldDuration, NumericQuestionId, QuestionId, Service } from './questions';
import type { CapAnswer, Guarantee, Question } from './types';

/** Infrastructure that texts and generated code cannot assume: connected nodes, a SQL database, or a second node. */
export type MissingInfrastructure = 'no-cluster' | 'no-database' | 'one-node';

/** One way to store state or run work in a cluster. */
export interface Option {
  /** The display name, such as `Raft with :ra`. */
  readonly name: string;
  /** Returns the decision in one sentence. `subject` is a noun phrase, such as `the stock`. */
  readonly sentence: (subject: string, answers: Answers) => string;
  /** The external services that the option can run on. Any one of them is enough. */
  readonly on?: readonly Service[] | undefined;
  /** Why the option needs PostgreSQL rather than any SQL database. */
  readonly postgresOnly?: string;
  /**
   * Who resolves conflicts between nodes: a service outside the cluster, a majority, each side of a partition, each node on its own, or
   * nobody, because none arise.
   */
  readonly decides: 'outside' | 'majority' | 'each-side' | 'each-node' | 'nobody';
  /** The behaviour of a node that is cut off, where it does not follow from `decides`. */
  readonly cutOff?: CapAnswer;
  /**
   * The maximum number of voters. In a smaller cluster every node votes, even an even number of them. If unset, `recommendedVoters`
   * applies.
   */
  readonly mostVoters?: number;
  /**
   * Set if the nodes must be connected: `trusted` needs distributed Erlang, which trusts every peer; `any` also works on an open network.
   */
  readonly connected?: 'trusted' | 'any';
  /**
   * Where the data lives, and so whether it survives a rolling restart: `disk` does, `memory` is lost, in-memory `copies` are at risk, and
   * `shared` is refilled by a service or by other nodes.
   */
  readonly keeps: 'disk' | 'shared' | 'copies' | 'memory';
  /** Set if the replicas exist for local reads on every node, and so are needed even for data that may be lost. */
  readonly readEverywhere?: true;
  /** How long a change takes to reach other nodes, and why. */
  readonly propagationDelay?: readonly [(typeof delayLevels)[number], string];
  /** Why the option does not preserve order. */
  readonly unordered?: string;
  /** The option's drawback with several regions, and with a single region. */
  readonly multiRegionDrawback?: string | undefined;
  readonly singleRegionDrawback?: string;
  /** The operations that a service-backed option handles near the caller, without cross-region latency. */
  readonly local?: 'reads' | 'requests' | undefined;
  /** The drawback if the nodes need to communicate. */
  readonly unconnectedDrawback?: string;
  /** Why the option is overkill if duplicates are harmless. */
  readonly harmless?: string;
  /** Why work can run twice, if the cause is not that both sides of a partition act. */
  readonly repeats?: string;
  /** The drawback if nearly every request reads the data. */
  readonly frequentReadDrawback?: string;
  /** The drawback for each hold duration that the option does not suit. */
  readonly held?: Readonly<Partial<Record<HoldDuration, string>>>;
  /** An extra score penalty for the current answers, with its reason. */
  readonly against?: readonly [points: number, why: string];
  /** A requirement that the option fails for the current answers. Caps its score below `minFitScore`. */
  readonly lacks?: string;
  /** Set if an offline client's queue of changes can be replayed on it. An option that merges them still ranks higher, if it fits. */
  readonly takesQueue?: true;
  /** The work that the generated code leaves to the user, for the current answers. */
  readonly unwritten?: string;
  /** The setting that the option needs to enforce a quorum, such as Mnesia's `majority: true`. */
  readonly quorumSetting?: string;
  /** Describes the traffic between nodes of an option that does not require `connected`. */
  readonly sends?: string | undefined;
  /** Overrides the kind's reason for choosing this option. */
  readonly why?: string;
  /** The recipe's key in `design/code`, if it differs from the kind's id. */
  readonly recipe?: string;
  /** Upper limits, each with a reason such as `one primary orders all writes`. Exceeding one rules the option out. */
  readonly most?: Limits;
  /** Stricter upper limits for a cluster of more than this many nodes. */
  readonly mostAbove?: readonly [nodes: number, most: Limits];
  /** Lower limits, each with a reason. Below one, the option loses points. */
  readonly least?: Limits;
  /** The behaviour on each side of a partition, and after it heals. */
  readonly partition: { readonly majority: string; readonly minority: string; readonly heal: string };
  /** With the marks of `code-marks.ts`. */
  readonly steps: readonly [string, string, string];
  /** At most five things that go wrong in production, with what to do. */
  readonly watch: readonly string[];
  readonly references: readonly string[];
  /** Returns the option's CAP position and consistency. */
  readonly guarantee: (use: UseCase) => Guarantee;
  /** Returns the option's pros, cons and operating plan. */
  readonly assessment: (use: NamedUseCase) => Assessment;
  /** Overrides that apply without a cluster, a database or a second node. */
  readonly without?: Readonly<Partial<Record<MissingInfrastructure, Partial<Option>>>>;
}

type Limits = Readonly<Partial<Record<NumericQuestionId, readonly [number, string]>>>;

export type ConsistencyNeed = 'Strong' | 'Causal' | 'Eventual' | 'None';

/** A category of use case, such as inventory, a cache or a leader. */
export interface Kind {
  /** The label in the list of kinds, such as `Stock, seats, quotas`. */
  readonly text: string;
  readonly detail: string;
  /** Additional search terms. */
  readonly keywords: readonly string[];
  /** The default consistency requirement, which answers may change, and the invariant that must hold. */
  readonly requires: readonly [ConsistencyNeed, string];
  /** A noun phrase for use in sentences, such as `the stock`. */
  readonly subject: string;
  /** Default answers. These questions are asked if their answer could change the result. */
  readonly normal: Answers;
  /** Returns defaults that follow from other answers. They override `normal`. */
  readonly implied?: (answers: Answers) => Answers;
  /** Options that users typically try first. If one loses, the decision explains why, as it does for Redis if the team runs it. */
  readonly obvious?: readonly OptionId[];
  /** Why Redis is not an option for this kind. */
  readonly notRedis?: string;
  /** Set if no request waits for the work, so cross-region latency to a service or quorum is not penalized. */
  readonly background?: true;
  /** Set if the kind only holds copies of a source, which makes the CAP choice instead. */
  readonly onlyCopies?: true;
  /** A question that is asked even where it changes only the steps. */
  readonly asks?: QuestionId;
  /** A question that comes before the others, if it can change the result. */
  readonly asksFirst?: QuestionId;
  /** Questions that are never asked, although an answer counts. The limit of the design is printed instead. */
  readonly neverAsks?: readonly QuestionId[];
  /** Questions in this kind's own words. The ids of their choices keep their meaning. */
  readonly wording?: Readonly<Partial<Record<QuestionId, Pick<Question, 'text' | 'help' | 'choices'>>>>;
  /** For each option: its base score from 0 to 10, the main reason, and any overrides for this kind. */
  readonly fits: Readonly<Partial<Record<OptionId, readonly [number, string, OptionOverrides?]>>>;
}

/** A kind's overrides of an option's fields, either constant or computed from the answers. */
export type OptionOverrides = Partial<Option> | ((answers: Answers) => Partial<Option> | false | undefined);

/** Returns the infrastructure that the answers rule out. A database does not count as missing if the option needs a new service anyway. */
export function missingInfrastructureFor(
  { on = [] }: Pick<Option, 'on'>,
  { runs = ['postgres'], network, nodes }: Answers,
): readonly MissingInfrastructure[] {
  const comesAlong = on.length > 0 && !on.some((service) => runs.includes(service));
  return [
    ...(network === 'none' ? ['no-cluster' as const] : []),
    ...(runs.includes('postgres') || comesAlong ? [] : ['no-database' as const]),
    ...(nodes === 1 ? ['one-node' as const] : []),
  ];
}
