/**
 * Arranges a review into the document that both the terminal and the editor show: verdict, actions, partition table, answers and evidence.
 */

import { clusterSignDescriptions } from '../project/evidence';
import { backtickedName } from '../text/markdown';
import { capitalize, countWithNoun, joinWithAnd, lowercaseFirst } from '../text/words';
import type { Conclusions } from './answers';
import { type PartitionTable, partitionTableOf } from './cut';
import type { FileToRead, ReviewedCluster, ReviewedDeployment, ReviewedPart, ReviewFinding } from './facts';
import { formatFindingCounts, type Point, placeOf, pointOf } from './points';
import { signText } from './prose';
import type { Review } from './review';
import { scopeAnswer } from './scope';
import { titledChecklistOf } from './second-node';
import { unusedTexts } from './unused';

export interface ReviewDocument extends Conclusions {
  readonly title: string;
  readonly cut: PartitionTable;
  /** The partition behaviour of every component, including those without a row in `cut`. */
  readonly sides: { readonly head: readonly string[]; readonly rows: readonly (readonly string[])[]; readonly note?: string };
  /** The cluster formation settings of each deployment. Empty if the project is a library or not a cluster. */
  readonly deployments?: readonly ReviewedDeployment[];
  readonly evidence: readonly Section[];
  /** The start of the review's reading list. */
  readonly readingList?: readonly FileToRead[];
}

const maxFilesShown = 10;

/** Paragraphs and lists under a title. */
export interface Section {
  readonly title: string;
  /** The section's finding counts, such as `2 errors, 1 warning`, or an empty string. */
  readonly findings: string;
  readonly blocks: readonly (string | readonly Point[])[];
}

export function documentOf(review: Review): ReviewDocument {
  const { project, answers, cluster, deployments, parts, clusterFindings, otherFindings, scope, unchecked } = review;
  const omitted = titledChecklistOf(review)?.omitted;
  return {
    title: `Cluster review: ${backtickedName(project.name)}`,
    verdict: review.verdict,
    actions: review.actions,
    ...(review.secondNode && { secondNode: review.secondNode }),
    ...(review.stateOnEachNode && { stateOnEachNode: review.stateOnEachNode }),
    cut: partitionTableOf(review),
    answers: [...answers, ...checksAnswer(review), scopeAnswer(scope), ...uncheckedAnswer(unchecked)],
    deployments,
    sides: {
      head: ['Component', 'Majority side', 'Minority side', 'After the partition'],
      rows: parts.map(({ heading, glance }) => [heading, ...glance]),
      note: `What each library or pattern does by itself${cluster.evidence === 'signs' ? '' : ', if the project runs on several nodes'}. The project’s own code may change it.`,
    },
    evidence: [
      section('Cluster', [...signsOf(cluster), ...setupOf(cluster)], clusterFindings),
      ...(omitted ? [section('More state on each node', [omitted], [])] : []),
      ...parts.map((part) => section(part.heading, detailsOf(part), part.findings)),
      ...(otherFindings.length > 0 ? [section('Other findings', [], otherFindings)] : []),
    ],
    readingList: review.readingList.slice(0, maxFilesShown),
  };
}

/** Builds the "Things to check" section: possible obstacles to clustering that the files neither prove nor rule out. */
function checksAnswer({ checks }: Pick<Review, 'checks'>): ReviewDocument['answers'] {
  if (checks.length === 0) return [];
  const points = checks.map(({ message, confirm, ...at }) => ({
    text: message,
    at: [placeOf(at)],
    items: [{ text: `Run ${backtickedName(confirm.command)}` }, { text: `If all is well: ${lowercaseFirst(confirm.expect)}` }],
  }));
  return [
    {
      id: 'things-to-check',
      title: 'Things to check',
      summary: 'The files do not settle these, and they can keep the nodes apart.',
      points,
    },
  ];
}

/** Builds the section on files that were not fully analysed, if there are any. */
function uncheckedAnswer(files: Review['unchecked']): ReviewDocument['answers'] {
  if (!files) return [];
  const points = files.map(({ cause, ...at }) => ({ text: capitalize(cause), at: [at] }));
  const summary = 'This review may miss what these files contain.';
  return [
    {
      id: 'unchecked',
      title: 'Files not fully checked',
      brief: {
        text: `${capitalize(files[0]?.cause ?? '')}.${files.length > 1 ? ' That happened in the first file listed.' : ''} ${summary}`,
        at: [...new Map(files.map((file) => [`${file.path}:${file.line}`, placeOf(file)])).values()],
      },
      summary,
      points,
    },
  ];
}

type Blocks = Section['blocks'];

function section(title: string, blocks: Blocks, findings: readonly ReviewFinding[]): Section {
  return {
    title,
    findings: formatFindingCounts(findings),
    blocks: [...listWithIntro('Findings:', findings.map(pointOf)), ...blocks],
  };
}

/** Returns the introduction followed by the list, or no blocks if the list is empty. */
function listWithIntro(introduction: string, points: readonly (Point | string)[]): Blocks {
  return points.length === 0 ? [] : [introduction, points.map((point) => (typeof point === 'string' ? { text: point } : point))];
}

function signsOf({ signs }: ReviewedCluster): Blocks {
  const points = signs.map((sign) => ({ text: signText(sign.what), at: [placeOf(sign)] }));
  return points.length > 0
    ? ['Signs of a cluster:', points]
    : listWithIntro('Any of these would be a sign of a cluster:', clusterSignDescriptions);
}

function setupOf({ evidence, elixir, otp, libraries, topologies, connects, distribution, replicas, size }: ReviewedCluster): Blocks {
  const versions: readonly Point[] = [
    ...(elixir ? [{ text: `Elixir ${backtickedName(elixir.requirement)}`, at: [placeOf(elixir)] }] : []),
    ...(otp ? [{ text: `Erlang/OTP ${otp.major}: the lowest that the files name or allow`, at: [placeOf(otp)] }] : []),
    ...libraries.map(({ name, version, modelled, path, line }) => ({
      text: `${backtickedName(name)}${version === undefined ? '' : ` ${backtickedName(version)}`}${modelled ? '' : '. Its behaviour in a partition is not part of this review.'}`,
      ...(path !== undefined && line !== undefined && { at: [{ path, line }] }),
    })),
  ];
  const discovery: readonly Point[] = [
    ...topologies.map(({ name, strategy, environment, ...at }) => ({
      text: `${name === '' ? 'Topology' : `Topology ${backtickedName(name)}`}: ${strategy === undefined ? 'did not find its strategy' : backtickedName(strategy)}${environment ? (environment === 'prod' ? ', only in `prod`' : ', not in production') : ''}`,
      at: [at],
    })),
    ...(connects.length > 0 ? [{ text: 'The code connects to or pings nodes itself.', at: connects }] : []),
  ];
  const sizes: readonly Point[] = [
    ...(size ? [{ text: countWithNoun(size.nodes, 'node'), at: [placeOf(size)] }] : []),
    ...replicas.map(({ count, kind, name, ...at }) => ({
      text: `${countWithNoun(count, 'replica')} of ${kind}${name === undefined ? '' : ` ${backtickedName(name)}`}`,
      at: [at],
    })),
  ];
  const settings = distribution.map(({ name, value, ...at }) => ({
    text: backtickedName(value === undefined ? name : `${name} ${value}`),
    at: [at],
  }));
  return [
    ...listWithIntro('Versions:', versions),
    ...listWithIntro('Node discovery:', discovery),
    ...listWithIntro('Cluster size:', sizes),
    ...listWithIntro('Distribution settings:', settings),
    ...(evidence === 'signs' && otp && otp.major >= 25
      ? [
          'Since Erlang/OTP 25, `:global` by default disconnects further nodes when one connection is lost, so that no node is connected to both sides. `prevent_overlapping_partitions false` turns this off.',
        ]
      : []),
  ];
}

function detailsOf({ items, partition, needs, alternatives, unused: isUnused }: ReviewedPart): Blocks {
  return [
    ...listWithIntro(
      'Found:',
      items.map(({ name, places, note, unused }) => ({
        text: [name, unused && unusedTexts[unused], note].filter(Boolean).join('. '),
        at: places,
      })),
    ),
    ...listWithIntro(isUnused ? 'In a partition, if it is used:' : 'In a partition, unless the project’s own code changes it:', [
      { text: `Majority side: ${partition.majority}` },
      { text: `Minority side: ${partition.minority}` },
      { text: `Afterwards: ${partition.heal}` },
    ]),
    ...listWithIntro('Needs (not checked here):', needs),
    ...(alternatives.length > 0 ? [`Alternatives with stronger guarantees: ${joinWithAnd(alternatives)}.`] : []),
  ];
}
