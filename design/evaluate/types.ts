/** The full evaluation behind a decision. Types only: `evaluate.ts` fills them; the page, the documents and JSON show them. */
import type { Assessment } from '../decide/assessment';
import type { ConsideredOption, ConsistencyLevel } from '../decide/types';
import type { LabelledText } from '../shared/labelled';

/** Texts are plain sentences with code in backticks. */
export interface Evaluation {
  /** The option that is evaluated: the chosen one, or else the recommended one. */
  readonly option: string;
  /** A summary of the project's existing database and clustering libraries. */
  readonly currentState: string;
  readonly requirements: readonly LabelledText[];
  /** Every option that was considered, the best first, those that are ruled out last. */
  readonly options: readonly ComparedOption[];
  /** The reasons for the option, and its drawbacks. */
  readonly rationale: readonly string[];
  /** Verdicts on Raft, CRDTs, Paxos and Multi-Raft with leader leases. Empty if neither Raft nor a CRDT was considered. */
  readonly algorithms: readonly AlgorithmVerdict[];
  /** The four levels, the strongest first. */
  readonly consistency: readonly ConsistencyModel[];
  /** Reads, writes, the state machine. */
  readonly design: readonly LabelledText[];
  readonly quorum: Quorum;
  readonly failures: Assessment['failures'];
  /** Strategy, split brain, detection, clocks. */
  readonly partitionHandling: readonly LabelledText[];
  /** Setup, scale, discovery. */
  readonly cluster: readonly (LabelledText & { readonly repeatsRequirement?: true })[];
  readonly plan: Plan;
  /** How a deploy, a restart or a partition loses data. */
  readonly losses: readonly string[];
  /** The load up to which the code holds. */
  readonly limit?: string | undefined;
  readonly gotchas: readonly string[];
  readonly debugging: readonly LabelledText[];
  /** Settings, dependencies and children of the generated code. */
  readonly configuration: readonly Listing[];
  /** Calls of the generated module; absent where there is none. */
  readonly operations?: Listing;
  readonly references: readonly string[];
}

export interface Listing {
  /** The file that the listing belongs to. */
  readonly path: string;
  readonly text: string;
}

export interface ComparedOption extends ConsideredOption, Pick<Assessment, 'pros' | 'cons'> {}

export interface AlgorithmVerdict {
  readonly name: string;
  readonly fits: boolean;
  /** A one-sentence description of the algorithm. */
  readonly summary: string;
  /** Why the algorithm does or does not suit this situation. */
  readonly verdict: string;
  /** The option that implements it, where it is among those considered. */
  readonly option?: string;
}

export interface ConsistencyModel {
  readonly level: ConsistencyLevel;
  readonly meaning: string;
  readonly implementation: string;
  readonly cost: string;
  readonly useWhen: string;
  /** Whether the evaluated option provides this level. */
  readonly given: boolean;
}

export interface Quorum {
  readonly text: string;
  /** `voters`, `majority` and `tolerated` are absent if the option has no voters. */
  readonly voters?: number;
  readonly majority?: number;
  readonly tolerated?: number;
}

export interface Plan extends Pick<Assessment, 'testing' | 'monitoring' | 'rollback'> {
  readonly implementation: readonly string[];
}
