/** What an option and a kind say of themselves; each is a file in `options` or `kinds`, and `rank.ts` compares them. An option's words are Markdown: see `option-page.ts`. */
import type { Assessment, NamedUse, Use } from './assessment';
import type { OptionId } from './ids';
import type { Answers, Held, lateness, NumberId, QuestionId, Service } from './questions';
import type { CapAnswer, Guarantee } from './types';

/** What texts and code may not build on: connections between the nodes, a SQL database, a second node. */
export type Absent = 'no-cluster' | 'no-database' | 'one-node';

/** A way to keep or to run something in a cluster. */
export interface Option {
  /** As in a heading: `Raft with :ra`. */
  readonly name: string;
  /** The decision in one sentence, about `it`: `the stock`. */
  readonly sentence: (it: string, answers: Answers) => string;
  /** What it runs on beside the nodes themselves; one of them is enough. */
  readonly on?: readonly Service[] | undefined;
  /** Why it needs PostgreSQL itself, and not just any SQL database. */
  readonly postgresOnly?: string;
  /** Who settles it when two nodes want the same: something outside of the cluster, most of the nodes, each side of a partition or each node for itself, or nobody has to. */
  readonly decides: 'outside' | 'majority' | 'each-side' | 'each-node' | 'nobody';
  /** The behaviour of a node that is cut off, where it does not follow from `decides`. */
  readonly cutOff?: CapAnswer;
  /** At most so many nodes vote, also an even number. Without this: the voters that are recommended for one Raft group. */
  readonly mostVoters?: number;
  /** The nodes must be connected: by distributed Erlang, which trusts every node, or by links that admit only some. */
  readonly connected?: 'trusted' | 'any';
  /** What a restart of all nodes, one after the other, leaves of it: `memory` is lost, `copies` are at risk, and `shared` memory is filled again by a service or by other nodes. */
  readonly keeps: 'disk' | 'shared' | 'copies' | 'memory';
  /** Its copies exist so that every node can read them, and are needed even for data that may be lost. */
  readonly readEverywhere?: true;
  /** How late other nodes hear of a change, and why. */
  readonly late?: readonly [(typeof lateness)[number], string];
  /** Why things may arrive in another order. */
  readonly unordered?: string;
  /** What several regions do to it, or a single one. */
  readonly far?: string | undefined;
  readonly near?: string;
  /** What it does near the caller although it runs on a service, and so without the latency between regions. */
  readonly local?: 'reads' | 'requests' | undefined;
  /** What nodes miss that need each other. */
  readonly apart?: string;
  /** What is too much of it where duplicates do no harm. */
  readonly harmless?: string;
  /** Why it can do something twice, where that is not a partition whose sides both act. */
  readonly repeats?: string;
  /** What it does to requests when nearly all of them read it. */
  readonly busy?: string;
  /** Why nobody should hold it for so long, or so shortly. */
  readonly held?: Readonly<Partial<Record<Held, string>>>;
  /** What else speaks against it with these answers. */
  readonly against?: readonly [points: number, why: string];
  /** Why it does not do the job with these answers. It is then never recommended, whatever else speaks for it. */
  readonly lacks?: string;
  /** What its code leaves to the user with these answers. */
  readonly unwritten?: string;
  /** The setting without which it has no quorum. */
  readonly quorumSetting?: string;
  /** What it sends between the nodes, where it also runs without `connected`. */
  readonly sends?: string | undefined;
  /** What speaks for it with these answers, in the place of the reason that its kind gives. */
  readonly why?: string;
  /** Its recipe in `design/code`, where that is not the one of its kind. */
  readonly recipe?: string;
  /** The most that it carries, and why: `one primary orders all writes`. */
  readonly most?: Limits;
  /** Less than this is not worth it, and why. */
  readonly least?: Limits;
  /** What each side has while the network is split, and what happens afterwards. */
  readonly partition: { readonly majority: string; readonly minority: string; readonly heal: string };
  readonly steps: readonly [string, string, string];
  /** At most five things that go wrong in production, with what to do. */
  readonly watch: readonly string[];
  readonly references: readonly string[];
  /** Its CAP position. */
  readonly guarantee: (use: Use) => Guarantee;
  /** Its pros, cons and plan. */
  readonly assessment: (use: NamedUse) => Assessment;
  /** What is different where something is absent. */
  readonly without?: Readonly<Partial<Record<Absent, Partial<Option>>>>;
}

type Limits = Readonly<Partial<Record<NumberId, readonly [number, string]>>>;

/** How consistent something has to be. */
export type Need = 'Strong' | 'Causal' | 'Eventual' | 'None';

/** What a thing is that a cluster keeps or runs. */
export interface Kind {
  /** As in a list: `Stock, seats, quotas`. */
  readonly text: string;
  readonly detail: string;
  /** Other words that people search it by. */
  readonly keywords: readonly string[];
  /** The consistency that it needs until an answer says otherwise, and the rule that must hold. */
  readonly requires: readonly [Need, string];
  /** In a sentence: `the stock`. */
  readonly it: string;
  /** What is taken for granted until somebody says otherwise. These questions may be asked; those that change nothing are not. */
  readonly normal: Answers;
  /** What is taken for granted instead, given the other answers. */
  readonly implied?: (answers: Answers) => Answers;
  /** What people reach for first: where it loses, the decision says why. So it does for a Redis that the team runs. */
  readonly obvious?: readonly OptionId[];
  /** Why Redis is not among its options. */
  readonly notRedis?: string;
  /** No request waits for it, so latency between regions counts against no option. */
  readonly background?: true;
  /** The kind holds copies of a source, and that source makes the CAP choice. */
  readonly onlyCopies?: true;
  /** A question that is asked even where it changes only the steps. */
  readonly asks?: QuestionId;
  /** A question that comes before the others, if it can change the result. */
  readonly asksFirst?: QuestionId;
  /** How well each option suits it, 0 to 10, with the one reason, and what of the option is different here. */
  readonly fits: Readonly<Partial<Record<OptionId, readonly [number, string, Difference?]>>>;
}

/** What is different about an option for a kind: always, or with some answers. */
export type Difference = Partial<Option> | ((answers: Answers) => Partial<Option> | false | undefined);

/** What the answers rule out for an option. One that needs a service brings a database along when none is there, unless nothing can be added. */
export function absentFor({ on = [] }: Pick<Option, 'on'>, { runs = ['postgres'], network, nodes }: Answers): readonly Absent[] {
  const comesAlong = on.length > 0 && !on.some((service) => runs.includes(service));
  return [
    ...(network === 'none' ? ['no-cluster' as const] : []),
    ...(runs.includes('postgres') || comesAlong ? [] : ['no-database' as const]),
    ...(nodes === 1 ? ['one-node' as const] : []),
  ];
}
