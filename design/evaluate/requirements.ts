/** Describes the project's current state, and the requirements that follow from the answers. */
import { packageOf } from '../../core/libraries/functions';
import { capitalize } from '../../core/text/words';
import type { ProjectFacts } from '../code/types';
import type { UseCase } from '../decide/assessment';
import { kinds } from '../decide/kinds/index';
import type { ConsistencyNeed } from '../decide/option';
import type { AnswerSources } from '../decide/project';
import { amountOf, answersOf, clauseOf, type NumericQuestionId, type QuestionId } from '../decide/questions';
import type { Situation } from '../decide/types';
import type { LabelledText } from '../shared/labelled';

/** The cluster size to assume if none was given. */
export const assumedNodes = 3;

/** The questions listed under "Scale", in addition to the node count. */
export const loadQuestions: readonly NumericQuestionId[] = ['writesPerSecond', 'sustainedWrites', 'count', 'gigabytes'];

/** Summarizes the project's database and clustering libraries. `module` is the module that the decision generates. */
export function currentStateOf({ app, dependencies, database, defined, isUnread }: ProjectFacts, module: string): string {
  if (isUnread) return 'Not read: the analysis of the project was not available.';
  if (app === undefined) return 'Not read: no single Mix application was found.';
  const relevant = dependencies.filter((name) => {
    const { cluster, discovery, service } = packageOf(name) ?? {};
    return cluster || discovery || (service && service !== 'postgres');
  });
  const libraries =
    relevant.length === 0 ? 'no clustering or replication library that Netsplit knows' : relevant.map((name) => `\`${name}\``).join(', ');
  const when = defined?.modules[module] ? 'When this was evaluated' : 'Before this decision';
  return `${when}, \`:${app}\` ${database === undefined ? 'had no SQL driver' : `used ${database}`}, and its \`mix.exs\` listed ${libraries}.`;
}

/** Returns the required consistency and its reason. The answers can override the kind's default. */
export function requiredConsistencyOf({ kind, answers }: UseCase): readonly [ConsistencyNeed, string] {
  const [usual, rule] = kinds[kind].requires;
  const { twice, offline } = answers;
  if (usual === 'None' || usual === 'Causal') return [usual, rule];
  if (twice === 'damage') return ['Strong', usual === 'Strong' ? rule : 'Nothing may take effect twice.'];
  if (usual !== 'Strong') return [usual, rule];
  // A kind that needs strong consistency and has no default for `twice`, such as inventory or money, keeps that need whatever the answers.
  if (kinds[kind].normal.twice === undefined) return [usual, rule];
  if (twice === 'merges' || offline) return ['Eventual', 'Both sides of a partition continue, and are reconciled afterwards.'];
  return ['Eventual', twice === 'refused' ? 'The resource behind it rejects a second writer.' : 'A duplicate does no harm.'];
}

/** Says that the design is for more nodes than the project's files give, unless the user has chosen a number. */
export function fewerNodesText({ answers }: UseCase, situation: Situation, { fewerNodes }: ProjectFacts): string | undefined {
  if (!fewerNodes || answersOf(situation).nodes !== undefined) return undefined;
  const { count, source } = fewerNodes;
  return `The project has ${amountOf('nodes', count)} (from ${source}). This design is for ${answers.nodes ?? assumedNodes}, to allow for growth. To design for ${count}, answer \`nodes: ${count}\`.`;
}

/** Consistency, availability, partition tolerance and scale, then the remaining answers. */
export function requirementsOf(use: UseCase, situation: Situation, sources: AnswerSources, fewerNodes = ''): readonly LabelledText[] {
  const { answers } = use;
  const [need, rule] = requiredConsistencyOf(use);
  const given = answersOf(situation);
  const marked = (id: QuestionId, text: string): string => (given[id] === undefined ? `${text} (assumed)` : text);
  const size = amountOf('nodes', answers.nodes ?? assumedNodes);
  const amounts = loadQuestions.flatMap((id) => {
    const value = answers[id];
    return value === undefined ? [] : [marked(id, amountOf(id, value))];
  });
  const clauses = (isGiven: boolean): string =>
    (Object.keys(answers) as QuestionId[])
      .filter((id) => typeof answers[id] !== 'number' && !sources[id] && (given[id] !== undefined) === isGiven)
      .map((id) => clauseOf(id, answers[id]))
      .join('; ');
  return [
    { label: 'Use case', text: `${kinds[use.kind].text.replace(/:.*/, '')}. ${kinds[use.kind].detail}` },
    { label: 'Consistency', text: `${need === 'None' ? 'No level applies' : need}. ${rule}` },
    { label: 'Availability', text: availabilityOf(use, need) },
    { label: 'Partition tolerance', text: toleranceOf(use) },
    {
      label: 'Scale',
      text: `${[given.nodes === undefined || sources.nodes ? marked('nodes', size) : `Up to ${size}, growth included`, ...amounts].join('; ')}.`,
    },
    { label: 'Nodes', text: fewerNodes },
    { label: 'Given', text: clauses(true) },
    {
      label: 'Inferred from the project',
      text: (Object.keys(sources) as QuestionId[]).map((id) => `${clauseOf(id, answers[id])} (from ${sources[id]})`).join('; '),
    },
    { label: 'Assumed', text: clauses(false) },
  ].flatMap(({ label, text }) => (text === '' ? [] : [{ label, text: capitalize(text).replace(/(?<!\.)$/, '.') }]));
}

function availabilityOf({ answers: { offline, twice, partition } }: UseCase, need: ConsistencyNeed): string {
  if (partition === 'refuse') return 'Sacrificed in a partition: a node that is cut off must refuse.';
  const wish = offline
    ? 'writes must work while disconnected'
    : twice === 'merges' || partition === 'continue'
      ? 'both sides of a partition must continue'
      : undefined;
  if (wish === undefined) {
    return need === 'Strong' ? 'Acceptable to sacrifice in a partition.' : 'Important, but not critical (assumed).';
  }
  return need === 'Strong'
    ? `Critical: ${wish}. That conflicts with strong consistency, and no design gives both in a partition.`
    : `Critical: ${wish}.`;
}

function toleranceOf({ answers: { nodes, regions, network } }: UseCase): string {
  if (regions) return 'Must handle, also between regions.';
  if (nodes === 1) return 'Rare. One node cannot be split, but it can lose a service, and a rolling deploy runs two for a moment.';
  return network === 'none'
    ? 'Must handle. The nodes have no links to each other, but each can lose its connection to a service.'
    : 'Must handle, within one region.';
}
