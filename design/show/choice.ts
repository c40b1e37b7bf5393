/** Recovers the chosen option from a saved decision. Older records do not store it as data, so it is parsed from their text. */
import { capitalize } from '../../core/text/words';
import { optionFor, useCaseOf } from '../decide/decide';
import type { OptionId } from '../decide/ids';
import { kinds } from '../decide/kinds/index';
import { options } from '../decide/options/index';
import { answersOf, clauseOf, type QuestionId, questions } from '../decide/questions';
import { isMapping, readSituation } from '../decide/situation';
import type { AnswerValue, Situation } from '../decide/types';
import { lettersOf, readEmbeddedData } from '../shared/learnings';

export interface SavedChoice {
  /** Undefined if nothing was chosen, or if the kind has no such option today. */
  readonly option: string | undefined;
  /** The Decision line as Markdown; undefined if nothing was chosen. */
  readonly sentence: string | undefined;
  /** The saved answers, if the record says that no option fitted them. */
  readonly unfitAnswers: Situation | undefined;
  /** The defaults that the decision assumed when it was saved, where they differ from the current defaults. */
  readonly assumed: Situation;
  readonly date: string | undefined;
  /** The paragraph on the project's state before the decision. */
  readonly state: string | undefined;
  /** The Decision line of the record that this one replaced. */
  readonly replaces: string | undefined;
  /** The record's Markdown, without the `<!-- netsplit:… -->` lines. */
  readonly text: string;
}

/** Reads the record of one decision, whose answers are `situation`. */
export function choiceIn(record: string, situation: Situation): SavedChoice {
  const stored = readEmbeddedData(record, 'decision').find(isMapping) ?? {};
  const text = record.replace(/^<!-- netsplit:.*$/gm, '').trim();
  const paragraphs = text.split(/\n\s*\n/).map((paragraph) => paragraph.replace(/\s+/g, ' ').trim());
  const first = (pattern: RegExp) => paragraphs.map((paragraph) => pattern.exec(paragraph)?.[1]).find(Boolean);
  const line = first(/^\*\*(?:Decision|Topology)\*\*: (.+)/);
  const sentence = /^Nothing fits well here\.(?: No option that|$)/.test(line ?? '') ? undefined : line;
  const name = first(/^(?:Recommended|Chosen, [^:]+): \*\*(.+?)\*\*/) ?? first(/^\*\*Score\*\*: (.+?), \d+ of 10/);
  const recorded = isMapping(stored.assumed) ? readSituation(stored.assumed).situation : parseLegacyAssumptions(text, situation);
  const usual = assumptionsOf(situation);
  const assumed = Object.fromEntries(Object.entries(recorded).filter(([id, value]) => String(value) !== String(usual[id])));
  const offered = optionIdentitiesOf({ ...assumed, ...situation });
  const option = stored.option ?? situation.option ?? (sentence && identifySavedOption(sentence, name, offered));
  const id = offered.find((one) => one.id === option)?.id;
  // A record without `late` was made when its kind had no default for it, and so accepted the delay of its option.
  const late = id && usual.late === 'now' && recorded.late === undefined && isMapping(stored.assumed) && options[id].propagationDelay?.[0];
  return {
    option: id,
    sentence,
    unfitAnswers: sentence === undefined && (line ?? first(/^\*\*Trade-off\*\*: (.+)/)) ? situation : undefined,
    assumed: { ...assumed, ...(late && { late }) },
    date: first(/^\*\*Date\*\*: (\d{4}-\d\d-\d\d)$/),
    state: first(/^((?:Before this decision|When this was evaluated), .+)/),
    replaces: first(/^\*\*Replaces\*\*: (.+)/),
    text,
  };
}

/** Returns the current defaults for the questions that a situation leaves unanswered. */
export function assumptionsOf(situation: Situation): Situation {
  const given = answersOf(situation);
  const open = Object.entries(useCaseOf(situation)?.answers ?? {}).filter(([id]) => !(id in given));
  return Object.fromEntries(open.map(([id, value]) => [id, Array.isArray(value) && value.length === 0 ? ['none'] : value]));
}

/** Parses the assumptions of an older record from its sentences, such as `Duplicates do no harm. If …`. */
function parseLegacyAssumptions(text: string, situation: Situation): Situation {
  const states = (id: QuestionId, value: AnswerValue) =>
    text.includes(` ${capitalize(legacyClauses[id]?.[String(value)] ?? clauseOf(id, value))}. If `);
  const listed = (Object.keys(assumptionsOf(situation)) as QuestionId[]).flatMap((id) =>
    questions[id].usual.filter(([value]) => states(id, value)).map(([value]) => [id, value]),
  );
  return readSituation(Object.fromEntries(listed)).situation;
}

interface OptionIdentity {
  readonly id: OptionId;
  readonly sentence: string;
  readonly names: readonly string[];
}

function optionIdentitiesOf(situation: Situation): readonly OptionIdentity[] {
  const use = useCaseOf(situation);
  if (!use) return [];
  const kind = kinds[use.kind];
  return (Object.keys(kind.fits) as OptionId[]).map((id) => {
    const { name, sentence } = optionFor(kind, id, use.answers);
    return { id, sentence: sentence(use.subject, use.answers), names: [name, options[id].name, ...(formerNames[id] ?? [])] };
  });
}

/**
 * Identifies a saved option by its sentence. Falls back to its current or former name, since sentences get reworded more often than names.
 */
function identifySavedOption(sentence: string, name: string | undefined, offered: readonly OptionIdentity[]): OptionId | undefined {
  const worded = offered.filter((one) => lettersOf(sentence).startsWith(lettersOf(one.sentence)));
  if (worded.length === 1) return worded[0]?.id;
  // Answers format 1 wrote `NAME for CLASS. SUMMARY`.
  const title = lettersOf(name ?? sentence.replace(/ for .*/, ''));
  return offered.find(({ names }) => names.some((one) => lettersOf(one) === title))?.id;
}

/** The names under which earlier releases saved an option. Add the old name here when you rename one. */
const formerNames: Partial<Record<OptionId, readonly string[]>> = {
  'counters-per-node': ['A counter on each node, told to the others'],
  etcd: ['etcd or Consul', 'Lease in etcd or session in Consul'],
  followers: ['Few writers, many followers'],
  gossip: ['Each node tells what is its own'],
  'hash-ring': ['Partitioned cache (Nebulex, Cachex with a ring)'],
  horde: ['Horde, uniform distribution'],
  ids: ['Ids that need no agreement (UUID, node number and counter)'],
  libcluster: ['Distributed Erlang with libcluster'],
  'local-cache': ['Memory of each node (ETS, Cachex), not replicated'],
  mnesia: ['Mnesia with majority'],
  partisan: ['Partisan with HyParView', 'Partisan with TLS and a topology of your own'],
  postgres: ['Postgres as the single writer'],
  'postgres-lock': ['Postgres advisory lock or lease row'],
  presence: ['Phoenix.Tracker or Phoenix.Presence'],
  pubsub: ['Phoenix.PubSub alone'],
  ra: ['A leader or lease in a :ra state machine'],
  'raft-groups': ['Many Raft groups, split by key', 'Many Raft groups with leader leases (Multi-Raft)'],
  redis: ['Redis lock with fencing'],
  'ring-copies': ['Hash ring, with copies on other nodes'],
  'share-per-node': ['A share for each node'],
  yjs: ['Document CRDT with Yjs (y_ex)'],
};

/** How records without stored assumptions worded an answer. Add the old clause here when you reword one. */
const legacyClauses: Partial<Record<QuestionId, Readonly<Record<string, string>>>> = {
  twice: { damage: 'duplicates do damage' },
  survives: { true: 'it must survive a deploy', false: 'it may be lost or can be rebuilt' },
  rolling: { false: 'it must survive a stop of all nodes' },
  regions: { true: 'people use it from several regions', false: 'people use it from one region' },
  offline: { false: 'writes may wait for a connection' },
  alone: { true: 'each node can do it for itself', false: 'the nodes need each other for it' },
  shared: { true: 'other devices or the server itself read it', false: 'only requests of one browser read it' },
  late: { now: 'nothing may be late', seconds: 'a change may be some seconds late' },
  held: { moment: 'nothing is held for longer than a request', minutes: 'a person holds it for minutes' },
  reads: { seldom: 'it is read about as often as it changes', often: 'nearly every request reads it' },
  ordered: { true: 'their order matters', false: 'they may come in any order' },
  lives: {
    'on-demand': 'a call starts each, on any node',
    always: 'they must run without callers',
    pinned: 'they must stay where they started',
    'on-demand-pinned': 'a call starts each, and it must stay there',
  },
};
