/** The input and output types of the design engine, shared by the terminal, the design page, documents and assistants. */
import type { LabelledText } from '../shared/labelled';

/** The answers that describe one use case. Any may be missing. The keys are those of answers files. */
export interface Situation {
  /** The kind of use case: the first question, and the only required one. */
  readonly kind?: string;
  /** The team's name for the design, such as `seat reservations`. */
  readonly name?: string;
  /** The OTP application that code is named after: `my_app`. */
  readonly app?: string;
  /** The option that the team picked, where it is not the recommended one. */
  readonly option?: string;
  /** The name of the format 1 design that this situation was migrated from. All parts of a design are saved in one section. */
  readonly design?: string;
  /** Format 1 answers without an exact equivalent, such as `cluster.platform: fly`. Displayed, but not used for ranking. */
  readonly kept?: readonly string[];
  /** The other answers, by the id of their question. */
  readonly [question: string]: AnswerValue | undefined;
}

export type AnswerValue = string | number | boolean | readonly string[];

/** A question as a person sees it. */
export interface Question {
  readonly id: string;
  readonly text: string;
  /** One line on how the answer affects the decision. */
  readonly help: string;
  /** What the project's files say about the question, with code in backticks. */
  readonly note?: string;
  readonly kind: 'one' | 'many' | 'number' | 'yes-no';
  /** Set for the question kinds `one` and `many`. */
  readonly choices?: readonly {
    readonly id: string;
    readonly text: string;
    readonly detail: string;
    /** Additional search terms. */
    readonly keywords?: readonly string[];
    /** In a multiple-choice question, this choice excludes all others. */
    readonly alone?: true;
  }[];
  /** Set for the question kind `number`. */
  readonly range?: { readonly minimum: number; readonly maximum: number; readonly unit: string; readonly isWhole?: true };
}

/** The engine's result, sized for one screen. Each text is a plain sentence, with code in backticks. */
export interface Decision {
  readonly situation: Situation;
  /** Absent only while the kind is unknown. If `nothingFits` is set, this is merely the closest option, as its `sentence` explains. */
  readonly recommended?: Recommendation;
  /** Set if no option reaches `minFitScore`. */
  readonly nothingFits?: { readonly relax: readonly Relaxation[]; readonly lesson?: Lesson };
  /**
   * The option picked by `situation.option`, unless it is the recommendation and fits well. Also present in `others` or as `recommended`.
   */
  readonly chosen?: Recommendation;
  /** All other options that were considered, best first; those that are ruled out last, with the reason. */
  readonly others: readonly ConsideredOption[];
  /** The defaults used for unanswered questions whose answer could change the recommendation. */
  readonly assumed: readonly { readonly question: string; readonly text: string; readonly otherwise: string }[];
  /**
   * The unanswered question with the most effect on the result. Absent if none would change the result for enough users
   * (`minAffectedShare`).
   */
  readonly next?: Question;
  /** Absent if the kind has no choice between refusing and continuing in a partition. */
  readonly capChoice?: CapChoice;
  /** Set if the user chose consistency and the recommendation is not CP, or availability and it is not AP. */
  readonly capShortfall?: CapShortfall;
}

export interface CapShortfall {
  /** A sentence for the headline. */
  readonly text: string;
  /** The id of the best option on the chosen side, if the kind has one. */
  readonly nearest?: string;
}

export type CapAnswer = 'refuse' | 'continue';

/** The answer to the `partition` question. Defaults to the behaviour of the selected option. */
export interface CapChoice {
  readonly answer: CapAnswer;
  readonly given: boolean;
  /** Set if no side is given or assumed, because the option is on neither. `answer` then only says what a cut-off node does. */
  readonly open?: true;
  /** A sentence that names the opposite answer and its result. If the choice is open, one for each answer. */
  readonly otherwise: string;
}

/** Why the chosen side of the CAP trade-off has no sound design. */
export interface Lesson {
  readonly headline: string;
  readonly reason: string;
  /** A conflict in this kind's data. Absent if the side only lacks a prerequisite, such as a database. */
  readonly example?: { readonly before: string; readonly sides: readonly [string, string]; readonly outcome: string };
  /** What teams do instead, each with its cost. Netsplit neither scores nor generates these. */
  readonly compromises: readonly LabelledText[];
}

/** Other answers with which an option would fit, and that option. */
export interface Relaxation extends Pick<ConsideredOption, 'option' | 'name' | 'score' | 'why'> {
  readonly answers: Situation;
  /** The answers as part of a sentence: `duplicates do no harm`. */
  readonly condition: string;
}

export interface ConsideredOption {
  /** Id of a file in `design/decide/options`. */
  readonly option: string;
  readonly name: string;
  /** 0 to 10. */
  readonly score: number;
  /** The one reason for this score: `Every like would wait for a majority.` */
  readonly why: string;
  readonly guarantee: Guarantee;
  /** Set if the option cannot be used at all with these answers. */
  readonly ruledOut?: true;
}

export interface Recommendation extends ConsideredOption {
  /** The decision in one sentence. */
  readonly sentence: string;
  /** The end of `why`, if something speaks against the option: `Drawback: You would have to run Redis as well.` */
  readonly drawback?: string;
  /** The behaviour on each side of a partition, and after it heals. */
  readonly partition: { readonly majority: string; readonly minority: string; readonly heal: string };
  /** Exactly three, in order. */
  readonly steps: readonly string[];
  /** At most five things that go wrong in production, with what to do. */
  readonly watch: readonly string[];
  readonly references: readonly string[];
}

/** The CAP position of an option. It is on the first screen, so each text is one sentence of at most 25 words. */
export interface Guarantee {
  /** `neither`: nothing is replicated, or it is only a transport, or it is neither consistent nor available in a partition. */
  readonly cap: 'CP' | 'AP' | 'neither';
  /** `none`: no level applies, because there is no shared state or the copies never converge. */
  readonly consistency: ConsistencyLevel | 'none';
  /** The extent and limits of `cap` and `consistency`. For `neither` and `none`, why no label applies. */
  readonly scope: string;
  /** The option's cost during a partition. */
  readonly partitionCost: string;
  /** The option's latency cost in normal operation. */
  readonly latency: string;
  /** The external service that holds the data, such as `Postgres`. If set, `majority` means the side that reaches it, whatever its size. */
  readonly service?: string;
  /** Absent where nodes neither read nor write through the option, as with a transport. */
  readonly sides?: { readonly majority: PartitionAccess; readonly minority: PartitionAccess };
}

export type ConsistencyLevel = (typeof consistencyLevels)[number];

/** How reads and writes behave on one side of a partition. */
export interface PartitionAccess {
  /** `current`: every acknowledged write is seen. `stale`: an answer that may lack what the other side wrote. */
  readonly reads: 'current' | 'stale' | 'fail';
  /** `buffered`: accepted, and delivered after the partition heals. */
  readonly writes: 'accepted' | 'buffered' | 'fail';
}

/** From the strongest to the weakest. */
export const consistencyLevels = ['linearizable', 'sequential', 'causal', 'eventual'] as const;
