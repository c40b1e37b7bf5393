/** What may be asked about a thing, beside what it is. The ids are the format of answers files. */
import type { AnswerValue, Question, Situation } from './types';

/** What a team may run already. */
export type Service = 'postgres' | 'store' | 'redis' | 'etcd' | 'kafka';

/** How late a change may be on other nodes, the strictest first. */
export const lateness = ['now', 'seconds', 'minutes'] as const;

/** How long one owner has it. */
export type Held = 'moment' | 'job' | 'minutes' | 'days';

/** The answers as the engine reads them. What is absent is not known. */
export interface Answers {
  readonly runs?: readonly (Service | 'mysql' | 'embedded')[];
  readonly network?: 'private' | 'open' | 'none';
  readonly nodes?: number;
  readonly regions?: boolean;
  readonly writesPerSecond?: number;
  readonly count?: number;
  readonly gigabytes?: number;
  readonly twice?: 'harmless' | 'refused' | 'merges' | 'damage';
  readonly survives?: boolean;
  readonly late?: (typeof lateness)[number];
  readonly reads?: 'seldom' | 'often';
  readonly held?: Held;
  readonly ordered?: boolean;
  readonly offline?: boolean;
  readonly disks?: boolean;
  readonly alone?: boolean;
  readonly costly?: boolean;
  readonly anonymous?: boolean;
  readonly shared?: boolean;
  readonly crossRegion?: boolean;
  readonly lives?: 'on-demand' | 'always' | 'pinned';
}

export type QuestionId = keyof Answers;
export type NumberId = 'nodes' | 'writesPerSecond' | 'count' | 'gigabytes';

interface Choice {
  readonly id: string;
  readonly text: string;
  readonly detail: string;
  /** As part of a sentence: `you run Redis`. */
  readonly clause: string;
  readonly alone?: true;
}

/** A question of `types.ts`, with what the engine needs to try its answers and to put them in words. */
export type AskedQuestion = {
  readonly text: string;
  readonly help: string;
  /** Answers that stand for all that people give, each with its share of them, the likeliest first: so that what is likely to matter is asked first. */
  readonly usual: readonly (readonly [AnswerValue, number])[];
} & (
  | { readonly kind: 'one' | 'many'; readonly choices: readonly Choice[] }
  | { readonly kind: 'yes-no'; readonly clauses: readonly [yes: string, no: string] }
  | { readonly kind: 'number'; readonly range: { readonly minimum: number; readonly maximum: number; readonly unit: string } }
);

export const questions: Readonly<Record<QuestionId, AskedQuestion>> = {
  runs: {
    text: 'What do you already run?',
    help: 'A service that you already monitor and back up is usually the best place for state.',
    usual: [
      [['postgres'], 0.5],
      [['postgres', 'redis'], 0.2],
      [['none'], 0.1],
      [['embedded'], 0.05],
      [['postgres', 'kafka'], 0.05],
      [['store'], 0.04],
      [['kafka'], 0.02],
      [['redis'], 0.02],
      [['etcd'], 0.02],
    ],
    kind: 'many',
    choices: [
      {
        id: 'postgres',
        text: 'Postgres',
        detail: 'With or without Oban: it orders writes and enforces constraints.',
        clause: 'you run a SQL database',
      },
      {
        id: 'mysql',
        text: 'MySQL or SQL Server',
        detail: 'The same designs, except for advisory locks.',
        clause: 'you run MySQL or SQL Server',
      },
      {
        id: 'store',
        text: 'A key-value or object store',
        detail: 'DynamoDB, Cassandra, MongoDB, S3: conditional writes to single keys.',
        clause: 'you run a key-value or object store',
      },
      { id: 'redis', text: 'Redis', detail: 'Shared memory with expiry.', clause: 'you run Redis' },
      { id: 'etcd', text: 'etcd or Consul', detail: 'A consensus service, often run by the platform.', clause: 'you run etcd or Consul' },
      { id: 'kafka', text: 'Kafka, RabbitMQ or NATS', detail: 'A log or a broker between services.', clause: 'you run a broker' },
      {
        id: 'none',
        text: 'None of these',
        detail: 'One could be added if it is worth it.',
        clause: 'you run no database or other service',
        alone: true,
      },
      {
        id: 'embedded',
        text: 'None, and none can be added',
        detail: 'A device, a broker, a product that others install.',
        clause: 'no service can be added',
        alone: true,
      },
    ],
  },
  network: {
    text: 'Can the nodes connect to each other?',
    help: 'Heroku, Cloud Run and nodes of different owners often cannot. That rules out everything built on distributed Erlang.',
    usual: [
      ['private', 0.8],
      ['none', 0.15],
      ['open', 0.05],
    ],
    kind: 'one',
    choices: [
      {
        id: 'private',
        text: 'Yes, over a private network',
        detail: 'Only your own machines reach them.',
        clause: 'the nodes connect over a private network',
      },
      {
        id: 'open',
        text: 'Yes, but others reach them too',
        detail: 'Edge devices, shared hosts, nodes of customers.',
        clause: 'others can reach the nodes',
      },
      {
        id: 'none',
        text: 'No',
        detail: 'Each node is alone, or behind a router that only knows HTTP.',
        clause: 'the nodes cannot connect to each other',
      },
    ],
  },
  nodes: {
    text: 'How many nodes will there be?',
    help: 'The maximum within the next two years.',
    usual: [
      [3, 0.5],
      [1, 0.1],
      [2, 0.2],
      [30, 0.15],
      [300, 0.05],
    ],
    kind: 'number',
    range: { minimum: 1, maximum: 100_000, unit: 'nodes' },
  },
  regions: {
    text: 'Do people use it from several regions?',
    help: 'Regions and data centres are 50 to 200 ms apart, and the links between them fail first.',
    usual: [
      [false, 0.8],
      [true, 0.2],
    ],
    kind: 'yes-no',
    clauses: ['people use it from several regions', 'people use it from one region'],
  },
  writesPerSecond: {
    text: 'How many changes a second, at peak?',
    help: 'Count writes, or process starts and connections. Decides whether one database or one leader can keep up.',
    usual: [
      [10, 0.5],
      [1_000, 0.4],
      [10_000, 0.07],
      [200_000, 0.03],
    ],
    kind: 'number',
    range: { minimum: 0, maximum: 1_000_000_000, unit: 'changes a second' },
  },
  count: {
    text: 'How many of them exist at the same time?',
    help: 'Decides whether every node can hold an entry for each.',
    usual: [
      [10_000, 0.5],
      [100, 0.3],
      [2_000_000, 0.2],
    ],
    kind: 'number',
    range: { minimum: 0, maximum: 1_000_000_000_000, unit: 'entries' },
  },
  gigabytes: {
    text: 'How much data is it, all together?',
    help: 'Decides whether every node can hold all of it in memory.',
    usual: [
      [1, 0.7],
      [50, 0.25],
      [2_000, 0.05],
    ],
    kind: 'number',
    range: { minimum: 0, maximum: 1_000_000_000, unit: 'GB' },
  },
  twice: {
    text: 'What happens if two nodes do it, or change it, at once?',
    help: 'In a partition, and for a moment at each deploy, two nodes may both act as its owner.',
    usual: [
      ['harmless', 0.35],
      ['damage', 0.35],
      ['refused', 0.15],
      ['merges', 0.15],
    ],
    kind: 'one',
    choices: [
      { id: 'harmless', text: 'Nothing bad', detail: 'Some work is done twice.', clause: 'duplicates do no harm' },
      {
        id: 'refused',
        text: 'The second one is refused',
        detail: 'A unique index, a version or a replication slot lets only one of them through.',
        clause: 'the database or service behind it rejects a duplicate',
      },
      {
        id: 'merges',
        text: 'People see different things for a while',
        detail: 'Both sides of a partition must continue, and are merged afterwards.',
        clause: 'both sides of a partition must continue',
      },
      { id: 'damage', text: 'Damage', detail: 'Money, data or customers are lost.', clause: 'duplicates do damage' },
    ],
  },
  survives: {
    text: 'Must it survive a deploy?',
    help: 'A deploy restarts every node. State in memory is lost, or has to be rebuilt.',
    usual: [
      [true, 0.5],
      [false, 0.5],
    ],
    kind: 'yes-no',
    clauses: ['it must survive a deploy', 'it may be lost or can be rebuilt'],
  },
  late: {
    text: 'How late may a change be on other nodes?',
    help: 'Data that may be stale can be read from each node’s memory, without coordination.',
    usual: [
      ['seconds', 0.5],
      ['minutes', 0.3],
      ['now', 0.2],
    ],
    kind: 'one',
    choices: [
      {
        id: 'now',
        text: 'Not at all',
        detail: 'The next read must be up to date; events take milliseconds.',
        clause: 'nothing may be late',
      },
      { id: 'seconds', text: 'Some seconds', detail: 'People hardly notice.', clause: 'a change may be some seconds late' },
      {
        id: 'minutes',
        text: 'A minute or more',
        detail: 'It changes rarely, or nobody waits for it.',
        clause: 'a change may be a minute late',
      },
    ],
  },
  reads: {
    text: 'How often is it read?',
    help: 'Data that every request reads is best cached on each node, if it may be slightly stale.',
    usual: [
      ['seldom', 0.7],
      ['often', 0.3],
    ],
    kind: 'one',
    choices: [
      {
        id: 'seldom',
        text: 'About as often as it changes',
        detail: 'A page or a job looks at it.',
        clause: 'it is read about as often as it changes',
      },
      {
        id: 'often',
        text: 'With nearly every request',
        detail: 'Thousands of times for each change.',
        clause: 'nearly every request reads it',
      },
    ],
  },
  held: {
    text: 'How long does somebody hold it?',
    help: 'A transaction covers short holds. A hold by a user needs an expiry, in case they never return.',
    usual: [
      ['moment', 0.5],
      ['minutes', 0.2],
      ['job', 0.2],
      ['days', 0.1],
    ],
    kind: 'one',
    choices: [
      { id: 'moment', text: 'For a moment', detail: 'As long as a request takes.', clause: 'it is held for a moment' },
      {
        id: 'job',
        text: 'While a job runs',
        detail: 'One process holds it, for seconds or hours, and others wait.',
        clause: 'a running job holds it',
      },
      {
        id: 'minutes',
        text: 'For minutes, across requests',
        detail: 'While a person decides, edits or pays.',
        clause: 'a person holds it for minutes',
      },
      { id: 'days', text: 'For days', detail: 'Until somebody gives it back.', clause: 'it is held for days' },
    ],
  },
  ordered: {
    text: 'Does their order matter?',
    help: 'For example, an old price must not overwrite a newer one, and invoice numbers must have no gaps.',
    usual: [
      [false, 0.7],
      [true, 0.3],
    ],
    kind: 'yes-no',
    clauses: ['their order matters', 'they may come in any order'],
  },
  offline: {
    text: 'Must people be able to write while disconnected?',
    help: 'Offline clients, or both sides of a partition. Then there are two versions, and something has to merge them.',
    usual: [
      [false, 0.8],
      [true, 0.2],
    ],
    kind: 'yes-no',
    clauses: ['people write while disconnected', 'writes may wait for a connection'],
  },
  disks: {
    text: 'Do nodes keep their names and disks when you deploy?',
    help: 'Pods of a StatefulSet do; those of a Deployment do not. Raft and Mnesia need both.',
    usual: [
      [true, 0.5],
      [false, 0.5],
    ],
    kind: 'yes-no',
    clauses: ['nodes keep their names and disks', 'each deploy brings new names and empty disks'],
  },
  alone: {
    text: 'Could each node do this for itself?',
    help: 'If the nodes share only a database, they need no connections and no election.',
    usual: [
      [false, 0.8],
      [true, 0.2],
    ],
    kind: 'yes-no',
    clauses: ['each node can do it for itself', 'the nodes need each other for it'],
  },
  lives: {
    text: 'When and where must each process run?',
    help: 'Decides what restarts it when its node is lost, and whether it may move.',
    usual: [
      ['on-demand', 0.5],
      ['always', 0.25],
      ['pinned', 0.25],
    ],
    kind: 'one',
    choices: [
      {
        id: 'on-demand',
        text: 'When it is called, on any node',
        detail: 'The next call starts it again.',
        clause: 'a call starts each, on any node',
      },
      {
        id: 'always',
        text: 'Always, also without callers',
        detail: 'It polls, consumes or keeps timers.',
        clause: 'they must run without callers',
      },
      {
        id: 'pinned',
        text: 'Where it started',
        detail: 'It holds sockets or a pool, which a move would break.',
        clause: 'they must stay where they started',
      },
    ],
  },
  anonymous: {
    text: 'Do visitors get a session without logging in?',
    help: 'A CSRF token or a language is a session too. Stored on the server, each visit of a crawler adds one.',
    usual: [
      [false, 0.6],
      [true, 0.4],
    ],
    kind: 'yes-no',
    clauses: ['anonymous visitors have sessions too', 'only logins have sessions'],
  },
  shared: {
    text: 'Must other devices, or the server on its own, read it?',
    help: 'A second device, a job, a webhook or an admin page. A cookie is only there during a request of its browser.',
    usual: [
      [true, 0.5],
      [false, 0.5],
    ],
    kind: 'yes-no',
    clauses: ['other devices or the server itself read it', 'only requests of one browser read it'],
  },
  crossRegion: {
    text: 'Must callers in any region find the same process?',
    help: 'If each tenant, room or device is used from one region only, the regions need not share a cluster.',
    usual: [
      [true, 0.6],
      [false, 0.4],
    ],
    kind: 'yes-no',
    clauses: ['callers in any region must find each process', 'each process is used from one region'],
  },
  costly: {
    text: 'Is a miss slow or expensive?',
    help: 'Half a second, or a paid request. With a cache on each node, each of them pays for the same key.',
    usual: [
      [false, 0.7],
      [true, 0.3],
    ],
    kind: 'yes-no',
    clauses: ['a miss is expensive', 'a miss is cheap'],
  },
};

/** The answers of a situation, without those that are `unknown`. */
export function answersOf(situation: Situation): Answers {
  const known: Record<string, unknown> = {};
  for (const id in questions) {
    const value = situation[id];
    if (value !== undefined && value !== 'unknown') known[id] = id === 'runs' ? servicesIn(value) : value;
  }
  return known;
}

/** Options are written for Postgres. Another SQL database counts as one, and `mysql` stays in the list only where it is the only one. */
function servicesIn(value: AnswerValue): readonly AnswerValue[] {
  const given = [value].flat().filter((service) => service !== 'none');
  if (given.includes('postgres')) return given.filter((service) => service !== 'mysql');
  return given.includes('mysql') ? ['postgres', ...given] : given;
}

/** The question as it is asked. */
export function questionOf(id: QuestionId): Question {
  const { text, help, ...rest } = questions[id];
  if ('choices' in rest) {
    const choices = rest.choices.map(({ clause: _, ...choice }) => choice);
    return { id, text, help, kind: rest.kind, choices };
  }
  return 'range' in rest ? { id, text, help, kind: rest.kind, range: rest.range } : { id, text, help, kind: rest.kind };
}

/** An answer as part of a sentence: `you run Redis`, `there are 200 nodes`. */
export function clauseOf(id: QuestionId, value: AnswerValue | undefined): string {
  const question = questions[id];
  if (question.kind === 'number') return `there ${value === 1 ? 'is' : 'are'} ${amountOf(id, Number(value))}`;
  if (question.kind === 'yes-no') return question.clauses[value === true ? 0 : 1];
  const given = [value].flat();
  const chosen = question.choices.filter(({ id: choice }) => given.includes(choice) && !(choice === 'postgres' && given.includes('mysql')));
  const clauses = chosen.map((choice) => choice.clause);
  return clauses.length === 0 ? 'you run no database or other service' : clauses.join(' and ');
}

/** Numbers with commas between thousands, whatever the locale. */
export const grouped = new Intl.NumberFormat('en-US');

/** `200 nodes`, `125,000 changes a second`. */
export function amountOf(id: QuestionId, value: number): string {
  const question = questions[id];
  const unit = question.kind === 'number' ? question.range.unit : '';
  return value === 1 ? `1 ${unit.replace(/ies\b/, 'y').replace(/s\b/, '')}` : `${grouped.format(value)} ${unit}`;
}
