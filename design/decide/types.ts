/** What a decision is about, and what it says. The kinds, the options and the engine fill these types; terminal, page, document and assistants show them. */

/** What is known about one thing that a cluster keeps or runs. Each answer may be missing; the ids are the format of answers files. */
export interface Situation {
  /** What it is: the first question, and the only one that must be answered. */
  readonly kind?: string;
  /** As the team calls it: `seat reservations`. */
  readonly name?: string;
  /** The OTP application that code is named after: `my_app`. */
  readonly app?: string;
  /** The option that the team picked, where it is not the recommended one. */
  readonly option?: string;
  /** The design of answers format 1 that it is a part of. The parts are saved in one section. */
  readonly design?: string;
  /** Answers of format 1 without an exact equivalent: `cluster.platform: fly`. They are only shown. */
  readonly kept?: readonly string[];
  /** The other answers, by the id of their question. */
  readonly [question: string]: AnswerValue | undefined;
}

export type AnswerValue = string | number | boolean | readonly string[];

/** A question as a person sees it. */
export interface Question {
  readonly id: string;
  readonly text: string;
  /** One line: what the answer decides. */
  readonly help: string;
  readonly kind: 'one' | 'many' | 'number' | 'yes-no';
  /** For `one` and `many`. */
  readonly choices?: readonly {
    readonly id: string;
    readonly text: string;
    readonly detail: string;
    /** Other words that people search it by. */
    readonly keywords?: readonly string[];
    /** Of `many`: it excludes the others. */
    readonly alone?: true;
  }[];
  /** For `number`. */
  readonly range?: { readonly minimum: number; readonly maximum: number; readonly unit: string };
}

/** The answer in one screen. Each text is a plain sentence; code in backticks. */
export interface Decision {
  readonly situation: Situation;
  /** Absent only while it is not known what the thing is. With `nothingFits` it is only the closest option, and its sentence says so. */
  readonly recommended?: Recommendation;
  /** Set where no option has a sound score. */
  readonly nothingFits?: { readonly relax: readonly Relaxation[] };
  /** The option that `situation.option` picks, where it is not the recommended one. It stays among `others`. */
  readonly chosen?: Recommendation;
  /** All other options that were considered, best first; those that are ruled out last, with the reason. */
  readonly others: readonly Considered[];
  /** What was taken for granted because nobody said it, where another answer would change the recommendation. */
  readonly assumed: readonly { readonly question: string; readonly text: string; readonly otherwise: string }[];
  /** The question whose answer can still change the recommendation most; absent when none can. */
  readonly next?: Question;
  /** Absent where the kind has no such choice. */
  readonly capChoice?: CapChoice;
}

export type CapAnswer = 'refuse' | 'continue';

/** The answer to the question `partition`. Until one is given, it is what the selected option does. */
export interface CapChoice {
  readonly answer: CapAnswer;
  readonly given: boolean;
  /** A sentence that names the opposite answer and its result. */
  readonly otherwise: string;
}

/** Other answers with which an option would fit, and that option. */
export interface Relaxation extends Pick<Considered, 'option' | 'name' | 'score' | 'why'> {
  readonly answers: Situation;
  /** The answers as part of a sentence: `duplicates do no harm`. */
  readonly condition: string;
}

export interface Considered {
  /** Id of a file in `design/decide/options`. */
  readonly option: string;
  readonly name: string;
  /** 0 to 10. */
  readonly score: number;
  /** The one reason for this score: `Every like would wait for a majority.` */
  readonly why: string;
  readonly guarantee: Guarantee;
  /** It cannot be used here at all. */
  readonly ruledOut?: true;
}

export interface Recommendation extends Considered {
  /** The decision in one sentence: `Keep the stock in Postgres, and let a constraint refuse the last seat twice.` */
  readonly sentence: string;
  /** What each side does while the network is split, and what happens afterwards. */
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
  /** What the two labels cover and where they stop; for `neither` and `none`, why no label fits. */
  readonly scope: string;
  /** What it costs in a partition. */
  readonly partitionCost: string;
  /** What it costs in latency without one. */
  readonly latency: string;
  /** The service outside of the nodes that holds the data: `Postgres`. Then `majority` is the side that still reaches it, whatever its size. */
  readonly service?: string;
  /** Absent where nodes neither read nor write through the option, as with a transport. */
  readonly sides?: { readonly majority: Access; readonly minority: Access };
}

export type ConsistencyLevel = (typeof consistencyLevels)[number];

/** What clients get on one side of a partition. */
export interface Access {
  /** `current`: every acknowledged write is seen. `stale`: an answer that may lack what the other side wrote. */
  readonly reads: 'current' | 'stale' | 'fail';
  /** `buffered`: accepted, and delivered after the partition heals. */
  readonly writes: 'accepted' | 'buffered' | 'fail';
}

/** From the strongest to the weakest. */
export const consistencyLevels = ['linearizable', 'sequential', 'causal', 'eventual'] as const;
