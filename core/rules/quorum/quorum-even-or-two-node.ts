import { votingMemberCountOf } from '../../analysis/nodes/visible-nodes';
import { definitionOf } from '../../analysis/values/data-flow';
import { constantOf, optionsIn } from '../../analysis/values/evaluation/evaluate';
import { comesOnlyFrom } from '../../analysis/values/origins';
import { callsTo, type FileFacts, parentOf } from '../../elixir/facts';
import { quorumStrategy } from '../../libraries/horde';
import { copyTypes, tableCreations } from '../../libraries/mnesia';
import { clusterStarts } from '../../libraries/ra';
import { quorumRing } from '../../libraries/swarm';
import type { Finding, RelatedPlace, Rule } from '../../lint/rule';
import { placeOf } from '../../project/formation/problem';
import { isManifest } from '../../project/manifests';
import type { Place, Range } from '../../text/positions';

export default {
  id: 'quorum-even-or-two-node',
  summary: 'The cluster has an even number of voting members.',
  category: 'availability',
  severity: 'info',
  whyNoEdit: 'The cure is to add or retire a machine, which no edit of a list does for a running cluster.',
  triggers: {
    calls: clusterStarts,
    words: ['majority', 'UniformQuorumDistribution', 'StaticQuorumRing'],
    manifestWords: ['replicas'],
  },

  *check(file, { project }) {
    // A size set in a manifest is reported there, by `checkProject`.
    const size = project?.clusterSize && !isManifest(project.clusterSize.path) ? project.clusterSize : undefined;
    for (const { range, voters } of electoratesIn(file)) {
      if (voters !== undefined) yield* evenVoterFindings(voters, range);
      else if (size)
        yield* evenVoterFindings(size.size, range, { message: `The cluster size is set to ${size.size} here.`, ...placeOf(size) });
    }
  },

  *checkProject(project) {
    // Test the manifests first: they are already parsed, and the code may not be.
    if (!project.replicas.some(({ kind, count }) => kind === 'StatefulSet' && count % 2 === 0)) return;
    const size = project.clusterSize;
    if (!size || !isManifest(size.path) || size.size % 2 !== 0) return;
    const open = project.code.gather([/start_cluster|majority|Quorum/], electoratesIn).find(({ voters }) => voters === undefined);
    if (!open) return;
    for (const finding of evenVoterFindings(size.size, size.range, {
      message: 'A majority of the members is required here.',
      ...placeOf(open),
    }))
      yield { path: size.path, ...finding };
  },
} satisfies Rule;

/** A group of voters that decides by majority. `voters` is undefined if the code does not show their number. */
interface Electorate extends Place {
  readonly voters: number | undefined;
}

function electoratesIn(file: FileFacts): readonly Electorate[] {
  // Two nodes in development or tests are not a production cluster.
  if (/(?:^|\/)config\/(?:dev|test)\.exs$/.test(file.path)) return [];
  const found: Electorate[] = [];
  const add = (range: Range, voters: number | undefined): void => void found.push({ path: file.path, range, voters });
  for (const call of callsTo(file, clusterStarts)) {
    const members = call.args[call.args.length >= 4 ? 3 : 1];
    if (members && definitionOf(file, members).kind !== 'tuple') add(members.range, votingMemberCountOf(file, members));
  }
  for (const { args } of callsTo(file, tableCreations)) {
    const options = optionsIn(file, args[1]);
    const copies = copyTypes.flatMap((type) => options.get(type) ?? []);
    const majority = options.get('majority');
    if (!majority || constantOf(file, majority) !== ':true') continue;
    const counts = copies.map((copy) => votingMemberCountOf(file, copy));
    const count = counts.reduce<number | undefined>((sum, n) => (sum === undefined || n === undefined ? undefined : sum + n), 0);
    const isOfAll = copies.some((value) => comesOnlyFrom(file, value, 'nodes'));
    if (count !== undefined || isOfAll) add((parentOf(file, majority) ?? majority).range, count);
  }
  for (const e of file.exprs) {
    if (e.kind === 'pair' && e.value.kind === 'alias' && quorumStrategies.has(e.value.name)) add(e.range, undefined);
  }
  return found;
}

const quorumStrategies: ReadonlySet<string> = new Set([quorumStrategy, quorumRing]);

function* evenVoterFindings(voters: number, range: Range, related?: RelatedPlace): Iterable<Finding> {
  if (voters < 2 || voters % 2 !== 0) return;
  const tolerated = voters / 2 - 1;
  const message =
    voters === 2
      ? 'Two-node quorum: a majority needs both members, so the failure of either stops the cluster. Run three voting members.'
      : `Even number of voters: ${voters} members tolerate only ${formatFailureCount(tolerated)}, the same as ${voters - 1}. Run an odd number of voting members.`;
  yield { range, message, ...(related && { related: [related] }) };
}

const formatFailureCount = (n: number): string => (n === 1 ? 'one failure' : `${n} failures`);
